// SPDX-License-Identifier: Apache-2.0
// Lists of partitions as people write them: "0, 2, 5-7".
const PARTITION_MAX = 9999;

// Undefined if the text is no such list. An empty text is an empty list.
export function parsePartitions(text: string): number[] | undefined {
  const partitions = new Set<number>();
  const items = text.replace(/\s*[-–]\s*/g, "-").split(/[\s,]+/);
  for (const item of items.filter(Boolean)) {
    // Without leading zeros, so that "1,000" is not the partitions 1 and 0.
    const match = /^(0|[1-9]\d*)(?:-(\d+))?$/.exec(item);
    if (!match) return undefined;
    const [first, last] = [Number(match[1]), Number(match[2] ?? match[1])];
    if (first > last || last > PARTITION_MAX) return undefined;
    for (let partition = first; partition <= last; partition++) partitions.add(partition);
  }
  if (partitions.size === 0 && text.trim() !== "") return undefined;
  return [...partitions].sort((a, b) => a - b);
}

// `partitions` is sorted.
export function formatPartitions(partitions: number[]): string {
  const ranges: [number, number][] = [];
  for (const partition of partitions) {
    const last: [number, number] | undefined = ranges[ranges.length - 1];
    if (last?.[1] === partition - 1) last[1] = partition;
    else ranges.push([partition, partition]);
  }
  return ranges.map(([first, last]) => (first === last ? first : `${first}–${last}`)).join(", ");
}
