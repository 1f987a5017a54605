// SPDX-License-Identifier: Apache-2.0
// What the views of mirrors share.
import "./mirrors.css";

import type { Mirror, MirrorPartition, MirrorProblem, MirrorTopic } from "weir-api";

import { count, duration, idOf } from "../../text/format";
import { operands, weir } from "../../text/shell";
import type { Word } from "../../text/shell";
import { TextField } from "../../ui/controls";
import { Figure } from "../../ui/Figure";
import { Badge } from "../../ui/layout";
import type { Tone } from "../../ui/layout";
import { Notice } from "../../ui/states";
import { Table } from "../../ui/Table";
import type { Column } from "../../ui/Table";

const MIRROR_STATES: Record<Mirror["state"], [Tone, string]> = {
  STATE_UNSPECIFIED: ["neutral", "Unknown"],
  STATE_RUNNING: ["good", "Running"],
  STATE_PAUSED: ["warning", "Paused"],
  STATE_STUCK: ["bad", "Stuck"],
  STATE_FINISHED: ["neutral", "Finished"],
};

const TOPIC_STATES: Record<MirrorTopic["state"], [Tone, string]> = {
  STATE_UNSPECIFIED: ["neutral", "Unknown"],
  STATE_MIRRORING: ["good", "Mirroring"],
  STATE_HELD: ["warning", "Held"],
  STATE_PROMOTING: ["accent", "Promoting"],
  STATE_PROMOTED: ["neutral", "Promoted"],
  STATE_FAILED_OVER: ["warning", "Failed over"],
};

export function MirrorState({ mirror }: { mirror: Mirror }): JSX.Element {
  const [tone, label] = MIRROR_STATES[mirror.state] ?? MIRROR_STATES.STATE_UNSPECIFIED;
  return <Badge tone={tone}>{label}</Badge>;
}

interface TopicStateProps {
  mirror: Mirror;
  topic: MirrorTopic;
}

export function TopicState({ mirror, topic }: TopicStateProps): JSX.Element {
  if (topic.state === "STATE_MIRRORING") {
    if (topic.stuck_partition_count > 0) return <Badge tone="bad">Stuck</Badge>;
    if (mirror.state === "STATE_PAUSED") return <Badge tone="warning">Paused</Badge>;
  }
  const [tone, label] = TOPIC_STATES[topic.state] ?? TOPIC_STATES.STATE_UNSPECIFIED;
  return <Badge tone={tone}>{label}</Badge>;
}

export function isWritable({ state }: MirrorTopic): boolean {
  return state === "STATE_PROMOTED" || state === "STATE_FAILED_OVER";
}

// Only read-only topics have a lag.
export function hasCopies(mirror: Mirror): boolean {
  return mirror.topic_count > mirror.promoted_topic_count;
}

export function lagOf(owner: Mirror | MirrorTopic | MirrorPartition): JSX.Element {
  return <Figure of={owner} field="lag" />;
}

// The API's messages are clauses.
export function sentence(clause: string): string {
  return clause && `${clause[0].toUpperCase()}${clause.slice(1).replace(/\.$/, "")}.`;
}

function ProblemNotice({ problem }: { problem: MirrorProblem }): JSX.Element {
  const { topic, partition, message, next_step, age_ms } = problem;
  const subject = partition < 0 ? topic : `${topic}-${partition}`;
  return (
    <Notice tone={problem.needs_action ? "bad" : "warning"}>
      <p>
        {topic && <strong>{subject}: </strong>}
        {topic ? `${message}.` : sentence(message)}{" "}
        <span className="muted nowrap">For {duration(age_ms)}.</span>
      </p>
      {next_step && <p>Next step: {next_step}.</p>}
    </Notice>
  );
}

export function Problems({ problems }: { problems: MirrorProblem[] }): JSX.Element {
  return (
    <>
      {problems.map((problem, index) => (
        <ProblemNotice key={`${problem.cause} ${problem.topic} ${index}`} problem={problem} />
      ))}
    </>
  );
}

// Topics and addresses contain neither commas nor spaces.
export function wordsOf(typed: string): string[] {
  return typed.split(/[\s,]+/).filter(Boolean);
}

export interface MirrorDialogProps {
  mirror: Mirror;
  // The filter that the dialog starts with. Absent: all topics.
  topic?: string;
  onClose: () => void;
}

interface TopicsFieldProps {
  value: string;
  onChange: (value: string) => void;
}

export function TopicsField(props: TopicsFieldProps): JSX.Element {
  return (
    <TextField
      label="Topics"
      placeholder="All topics"
      hint="Names with commas between them. * stands for any text."
      {...props}
    />
  );
}

export function topicCommand(verb: string, mirror: Mirror, topics: string[], flag?: Word): string {
  const filters = topics.map((topic) => `--topic=${topic}`);
  return weir("mirror", verb, filters, flag, operands(idOf(mirror.name)));
}

const PREVIEW_ROWS = 100;

interface PreviewTableProps<T> {
  label: string;
  columns: Column<T>[];
  rows: T[];
  rowKey: (row: T) => string;
}

// A dialog has no pager, because that would change the URL of the page behind it.
export function PreviewTable<T>({ rows, ...table }: PreviewTableProps<T>): JSX.Element | null {
  if (rows.length === 0) return null;
  return (
    <>
      <Table {...table} rows={rows.slice(0, PREVIEW_ROWS)} />
      {rows.length > PREVIEW_ROWS && (
        <p className="muted">And {count(rows.length - PREVIEW_ROWS)} more.</p>
      )}
    </>
  );
}
