// SPDX-License-Identifier: Apache-2.0
// The records of a list as a CSV file, which a spreadsheet reads as text.
import type { Record as ApiRecord } from "weir-api";
import { hexPairs, isComplete, partOf, payloadOf } from "./payload";
import type { Part, Payload, RecordPart } from "./payload";

const COLUMNS = ["partition", "offset", "time", "key", "value", "headers", "complete"];
const PARTS: Part[] = ["key", "value"];
// They follow for the keys, and for the values, if one of those names a schema.
const SCHEMA_COLUMNS = ["schema_id", "schema_type", "error", "bytes"];

// A spreadsheet would run a cell that begins like a formula, even in quotes. Where it separates
// at semicolons it sees no quotes, and a cell also begins after each semicolon and line break.
function cell(text: string): string {
  const inert = text.replace(/^(?=[\t\r])|^(?=\s*[=+\-@])|([;\t\r\n])(?=[ "]*[=+\-@])/g, "$1'");
  return `"${inert.replace(/"/g, '""')}"`;
}

function hexText({ bytes }: Payload): string {
  return `0x${hexPairs(bytes).join("")}`;
}

function fieldText(payload?: Payload): string {
  return payload ? (payload.text ?? hexText(payload)) : "";
}

function schemaCells({ raw, decoded }: RecordPart): string[] {
  if (!raw || !decoded) return SCHEMA_COLUMNS.map(() => "");
  return [String(decoded.schema_id), decoded.type, decoded.error, hexText(raw)];
}

function timeText(milliseconds: string): string {
  const time = new Date(Number(milliseconds));
  return Number.isNaN(time.getTime()) ? milliseconds : time.toISOString();
}

function rowOf(record: ApiRecord, withSchemas: Part[]): string[] {
  const parts = { key: partOf(record, "key"), value: partOf(record, "value") };
  const headers = record.headers.map(
    ({ key, value, value_size }) =>
      `${fieldText(payloadOf(key))}=${fieldText(payloadOf(value, value_size))}`,
  );
  return [
    String(record.partition),
    record.offset,
    timeText(record.timestamp_ms),
    ...PARTS.map((part) => fieldText(parts[part].json ?? parts[part].raw)),
    headers.join("\n"),
    String(isComplete(record) && !PARTS.some((part) => parts[part].json?.isTruncated)),
    ...withSchemas.flatMap((part) => schemaCells(parts[part])),
  ];
}

// The byte order mark makes Excel read it as UTF-8.
export function csvOf(records: ApiRecord[]): string {
  const withSchemas = PARTS.filter((part) => records.some((record) => record[`decoded_${part}`]));
  const more = withSchemas.flatMap((part) => SCHEMA_COLUMNS.map((name) => `${part}_${name}`));
  const table = [[...COLUMNS, ...more], ...records.map((record) => rowOf(record, withSchemas))];
  const rows = table.map((row) => row.map(cell).join(","));
  return `\uFEFF${rows.join("\r\n")}\r\n`;
}
