// SPDX-License-Identifier: Apache-2.0
// Records are counted by offsets. Transaction markers, aborted records and the gaps that compaction
// leaves have offsets too, so every count is an upper bound.
import type { PartitionOffsets, TopicStatistics } from "weir-api";

import { call } from "../../api/client";
import { useLoad } from "../../api/query";
import { NONE, count } from "../../text/format";

const PARTITIONS_PER_CALL = 1000;
const LIST_REFRESH_MS = 30_000;

export const UNKNOWN_COUNT = -1n;

export function recordsIn(offsets?: PartitionOffsets): bigint {
  if (!offsets) return UNKNOWN_COUNT;
  return BigInt(offsets.high_watermark) - BigInt(offsets.log_start_offset);
}

export function atMost(records = UNKNOWN_COUNT): string {
  if (records < 0) return NONE;
  return records === 0n ? "0" : `≤ ${count(records)}`;
}

// The count is unknown while a partition is unavailable, because a part of the sum bounds nothing.
export async function countRecords(topic: string, signal: AbortSignal): Promise<bigint> {
  const request = { name: `topics/${topic}`, page_size: PARTITIONS_PER_CALL, page_token: "" };
  let sum = 0n;
  do {
    const page = await call("Records/ListOffsets", request, signal).catch(() => undefined);
    if (!page || page.unavailable.length > 0) return UNKNOWN_COUNT;
    for (const offsets of page.partitions) sum += recordsIn(offsets);
    request.page_token = page.next_page_token;
  } while (request.page_token);
  return sum;
}

// Each topic costs a call, so they are counted one at a time, and less often than the list loads.
export function useRecordCounts(topics: TopicStatistics[]): Map<string, bigint> | undefined {
  const online = topics.filter((each) => each.offline_partition_count === 0);
  const names = online.map(({ topic }) => topic).sort();
  const load = async (signal: AbortSignal): Promise<Map<string, bigint>> => {
    const counts = new Map<string, bigint>();
    for (const name of names)
      if (!signal.aborted) counts.set(name, await countRecords(name, signal));
    return counts;
  };
  return useLoad(JSON.stringify(names), load, LIST_REFRESH_MS).data;
}
