// SPDX-License-Identifier: Apache-2.0
// Partitions, offsets and times as people type them. Each is undefined if the text is none.
import { timestamp } from "../../text/format";
import { instantOf } from "../../text/timeZone";

const OFFSET_MAX = 2n ** 63n - 1n;

export const PARTITION_ERROR = "Enter a partition's number.";
export const OFFSET_ERROR = "Enter a whole number, 0 or more.";
export const TIME_ERROR = "Enter a date and time in 1970 or later.";

export function parsePartition(text: string): number | undefined {
  return /^\d{1,5}$/.test(text.trim()) ? Number(text) : undefined;
}

export function parseOffset(text: string): string | undefined {
  // The tables show offsets with thousands separators.
  const digits = text.trim().replace(/,(?=\d{3}(,|$))/g, "");
  return /^\d+$/.test(digits) && BigInt(digits) <= OFFSET_MAX ? String(BigInt(digits)) : undefined;
}

export function parseTime(text: string): Date | undefined {
  const time = instantOf(text);
  return time.getTime() >= 0 && time.getUTCFullYear() <= 9999 ? time : undefined;
}

// The value of a datetime-local input.
export function localTime(time: Date): string {
  return timestamp(time.getTime()).replace(" ", "T");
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
