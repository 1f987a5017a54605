// SPDX-License-Identifier: Apache-2.0
// Records in the JSON form of `weir consume` and `weir produce`.
import type { Record as ApiRecord } from "weir-api";

import { jsonTokens } from "./jsonTokens";
import { isComplete, partOf, payloadOf } from "./payload";
import type { Part } from "./payload";

// In base64, and undefined for null.
interface Pair {
  key?: string;
  value?: string;
}

function field(name: string, encoded?: string): Record<string, string | null> {
  if (encoded === undefined) return { [name]: null };
  const text = payloadOf(encoded)?.text;
  return text === undefined ? { [`${name}_base64`]: encoded } : { [name]: text };
}

function pairJson({ key, value }: Pair = {}): object {
  return { ...field("key", key), ...field("value", value) };
}

export function contentsJson(record: Pair & { headers?: (Pair | undefined)[] }): string {
  return JSON.stringify({ ...pairJson(record), headers: record.headers?.map(pairJson) });
}

// The payload of a JSON schema is as its producer wrote it, which may be on several lines.
function decodedMember(record: ApiRecord, part: Part): string {
  const json = record[`decoded_${part}`] && partOf(record, part).json;
  if (!json?.text || json.isTruncated || !jsonTokens(json.text)) return "";
  return `,"decoded_${part}":${json.text.replace(/[\r\n]/g, " ")}`;
}

// `weir produce` refuses a line that is marked as truncated.
export function jsonLineOf(topic: string, record: ApiRecord): string {
  const position = `"partition":${record.partition},"offset":${record.offset}`;
  const mark = isComplete(record) ? "" : '"truncated":true,';
  const start = `"topic":${JSON.stringify(topic)},${position},"timestamp_ms":${record.timestamp_ms}`;
  const decoded = decodedMember(record, "key") + decodedMember(record, "value");
  return `{${start},${mark}${contentsJson(record).slice(1, -1)}${decoded}}\n`;
}
