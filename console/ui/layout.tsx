// SPDX-License-Identifier: Apache-2.0
// The parts that a page is laid out with.
import { useEffect, useRef } from "react";
import type { ReactNode } from "react";

export type Tone = "neutral" | "good" | "warning" | "bad" | "accent";

interface PageProps {
  title: string;
  // The list that this page is an item of.
  parent?: { label: string; href: string };
  // Beside the title.
  status?: ReactNode;
  description?: ReactNode;
  actions?: ReactNode;
  children: ReactNode;
}

export function Page(props: PageProps): JSX.Element {
  const { title, parent } = props;
  useEffect(() => {
    document.title = `${title} · Weir`;
  }, [title]);
  return (
    <>
      <header className="page-header">
        <div>
          {parent && (
            <a className="breadcrumb" href={parent.href}>
              {parent.label}
            </a>
          )}
          <div className="row">
            <h1>
              <bdi>{title}</bdi>
            </h1>
            {props.status}
          </div>
          {props.description && <p className="muted">{props.description}</p>}
        </div>
        <div className="row">{props.actions}</div>
      </header>
      <div className="stack">{props.children}</div>
    </>
  );
}

interface CardProps {
  title?: ReactNode;
  // Search fields and filters, at the start of the header.
  filters?: ReactNode;
  actions?: ReactNode;
  // Without padding, for a table.
  flush?: boolean;
  children: ReactNode;
}

export function Card({ title, filters, actions, flush, children }: CardProps): JSX.Element {
  return (
    <section className="card">
      {(title || filters || actions) && (
        <header>
          {title && <h2>{title}</h2>}
          {filters && <div className="row filters">{filters}</div>}
          {actions && <div className="row">{actions}</div>}
        </header>
      )}
      <div className={flush ? undefined : "card-body"}>{children}</div>
    </section>
  );
}

export function Stats({ children }: { children: ReactNode }): JSX.Element {
  return <dl className="stats">{children}</dl>;
}

interface StatProps {
  label: string;
  value: ReactNode;
  detail?: ReactNode;
  tone?: Tone;
}

export function Stat({ label, value, detail, tone = "neutral" }: StatProps): JSX.Element {
  return (
    <div className={`stat ${tone}`}>
      <dt>{label}</dt>
      <dd className="value">{value}</dd>
      {detail && <dd className="muted">{detail}</dd>}
    </div>
  );
}

// Facts about one thing, by their labels.
export function Details({ items }: { items: Record<string, ReactNode> }): JSX.Element {
  return (
    <dl className="details">
      {Object.entries(items).map(([label, value]) => (
        <div key={label}>
          <dt>{label}</dt>
          <dd>{value}</dd>
        </div>
      ))}
    </dl>
  );
}

export function Badge(props: { tone?: Tone; children: ReactNode }): JSX.Element {
  return <span className={`badge ${props.tone ?? "neutral"}`}>{props.children}</span>;
}

// `share` is from 0 to 1.
export function Meter(props: { share: number; label: string; tone?: Tone }): JSX.Element {
  const percent = Math.round(Math.min(1, Math.max(0, props.share || 0)) * 100);
  return (
    <span
      className={`meter ${props.tone ?? "accent"}`}
      role="meter"
      aria-label={props.label}
      aria-valuenow={percent}
    >
      <span style={{ width: `${percent}%` }} />
    </span>
  );
}

interface TabsProps {
  current: string;
  tabs: { id: string; label: string; href: string }[];
}

export function Tabs({ current, tabs }: TabsProps): JSX.Element {
  const nav = useRef<HTMLElement>(null);
  useEffect(() => {
    // On a phone the last tabs are out of sight.
    const link = nav.current?.querySelector<HTMLElement>("[aria-current]");
    if (link) nav.current?.scrollTo({ left: link.offsetLeft - nav.current.clientWidth / 2 });
  }, [current]);
  return (
    <nav ref={nav} className="tabs" aria-label="Sections">
      {tabs.map(({ id, label, href }) => (
        <a key={id} href={href} aria-current={id === current ? "page" : undefined}>
          {label}
        </a>
      ))}
    </nav>
  );
}
