// SPDX-License-Identifier: Apache-2.0
// What a view shows while it has no data: loading, empty or failed.
import type { ReactNode } from "react";

import type { ApiError } from "../api/client";
import type { Query } from "../api/query";
import { Icon } from "./Icon";
import type { IconName } from "./Icon";
import type { Tone } from "./layout";
import { href } from "./location";

export function Notice({ tone, children }: { tone: Tone; children: ReactNode }): JSX.Element {
  return (
    <div className={`notice ${tone}`} role={tone === "bad" ? "alert" : "status"}>
      {tone !== "neutral" && <Icon name={tone === "good" ? "check" : "warning"} />}
      <div>{children}</div>
    </div>
  );
}

interface EmptyProps {
  title: string;
  icon?: IconName;
  action?: ReactNode;
  children?: ReactNode;
}

export function Empty({ title, icon = "inbox", action, children }: EmptyProps): JSX.Element {
  return (
    <div className="empty">
      <Icon name={icon} />
      <h3>{title}</h3>
      {children && <p className="muted">{children}</p>}
      {action}
    </div>
  );
}

export function Loading(): JSX.Element {
  return (
    <div className="loading" role="status" aria-label="Loading">
      <span />
      <span />
      <span />
    </div>
  );
}

export function WhyDenied({ error }: { error: ApiError }): JSX.Element | null {
  if (!error.metadata.operation) return null;
  return <a href={href(["security", "explain"], error.metadata)}>Why was this denied?</a>;
}

export function Failure({ error }: { error: ApiError }): JSX.Element {
  const titles: Record<string, string> = {
    permission_denied: "You do not have access to this",
    not_found: "Not found",
  };
  const fallback = error.isTransient ? "Reconnecting…" : "This could not be loaded";
  return (
    <div role="alert">
      <Empty
        icon={error.code === "permission_denied" ? "lock" : "warning"}
        title={titles[error.code] ?? fallback}
        action={<WhyDenied error={error} />}
      >
        {error.message}
      </Empty>
    </div>
  );
}

interface LoadedProps<T> {
  query: Query<T>;
  children: (data: T) => ReactNode;
}

// Data that could not be refreshed stays on the page. The App dims it, and says why.
export function Loaded<T>({ query, children }: LoadedProps<T>): JSX.Element {
  if (query.data === undefined) return query.error ? <Failure error={query.error} /> : <Loading />;
  return <div className="loaded">{children(query.data)}</div>;
}
