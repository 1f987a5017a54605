// SPDX-License-Identifier: Apache-2.0
// The lines of the audit log, as records of the audit topic.
import type { Record as TopicRecord } from "weir-api";

import type { RequestOf } from "../../api/client";

export interface AuditEvent {
  record: TopicRecord;
  timeMs: number;
  // By their names in the JSON line.
  fields: Map<string, string>;
}

const FIELD = /"(\w+)":(?:(\d+)|(\[[^\]]*\])|"((?:[^"\\]|\\["\\/bfnrt]|\\u[\da-f]{4})*))/g;

function unescaped(text: string): string {
  try {
    return JSON.parse(`"${text}"`);
  } catch {
    return text;
  }
}

// Read field by field: a long line arrives truncated, and a producer may have written anything.
function auditEventOf(record: TopicRecord): AuditEvent {
  const fields = new Map<string, string>();
  for (const [, name, number, list, text] of atob(record.value ?? "").matchAll(FIELD)) {
    fields.set(name, number ?? list ?? unescaped(text));
  }
  const timeMs = Date.parse(fields.get("time") ?? "") || Number(record.timestamp_ms);
  return { record, timeMs, fields };
}

// A process writes repeated events late, so the topic is not in the order of their times.
export function newestFirst(records: TopicRecord[]): AuditEvent[] {
  return records.map(auditEventOf).sort((a, b) => b.timeMs - a.timeMs);
}

// The names, operations and permissions in a request, which is in Protobuf's text format.
export function subjectsOf(request: string): string {
  const found = request.matchAll(/"((?:[^"\\]|\\.)*)"|\b(?:OPERATION|PERMISSION)_(\w+)/g);
  const subjects = [...found].map(([, name, word]) => name ?? word.toLowerCase());
  return [...new Set(subjects)].join(" · ") || request.replace(/ ?request_id: \w+/, "");
}

// The log is JSON in ASCII.
function asLogged(text: string): string {
  return JSON.stringify(text)
    .slice(1, -1)
    .replace(/[^ -~]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`);
}

type Conditions = NonNullable<RequestOf<"Records/SearchRecords">["conditions"]>;

export function conditionsOf(
  filters: Record<"user" | "event" | "outcome" | "text", string>,
): Conditions {
  const field = "PART_JSON_FIELD";
  const conditions: Conditions = [
    { part: field, path: "principal", operand: filters.user.trim(), ignore_case: true },
    { part: field, path: "event", comparison: "COMPARISON_EQUAL", operand: filters.event },
    { part: field, path: "outcome", comparison: "COMPARISON_EQUAL", operand: filters.outcome },
    { part: "PART_VALUE", operand: asLogged(filters.text.trim()), ignore_case: true },
  ];
  return conditions.filter((each) => each?.operand);
}
