// SPDX-License-Identifier: Apache-2.0
import { useEffect, useRef } from "react";

import { LOGIN_REQUIRED, post } from "../api/client";
import { refresh, useLoad, useOutage } from "../api/query";
import { CurrentSession } from "../api/session";
import type { Session } from "../api/session";
import { LoginPage, signOnFailure } from "../pages/login/LoginPage";
import { timestamp } from "../text/format";
import { useUtc } from "../text/timeZone";
import { ErrorBoundary } from "../ui/ErrorBoundary";
import { href, useLocation } from "../ui/location";
import { Empty, Loaded, Notice } from "../ui/states";
import { Toasts } from "../ui/toasts";
import { ROUTES } from "./routes";
import { Sidebar } from "./Sidebar";

function Section({ id, path }: { id: string; path: string[] }): JSX.Element {
  const route = ROUTES.find((each) => each.id === id);
  if (route) return <route.View key={JSON.stringify(path)} path={path} />;
  return <Empty title="There is no such page" action={<a href={href([])}>Go to the overview</a>} />;
}

function OutageNotice(): JSX.Element | null {
  const outage = useOutage();
  if (!outage) return null;
  const { error, loadedAt } = outage;
  return (
    <Notice tone="warning">
      <strong>Reconnecting…</strong> {error.message} This page shows old figures, some from as long
      ago as {timestamp(loadedAt)}.
      {error.code === "unreachable" && " Every other node serves the console too."}
    </Notice>
  );
}

function Console(): JSX.Element {
  const [id = "overview", ...path] = useLocation().path;
  // Every view below is rendered again when the time zone changes.
  const isUtc = useUtc();
  const isStale = useOutage() !== undefined;
  const main = useRef<HTMLElement>(null);
  const place = href([id, ...path]);
  useEffect(() => {
    scrollTo(0, 0);
    main.current?.focus({ preventScroll: true });
  }, [place]);
  return (
    <div className="console">
      <Sidebar current={id} isUtc={isUtc} />
      <main ref={main} tabIndex={-1} className={isStale ? "stale" : undefined}>
        <OutageNotice />
        <ErrorBoundary>
          <Section id={id} path={path} />
        </ErrorBoundary>
      </main>
      <Toasts />
    </div>
  );
}

export function App(): JSX.Element {
  const { data, error } = useLoad("session", (signal) => post<Session>("auth/session", {}, signal));
  const principal = data?.principal;
  const wantsLogin = useLocation().path[0] === "login" || signOnFailure() !== undefined;
  useEffect(() => {
    if (!principal) return undefined;
    addEventListener(LOGIN_REQUIRED, refresh, { once: true });
    return () => removeEventListener(LOGIN_REQUIRED, refresh);
  }, [principal]);
  return (
    <Loaded query={data ? { data } : { error }}>
      {(session) =>
        !principal || (wantsLogin && !session.has_session) ? (
          <LoginPage session={session} />
        ) : (
          <CurrentSession.Provider value={session}>
            <Console key={principal} />
          </CurrentSession.Provider>
        )
      }
    </Loaded>
  );
}
