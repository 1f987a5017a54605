// SPDX-License-Identifier: Apache-2.0
// A chart of up to three series over time. Its legend shows the latest values, or those under the
// pointer or at the point that the arrow keys have chosen.
import { useId, useLayoutEffect, useRef, useState } from "react";
import type { KeyboardEvent, PointerEvent, RefObject } from "react";

import { NONE } from "../text/format";
import { clockTime, nearestPoint, runsOf, timeTicks, valueTicks } from "./chartGeometry";
import type { ChartPoint } from "./chartGeometry";
import "./chart.css";

interface ChartProps {
  label: string;
  series: string[];
  // Oldest first.
  points: ChartPoint[];
  intervalMs: number;
  now: number;
  format: (value: number) => string;
  // The smallest step of the value axis that `format` can tell apart.
  leastStep?: number;
  // Shown while no point has a value.
  empty: string;
}

const HEIGHT = 168;
const PLOT = { top: 8, bottom: HEIGHT - 22 };
const AXIS_CHARACTER_WIDTH = 6.2;
const TIME_LABEL_WIDTH = 64;
const LEAST_SPAN_MS = 60_000;

interface Scale {
  left: number;
  right: number;
  from: number;
  to: number;
  ticks: number[];
  x: (time: number) => number;
  y: (value: number) => number;
}

function scaleOf({ points, intervalMs, now, format, leastStep }: ChartProps, width: number): Scale {
  const values = points.flatMap((point) => point.values.map((value) => value ?? 0));
  const ticks = valueTicks(Math.max(0, ...values), leastStep ?? 1);
  const longestLabel = Math.max(...ticks.map((tick) => format(tick).length));
  const [left, right] = [longestLabel * AXIS_CHARACTER_WIDTH + 10, width - 4];
  // The lines reach the right edge, unless samples are overdue.
  const last = points[points.length - 1]?.time ?? now;
  const to = now - last < 2 * intervalMs ? last : now;
  const from = Math.min(points[0]?.time ?? to, to - LEAST_SPAN_MS);
  const x = (time: number): number => left + ((time - from) / (to - from)) * (right - left);
  const y = (value: number): number =>
    PLOT.bottom - (value / ticks[ticks.length - 1]) * (PLOT.bottom - PLOT.top);
  return { left, right, from, to, ticks, x, y };
}

function Axes({ scale, format }: { scale: Scale; format: ChartProps["format"] }): JSX.Element {
  const { left, right, x, y } = scale;
  const times = timeTicks(scale.from, scale.to, (right - left) / TIME_LABEL_WIDTH).filter(
    ([time, label]) => x(time) + (label.length * AXIS_CHARACTER_WIDTH) / 2 < right + 8,
  );
  return (
    <g className="chart-axes">
      {scale.ticks.map((tick) => (
        <g key={tick} transform={`translate(0 ${Math.round(y(tick)) + 0.5})`}>
          <line x1={left} x2={right} />
          <text x={left - 8} dy="0.32em" textAnchor="end">
            {format(tick)}
          </text>
        </g>
      ))}
      {times.map(([time, label]) => (
        <text key={time} x={x(time)} y={HEIGHT - 4} textAnchor="middle">
          {label}
        </text>
      ))}
    </g>
  );
}

interface PartProps {
  chart: ChartProps;
  scale: Scale;
}

function Shading({ chart, scale }: PartProps): JSX.Element {
  return (
    <g className="chart-shading">
      {runsOf(chart.points, chart.intervalMs, (point) => Boolean(point.note)).map((run) => {
        const start = Math.max(scale.left, scale.x(run[0].time - chart.intervalMs));
        const width = scale.x(run[run.length - 1].time) - start;
        const height = PLOT.bottom - PLOT.top;
        return <rect key={run[0].time} x={start} y={PLOT.top} width={width} height={height} />;
      })}
    </g>
  );
}

