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

const SUBJECT = /"((?:[^"\\]|\\.)*)"|\b(?:OPERATION|PERMISSION)_(\w+)|(\w+): true\b/g;

// The names, operations, permissions and options in a request, which is in Protobuf's text format.
export function subjectsOf(request: string): string {
  const subjects = [...request.matchAll(SUBJECT)].map(
    ([, name, word, option]) => name?.replace(/\\(["'\\])/g, "$1") ?? option ?? word.toLowerCase(),
  );
  return [...new Set(subjects)].join(" · ") || request.replace(/ ?request_id: \w+/, "");
}

// One method both starts and cancels a promotion.
export function cancelsPromotion({ fields }: AuditEvent): boolean {
  const options = [...(fields.get("request") ?? "").matchAll(SUBJECT)].map((match) => match[3]);
  return Boolean(fields.get("action")?.endsWith("/PromoteMirror")) && options.includes("cancel");
}

// The log is JSON in ASCII.
function asLogged(text: string): string {
  return JSON.stringify(text)
    .slice(1, -1)
    .replace(/[^ -~]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`);
}

// A search has at most eight conditions.
const TEXT_PARTS_MAX = 5;

// A request escapes its quotes and backslashes once more than the other fields do, so the text
// around them is sought in parts.
function partsOf(text: string): string[] {
  const parts = text.split(/["'\\]/).filter(Boolean);
  if (parts.length === 0) return [text];
  return parts.sort((a, b) => b.length - a.length).slice(0, TEXT_PARTS_MAX);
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
    ...partsOf(filters.text.trim()).map((text) => ({
      part: "PART_VALUE" as const,
      operand: asLogged(text),
      ignore_case: true,
    })),
  ];
  return conditions.filter((each) => each?.operand);
}
