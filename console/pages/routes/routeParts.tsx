// SPDX-License-Identifier: Apache-2.0
// What the views of routes share.
import "../groups/groups.css";
import "./routes.css";

import type { Route } from "weir-api";

import { NONE, count } from "../../text/format";
import { Field } from "../../ui/controls";
import { Badge } from "../../ui/layout";
import { href } from "../../ui/location";

const TOPICS_SHOWN = 3;
const EXAMPLE = '{"value": {"total": [{"numeric": [">", 100]}]}}';

export function RouteState({ route }: { route: Route }): JSX.Element {
  if (route.state === "STATE_PAUSED") return <Badge tone="warning">Paused</Badge>;
  if (route.state === "STATE_STUCK") return <Badge tone="bad">Stuck</Badge>;
  return <Badge tone="good">Running</Badge>;
}

// Empty and repeated names are left out.
export function TopicList({ topics }: { topics: string[] }): JSX.Element {
  const distinct = [...new Set(topics.filter(Boolean))];
  const more = distinct.length - TOPICS_SHOWN;
  return (
    <span className="topic-links">
      {distinct.slice(0, TOPICS_SHOWN).map((topic) => (
        <a key={topic} title={topic} href={href(["topics", topic])}>
          {topic}
        </a>
      ))}
      {more > 0 && <span className="muted">and {count(more)} more</span>}
      {distinct.length === 0 && <span className="muted">{NONE}</span>}
    </span>
  );
}

interface PatternFieldProps {
  label: string;
  hint?: string;
  value: string;
  onChange: (value: string) => void;
}

export function PatternField({ label, hint, value, onChange }: PatternFieldProps): JSX.Element {
  return (
    <Field label={label} hint={hint}>
      <textarea
        className="mono"
        rows={3}
        spellCheck={false}
        placeholder={EXAMPLE}
        value={value}
        onChange={(event) => onChange(event.target.value)}
      />
    </Field>
  );
}
