// SPDX-License-Identifier: Apache-2.0
// The records of a list as a CSV file, which a spreadsheet reads as text.
import type { Record as ApiRecord } from "weir-api";
import { hexPairs, isCompleteAsJson, partOf, payloadOf } from "./payload";
import type { Part, Payload, RecordPart } from "./payload";

const COLUMNS = ["partition", "offset", "time", "key", "value", "headers", "complete"];
const PARTS: Part[] = ["key", "value"];
// They follow for the key and for the value, and are empty unless that names a schema.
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

function lineOf(cells: string[]): string {
  return `${cells.map(cell).join(",")}\r\n`;
}

// The byte order mark makes Excel read it as UTF-8.
export const CSV_HEADER = `\uFEFF${lineOf([
  ...COLUMNS,
  ...PARTS.flatMap((part) => SCHEMA_COLUMNS.map((name) => `${part}_${name}`)),
])}`;

export function csvLineOf(record: ApiRecord): string {
  const parts = { key: partOf(record, "key"), value: partOf(record, "value") };
  const headers = record.headers.map(
    ({ key, value, value_size }) =>
      `${fieldText(payloadOf(key))}=${fieldText(payloadOf(value, value_size))}`,
  );
  return lineOf([
    String(record.partition),
    record.offset,
    timeText(record.timestamp_ms),
    ...PARTS.map((part) => fieldText(parts[part].json ?? parts[part].raw)),
    headers.join("\n"),
    String(isCompleteAsJson(record)),
    ...PARTS.flatMap((part) => schemaCells(parts[part])),
  ]);
}
