// SPDX-License-Identifier: Apache-2.0
// The sizes, rates and state of a topic, with their caveats.
import type { TopicStatistics, TopicStatistics_Partition } from "weir-api";

import { NONE, byteRate, bytes } from "../../text/format";
import { Figure, caveatsOf } from "../../ui/Figure";

type Load = TopicStatistics | TopicStatistics_Partition;

export function hasStaleState(topic: TopicStatistics): boolean {
  return caveatsOf(topic, "offline_partition_count").some(({ kind }) => kind === "stale");
}

export function Size({ of }: { of?: Load }): JSX.Element {
  return of ? <Figure of={of} field="size_bytes" format={bytes} /> : <>{NONE}</>;
}

export function Rate({ of, flow }: { of?: Load; flow: "in" | "out" }): JSX.Element {
  const field = `${flow}_bytes_per_second` as const;
  return of ? <Figure of={of} field={field} format={byteRate} /> : <>{NONE}</>;
}
