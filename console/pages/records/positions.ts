// SPDX-License-Identifier: Apache-2.0
// Partitions, offsets and times as people type them. Each is undefined if the text is none.
import { timestamp } from "../../text/format";
import { instantsOf } from "../../text/timeZone";

const OFFSET_MAX = 2n ** 63n - 1n;

export const PARTITION_ERROR = "Enter a partition's number.";
export const OFFSET_ERROR = "Enter a whole number, 0 or more.";

export function parsePartition(text: string): number | undefined {
  return /^\d{1,5}$/.test(text.trim()) ? Number(text) : undefined;
}

export function parseOffset(text: string): string | undefined {
  // The tables show offsets with thousands separators.
  const digits = text.trim().replace(/,(?=\d{3}(,|$))/g, "");
  return /^\d+$/.test(digits) && BigInt(digits) <= OFFSET_MAX ? String(BigInt(digits)) : undefined;
}

// Date's own parser would take "7" for July 2001, and 30 February for a day in March.
function readingsOf(text: string): Date[] {
  const match =
    /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d(?::\d\d(?:\.\d+)?)?)(Z|[+-]\d\d:\d\d)?)?$/.exec(
      text.trim().toUpperCase(),
    );
  if (!match) return [];
  const [, date, time = "00:00", zone] = match;
  const wall = new Date(`${date}T${time}Z`);
  if (!wall.toJSON()?.startsWith(date)) return [];
  return zone ? [new Date(`${date}T${time}${zone}`)] : instantsOf(wall);
}

// Without a zone it is in the chosen one. A date alone is the start of that day.
export function parseTime(text: string): Date | undefined {
  const [time, other] = readingsOf(text);
  return !other && time?.getTime() >= 0 && time.getUTCFullYear() <= 9999 ? time : undefined;
}

export function timeError(text: string): string | false {
  if (parseTime(text)) return false;
  const [first] = [`${text.trim()}Z`, `${text.trim()} 00:00Z`].flatMap(readingsOf);
  return first?.getTime() >= 0 && instantsOf(first).length !== 1
    ? "The clocks change then, so this time occurs twice or never. Select Show times in UTC."
    : "Enter a time such as 2026-05-01 13:45, in 1970 or later.";
}

// As a TimeField shows it.
export function localTime(time: Date): string {
  return timestamp(time.getTime(), "ms").replace(/\.000$/, "");
}

export function anHourAgo(): Date {
  return new Date(Math.floor(Date.now() / 60_000 - 60) * 60_000);
}

export interface RecordPosition {
  partition: number;
  offset: string;
}

// As the URL names one record: "2-1500".
export function recordId({ partition, offset }: RecordPosition): string {
  return `${partition}-${offset}`;
}

export function parseRecordId(id: string): RecordPosition | undefined {
  const [first, second = ""] = id.split("-");
  const [partition, offset] = [parsePartition(first), parseOffset(second)];
  return partition === undefined || offset === undefined ? undefined : { partition, offset };
}
