// SPDX-License-Identifier: Apache-2.0
// Polls Statistics/GetHistory, asking only for the points that are new.
import { useRef } from "react";
import type { GetHistoryResponse } from "weir-api";

import { call } from "../../api/client";
import { useLoad, useSteady } from "../../api/query";
import type { Query } from "../../api/query";

// A slow node's sample may arrive after its point was first loaded.
const RELOADED_POINTS = 3;

export function useHistory(durationMs: number, nodeId?: number): Query<GetHistoryResponse> {
  const key = `history ${durationMs} ${nodeId}`;
  const loaded = useRef<{ key: string; history: GetHistoryResponse }>();

  const load = async (signal: AbortSignal): Promise<GetHistoryResponse> => {
    const old = loaded.current?.key === key ? loaded.current.history : undefined;
    const request = { node_id: nodeId, duration_ms: String(durationMs) };
    const kept = old?.points.slice(0, -RELOADED_POINTS) ?? [];
    const after_ms = kept[kept.length - 1]?.time_ms;
    let history = await call("Statistics/GetHistory", { ...request, after_ms }, signal);
    if (old?.unavailable_nodes.some((node) => !history.unavailable_nodes.includes(node))) {
      // A node that is back may have samples of the time in between.
      history = await call("Statistics/GetHistory", request, signal);
    } else {
      const start = Number(history.now_ms) - durationMs;
      history.points.unshift(...kept.filter((point) => Number(point.time_ms) > start));
    }
    loaded.current = { key, history };
    return history;
  };
  return useSteady(useLoad(key, load));
}
