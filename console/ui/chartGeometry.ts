// SPDX-License-Identifier: Apache-2.0
// The arithmetic of a chart: its ticks, and where its lines break.
import { timestamp } from "../text/format";

export interface ChartPoint {
  // Milliseconds since 1970.
  time: number;
  // One for each series. Undefined is a gap.
  values: (number | undefined)[];
  // Why the values are incomplete. The point is then shaded.
  note?: string;
}

// From zero to at least `max`, in at most four steps of 1, 2 or 5 times a power of ten.
export function valueTicks(max: number, leastStep: number): number[] {
  const rough = Math.max(max / 4, leastStep);
  const power = 10 ** Math.floor(Math.log10(rough));
  const step = power * ([1, 2, 5].find((factor) => factor * power >= rough) ?? 10);
  const steps = Math.max(1, Math.ceil(max / step));
  return Array.from({ length: steps + 1 }, (_, index) => index * step);
}

const TIME_STEPS = [15, 30, 60, 120, 180, 300, 600, 900, 1200, 1800].map(
  (seconds) => seconds * 1000,
);

export function clockTime(time: number, withSeconds: boolean): string {
  return timestamp(time).slice(11, withSeconds ? 19 : 16);
}

// At most `limit` round times.
export function timeTicks(from: number, to: number, limit: number): [number, string][] {
  const step = TIME_STEPS.find((each) => (to - from) / each <= limit) ?? 3_600_000;
  const ticks: [number, string][] = [];
  for (let time = Math.ceil(from / step) * step; time <= to; time += step) {
    ticks.push([time, clockTime(time, step < 60_000)]);
  }
  return ticks;
}

// The runs of consecutive points that are `kept`. A missing sample ends a run too.
export function runsOf(
  points: ChartPoint[],
  intervalMs: number,
  kept: (point: ChartPoint) => boolean,
): ChartPoint[][] {
  const runs: ChartPoint[][] = [];
  points.forEach((point, index) => {
    if (!kept(point)) return;
    const before: ChartPoint | undefined = points[index - 1];
    const continues = before && kept(before) && point.time - before.time < 1.75 * intervalMs;
    if (continues) runs[runs.length - 1].push(point);
    else runs.push([point]);
  });
  return runs;
}

export function nearestPoint(points: ChartPoint[], time: number): ChartPoint | undefined {
  const distance = (point: ChartPoint): number => Math.abs(point.time - time);
  return points.reduce((best, each) => (distance(each) < distance(best) ? each : best), points[0]);
}
