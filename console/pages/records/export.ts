// SPDX-License-Identifier: Apache-2.0
// The records of a list as a CSV file, which a spreadsheet reads as text.
import type { Record as ApiRecord } from "weir-api";
import { hexPairs, isComplete, payloadOf } from "./payload";

const COLUMNS = ["partition", "offset", "time", "key", "value", "headers", "complete"];

// A spreadsheet would run a cell that begins like a formula, even in quotes.
function cell(text: string): string {
  const inert = /^\s*[=+\-@]|^[\t\r]/.test(text) ? `'${text}` : text;
  return `"${inert.replace(/"/g, '""')}"`;
}

function fieldText(encoded: string | undefined, size?: number): string {
  const payload = payloadOf(encoded, size);
  if (!payload) return "";
  return payload.text ?? `0x${hexPairs(payload.bytes).join("")}`;
}

function timeText(milliseconds: string): string {
  const time = new Date(Number(milliseconds));
  return Number.isNaN(time.getTime()) ? milliseconds : time.toISOString();
}

function rowOf(record: ApiRecord): string[] {
  const headers = record.headers.map(
    ({ key, value, value_size }) => `${fieldText(key)}=${fieldText(value, value_size)}`,
  );
  return [
    String(record.partition),
    record.offset,
    timeText(record.timestamp_ms),
    fieldText(record.key, record.key_size),
    fieldText(record.value, record.value_size),
    headers.join("\n"),
    String(isComplete(record)),
  ];
}

// The byte order mark makes Excel read it as UTF-8.
export function csvOf(records: ApiRecord[]): string {
  const rows = [COLUMNS, ...records.map(rowOf)].map((row) => row.map(cell).join(","));
  return `\uFEFF${rows.join("\r\n")}\r\n`;
}