function Series(props: PartProps & { index: number; marked?: ChartPoint }): JSX.Element {
  const { chart, scale, index, marked } = props;
  const gradient = useId();
  const x = (point: ChartPoint): string => scale.x(point.time).toFixed(1);
  const y = (point: ChartPoint): string => scale.y(point.values[index] ?? 0).toFixed(1);
  const hasValue = (point: ChartPoint): boolean => point.values[index] !== undefined;
  const runs = runsOf(chart.points, chart.intervalMs, hasValue);
  // "h0" draws a single point as a dot.
  const line = (run: ChartPoint[]): string =>
    `M${run.map((point) => `${x(point)},${y(point)}`).join("L")}h0`;
  const area = (run: ChartPoint[]): string => `${line(run)}V${PLOT.bottom}H${x(run[0])}Z`;
  return (
    <g className={`series-${index + 1}`}>
      <linearGradient id={gradient} x2="0" y2="1">
        <stop offset="0" stopOpacity={index === 0 ? 0.26 : 0.12} />
        <stop offset="1" stopOpacity={0.01} />
      </linearGradient>
      <path d={runs.map(area).join("")} fill={`url(#${gradient})`} />
      <path className="chart-line" d={runs.map(line).join("")} />
      {marked && hasValue(marked) && <circle cx={x(marked)} cy={y(marked)} r={3.5} />}
    </g>
  );
}

function Legend({ chart, point }: { chart: ChartProps; point?: ChartPoint }): JSX.Element {
  return (
    <dl className="chart-legend">
      {chart.series.map((name, index) => {
        const value = point?.values[index];
        return (
          <div key={name} className={`series-${index + 1}`}>
            <dt>{name}</dt>
            <dd>{value === undefined ? NONE : chart.format(value)}</dd>
          </div>
        );
      })}
    </dl>
  );
}

function useWidth(element: RefObject<HTMLElement>): number {
  const [width, setWidth] = useState(0);
  useLayoutEffect(() => {
    if (!element.current) return undefined;
    setWidth(element.current.clientWidth);
    const observer = new ResizeObserver(([entry]) => setWidth(entry.contentRect.width));
    observer.observe(element.current);
    return () => observer.disconnect();
  }, [element]);
  return width;
}

export function Chart(chart: ChartProps): JSX.Element {
  const { label, points } = chart;
  const plot = useRef<HTMLDivElement>(null);
  const width = useWidth(plot);
  const [chosenTime, setChosenTime] = useState<number>();
  const scale = scaleOf(chart, width);
  const chosen = chosenTime === undefined ? undefined : nearestPoint(points, chosenTime);
  const latest: ChartPoint | undefined = points[points.length - 1];
  const shown = chosen ?? (latest?.time === scale.to ? latest : undefined);
  const hasValues = points.some((point) => point.values.some((value) => value !== undefined));

  const followPointer = (event: PointerEvent): void => {
    const x = event.clientX - event.currentTarget.getBoundingClientRect().left;
    const share = (x - scale.left) / (scale.right - scale.left);
    setChosenTime(scale.from + share * (scale.to - scale.from));
  };
  const followKey = (event: KeyboardEvent): void => {
    const index = chosen ? points.indexOf(chosen) : points.length;
    const targets: Record<string, number | undefined> = {
      ArrowLeft: index - 1,
      ArrowRight: index + 1,
      Home: 0,
      End: points.length,
    };
    const target = targets[event.key];
    if (target === undefined || event.altKey) return;
    event.preventDefault();
    setChosenTime(points[Math.max(0, Math.min(target, points.length - 1))]?.time);
  };

  return (
    <figure className="chart" aria-label={label}>
      <figcaption aria-live={chosen ? "polite" : "off"} aria-atomic="true">
        <Legend chart={chart} point={shown} />
        {chosen && <time className="muted">{clockTime(chosen.time, true)}</time>}
      </figcaption>
      <div
        ref={plot}
        className="chart-plot"
        tabIndex={0}
        role="application"
        aria-label={`${label} over time. The arrow keys read out its values.`}
        onPointerMove={followPointer}
        onPointerLeave={() => setChosenTime(undefined)}
        onKeyDown={followKey}
        onBlur={() => setChosenTime(undefined)}
      >
        <svg height={HEIGHT} aria-hidden="true">
          {scale.right > scale.left && (
            <>
              <Shading chart={chart} scale={scale} />
              <Axes scale={scale} format={chart.format} />
              {chosen && (
                <path
                  className="chart-cursor"
                  d={`M${scale.x(chosen.time)},${PLOT.top}V${PLOT.bottom}`}
                />
              )}
              {chart.series.map((name, index) => (
                <Series key={name} chart={chart} scale={scale} index={index} marked={shown} />
              ))}
            </>
          )}
        </svg>
        {!hasValues && <p className="chart-message muted">{chart.empty}</p>}
        {chosen?.note && <p className="chart-note warning">{chosen.note}</p>}
      </div>
    </figure>
  );
}
