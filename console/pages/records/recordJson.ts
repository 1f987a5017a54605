// SPDX-License-Identifier: Apache-2.0
// Records in the JSON form of `weir consume` and `weir produce`.
import type { Record as ApiRecord } from "weir-api";

import { isComplete, payloadOf } from "./payload";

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

// The oldest come first, because `weir produce` keeps the order. It refuses a line
// that is marked as truncated.
export function jsonLinesOf(topic: string, records: ApiRecord[]): string {
  const sorted = [...records].sort(
    (a, b) => a.partition - b.partition || (BigInt(a.offset) < BigInt(b.offset) ? -1 : 1),
  );
  const lines = sorted.map((record) => {
    const position = `"partition":${record.partition},"offset":${record.offset}`;
    const mark = isComplete(record) ? "" : '"truncated":true,';
    const start = `"topic":${JSON.stringify(topic)},${position},"timestamp_ms":${record.timestamp_ms}`;
    return `{${start},${mark}${contentsJson(record).slice(1)}\n`;
  });
  return lines.join("");
}
