// SPDX-License-Identifier: Apache-2.0
// A search as the URL holds it, as the API takes it, and as `weir consume` does.
import type { RecordCondition } from "weir-api";

import type { RequestOf } from "../../api/client";
import { operands, weir } from "../../text/shell";
import { parseOffset, parsePartition, parseTime } from "./positions";

export type SearchRequest = RequestOf<"Records/SearchRecords">;

export const STARTS = {
  newest: "Newest",
  oldest: "Oldest",
  offset: "An offset",
  time: "A time",
};
export const PARTS = {
  anywhere: "Anywhere",
  key: "Key",
  value: "Value",
  header: "Header",
  json: "JSON field",
  keyjson: "JSON field of the key",
};
export const COMPARISONS = {
  contains: "contains",
  eq: "equals",
  ne: "does not equal",
  lt: "is less than",
  le: "is at most",
  gt: "is greater than",
  ge: "is at least",
  regex: "matches regex",
  exists: "exists",
  missing: "is missing",
};

const API_PARTS: Record<keyof typeof PARTS, RecordCondition["part"]> = {
  anywhere: "PART_UNSPECIFIED",
  key: "PART_KEY",
  value: "PART_VALUE",
  header: "PART_HEADER",
  json: "PART_JSON_FIELD",
  keyjson: "PART_KEY_JSON_FIELD",
};
const API_COMPARISONS: Record<keyof typeof COMPARISONS, RecordCondition["comparison"]> = {
  contains: "COMPARISON_UNSPECIFIED",
  eq: "COMPARISON_EQUAL",
  ne: "COMPARISON_NOT_EQUAL",
  lt: "COMPARISON_LESS",
  le: "COMPARISON_LESS_OR_EQUAL",
  gt: "COMPARISON_GREATER",
  ge: "COMPARISON_GREATER_OR_EQUAL",
  regex: "COMPARISON_REGEX",
  exists: "COMPARISON_EXISTS",
  missing: "COMPARISON_MISSING",
};
const PAGE_SIZE = 50;
// More than a row can show.
const ROW_FIELD_BYTES = 256;

// The fields are the URL's parameters.
export interface Search {
  start: keyof typeof STARTS;
  // The offset, or the time in UTC, so that a link means the same in every time zone.
  at: string;
  // The end of a time range, also in UTC; empty if it has none.
  until: string;
  partition: string;
  in: keyof typeof PARTS;
  path: string;
  op: keyof typeof COMPARISONS;
  q: string;
  uncommitted: boolean;
  live: boolean;
}

function oneOf<T extends string>(options: Record<T, string>, value: string): T {
  const keys = Object.keys(options) as T[];
  return keys.find((key) => key === value) ?? keys[0];
}

export function searchOf(parameters: URLSearchParams): Search {
  const get = (name: keyof Search): string => parameters.get(name) ?? "";
  const start = oneOf(STARTS, get("start"));
  return {
    start,
    at: get("at"),
    until: start === "time" ? get("until") : "",
    partition: get("partition").trim(),
    in: oneOf(PARTS, get("in")),
    path: get("path"),
    op: oneOf(COMPARISONS, get("op")),
    q: get("q"),
    uncommitted: get("uncommitted") !== "",
    live: get("live") !== "" && start === "newest",
  };
}

export function needsOperand({ op }: Search): boolean {
  return op !== "exists" && op !== "missing";
}

export function isInJson(search: Search): boolean {
  return search.in === "json" || search.in === "keyjson";
}

function conditionsOf(search: Search): RecordCondition[] {
  const path = isInJson(search) || search.in === "header" ? search.path.trim() : "";
  if ((needsOperand(search) && search.q === "") || (isInJson(search) && !path)) return [];
  // People copy JSON strings with their quotes.
  const unquotes = isInJson(search) && search.op !== "regex";
  const operand = unquotes ? search.q.trim().replace(/^"(.*)"$/, "$1") : search.q;
  const [part, comparison] = [API_PARTS[search.in], API_COMPARISONS[search.op]];
  return [{ part, path, comparison, operand, ignore_case: search.op === "contains" }];
}

export function isUntilWrong({ at, until }: Search): boolean {
  if (until === "") return false;
  const end = parseTime(until);
  return !end || end <= (parseTime(at) ?? 0);
}

function startOf({ start, at }: Search): SearchRequest | undefined {
  if (start === "newest") return {};
  if (start === "oldest") return { start: "START_OLDEST" };
  if (start === "offset") {
    const offset = parseOffset(at || "0");
    return offset === undefined ? undefined : { start: "START_OFFSET", offset };
  }
  const time = parseTime(at);
  return time && { start: "START_TIMESTAMP", timestamp_ms: String(time.getTime()) };
}

// Undefined while a field is not valid.
export function requestOf(topic: string, search: Search): SearchRequest | undefined {
  const start = startOf(search);
  const partition = parsePartition(search.partition);
  if (isUntilWrong(search)) return undefined;
  if (!start || (search.partition !== "" && partition === undefined)) return undefined;
  return {
    name: `topics/${topic}`,
    ...start,
    until_timestamp_ms: parseTime(search.until)?.getTime().toString(),
    partitions: partition === undefined ? [] : [partition],
    conditions: conditionsOf(search),
    read_uncommitted: search.uncommitted,
    page_size: PAGE_SIZE,
    max_field_bytes: ROW_FIELD_BYTES,
  };
}

export function isFiltered(request: SearchRequest): boolean {
  return Boolean(request.conditions?.length);
}

export function consumeCommand(topic: string, search: Search): string {
  const from = {
    newest: `--offset=-${PAGE_SIZE}`,
    oldest: "--from-beginning",
    offset: `--offset=${parseOffset(search.at) ?? 0}`,
    time: `--from-time=${parseTime(search.at)?.toISOString()}`,
  };
  return weir(
    ["consume", from[search.start]],
    search.until !== "" && `--until-time=${parseTime(search.until)?.toISOString()}`,
    search.partition !== "" && `--partition=${parsePartition(search.partition)}`,
    search.live && "--follow",
    !search.uncommitted && "--read-committed",
    ["--print", "%p %o %k %v\\n"],
    operands(topic),
  );
}
