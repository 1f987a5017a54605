// SPDX-License-Identifier: Apache-2.0
// Throughput, produce latency and disk space of the cluster or of one node.
import type { GetHistoryResponse, HistoryPoint } from "weir-api";

import { byteRate, bytes, compact, duration } from "../../text/format";
import { Chart } from "../../ui/Chart";
import type { ChartPoint } from "../../ui/chartGeometry";
import { Card } from "../../ui/layout";
import { setParameters, useParameter } from "../../ui/location";
import { Failure, Loading } from "../../ui/states";
import { useHistory } from "./history";
import "./overview.css";

const RANGES = { "5m": "5 min", "15m": "15 min", "60m": "1 hour" };
const UNITS = { bytes: "Bytes", records: "Records" };
const NO_SAMPLES = "No samples yet";

// A parameter of the URL that is one of `options`.
function useChoice(name: string, options: Record<string, string>, fallback: string): string {
  const value = useParameter(name);
  return Object.keys(options).includes(value) ? value : fallback;
}

interface SwitchProps {
  label: string;
  name: string;
  options: Record<string, string>;
  value: string;
}

function Switch({ label, name, options, value }: SwitchProps): JSX.Element {
  return (
    <span className="switch" role="group" aria-label={label}>
      {Object.entries(options).map(([option, text]) => (
        <button
          key={option}
          type="button"
          aria-pressed={option === value}
          onClick={() => setParameters({ [name]: option })}
        >
          {text}
        </button>
      ))}
    </span>
  );
}

function nodeList(ids: number[]): string {
  const shown = ids.slice(0, 8).join(", ") + (ids.length > 8 ? ` and ${ids.length - 8} more` : "");
  return `${ids.length === 1 ? "node" : "nodes"} ${shown}`;
}

function MissingNodes({ history }: { history: GetHistoryResponse }): JSX.Element | null {
  const missing = [...new Set(history.points.flatMap((point) => point.missing_nodes))];
  const { unavailable_nodes: unavailable } = history;
  if (unavailable.length === 0 && missing.length === 0) return null;
  return (
    <small className="muted" role="status">
      {unavailable.length > 0 && `No response from ${nodeList(unavailable)}. `}
      {missing.length > 0 && `Shaded periods lack samples from ${nodeList(missing)}.`}
    </small>
  );
}

function Charts({ history }: { history: GetHistoryResponse }): JSX.Element {
  const unit = useChoice("unit", UNITS, "bytes");
  const timeline = { intervalMs: Number(history.interval_ms), now: Number(history.now_ms) };
  const pointsOf = (values: (point: HistoryPoint) => ChartPoint["values"]): ChartPoint[] =>
    history.points.map((point) => ({
      time: Number(point.time_ms),
      values: values(point),
      note: point.missing_nodes.length > 0 ? `Without ${nodeList(point.missing_nodes)}` : undefined,
    }));
  return (
    <>
      <Card
        title="Throughput"
        actions={<Switch label="Unit" name="unit" options={UNITS} value={unit} />}
      >
        <Chart
          {...timeline}
          label="Throughput"
          series={["Produced", "Consumed"]}
          points={pointsOf((point) =>
            unit === "bytes"
              ? [point.in_bytes_per_second, point.out_bytes_per_second]
              : [point.in_records_per_second, point.out_records_per_second],
          )}
          format={unit === "bytes" ? byteRate : (rate) => `${compact(rate)}/s`}
          empty={NO_SAMPLES}
        />
      </Card>
      <Card title="Produce latency">
        <Chart
          {...timeline}
          label="Produce latency"
          series={["99th percentile"]}
          points={pointsOf(({ produce_p99_ms: p99 }) => [p99 < 0 ? undefined : p99])}
          format={duration}
          leastStep={0.1}
          empty={history.points.length > 0 ? "No produce requests" : NO_SAMPLES}
        />
      </Card>
      <Card title="Disk space">
        <Chart
          {...timeline}
          label="Disk space"
          series={["Used", "Free"]}
          points={pointsOf((point) => [point.disk_used_bytes, point.disk_free_bytes].map(Number))}
          format={bytes}
          empty={NO_SAMPLES}
        />
      </Card>
    </>
  );
}

// Without `nodeId` it shows the whole cluster.
export function HistoryCharts({ nodeId }: { nodeId?: number }): JSX.Element {
  const range = useChoice("range", RANGES, "15m");
  const { data, error } = useHistory(parseInt(range) * 60_000, nodeId);
  return (
    <section className="history" aria-label="Recent history">
      <header>
        <h2>Recent history</h2>
        {data && <MissingNodes history={data} />}
        <Switch label="Time range" name="range" options={RANGES} value={range} />
      </header>
      <div className="history-charts">
        {data ? (
          <Charts history={data} />
        ) : (
          <Card>{error ? <Failure error={error} /> : <Loading />}</Card>
        )}
      </div>
    </section>
  );
}
