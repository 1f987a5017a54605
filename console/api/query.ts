// SPDX-License-Identifier: Apache-2.0
// Keeps a view's data current: polls while the tab is visible, and keeps the last data through an
// outage.
import { useEffect, useRef, useState, useSyncExternalStore } from "react";

import { ApiError, call } from "./client";
import type { Method, RequestOf, ResponseOf } from "./client";

export interface Query<T> {
  data?: T;
  // With `data`, the error is that of a later refresh.
  error?: ApiError;
  // When `data` was loaded, by the browser's clock.
  loadedAt?: number;
}

const REFRESH = "weir:refresh";
const OUTAGE = "weir:outage";
const REFRESH_MS = 5000;
const RETRY_MS = 2000;
const SLOW = new ApiError("deadline_exceeded", "The cluster is slow to respond.");

// Reloads every query on the page.
export function refresh(): void {
  dispatchEvent(new Event(REFRESH));
}

interface Outage {
  error: ApiError;
  // When the data was loaded, by the browser's clock.
  loadedAt: number;
}

// One for each query that shows old data.
const outages = new Set<Outage>();

function subscribeToOutages(changed: () => void): () => void {
  addEventListener(OUTAGE, changed);
  return () => removeEventListener(OUTAGE, changed);
}

// Why the oldest data on the page could not be refreshed, if there is such data.
export function useOutage(): Outage | undefined {
  const oldest = (): Outage | undefined => [...outages].sort((a, b) => a.loadedAt - b.loadedAt)[0];
  return useSyncExternalStore(subscribeToOutages, oldest);
}

function useOutageReport(error?: ApiError, loadedAt?: number): void {
  useEffect(() => {
    if (!error || loadedAt === undefined) return undefined;
    const outage = { error, loadedAt };
    outages.add(outage);
    dispatchEvent(new Event(OUTAGE));
    return () => {
      outages.delete(outage);
      dispatchEvent(new Event(OUTAGE));
    };
  }, [error, loadedAt]);
}

// `key` names what `load` returns. With an `everyMs` of 0 it is loaded once.
export function useLoad<T>(
  key: string,
  load: (signal: AbortSignal) => Promise<T>,
  everyMs = REFRESH_MS,
): Query<T> {
  const [state, setState] = useState<Query<T> & { key?: string }>({});
  const latest = useRef(load);
  latest.current = load;

  useEffect(() => {
    let cancel = new AbortController();
    let timer = 0;
    // A request that hangs leaves the data as old as one that fails.
    const markOverdue = (): void =>
      setState((old) => (old.data === undefined || old.error ? old : { ...old, error: SLOW }));
    const stop = (): void => {
      cancel.abort();
      clearTimeout(timer);
    };
    const run = async (): Promise<void> => {
      stop();
      cancel = new AbortController();
      const { signal } = cancel;
      let delay = everyMs;
      if (everyMs > 0) timer = window.setTimeout(markOverdue, Math.max(everyMs, REFRESH_MS));
      try {
        const data = await latest.current(signal);
        if (!signal.aborted) setState({ key, data, loadedAt: Date.now() });
      } catch (thrown) {
        if (signal.aborted) return;
        const error = ApiError.from(thrown);
        setState((old) => ({ ...(error.isTransient && old.key === key && old), key, error }));
        if (error.isTransient) delay = RETRY_MS;
      }
      if (signal.aborted) return;
      clearTimeout(timer);
      if (delay > 0 && !document.hidden) timer = window.setTimeout(run, delay);
    };
    const resume = (): void => {
      if (!document.hidden && everyMs > 0) void run();
    };
    void run();
    addEventListener(REFRESH, run);
    document.addEventListener("visibilitychange", resume);
    return () => {
      stop();
      removeEventListener(REFRESH, run);
      document.removeEventListener("visibilitychange", resume);
    };
  }, [key, everyMs]);

  const query: Query<T> = state.key === key ? state : {};
  useOutageReport(query.error, query.loadedAt);
  return query;
}

export function useQuery<M extends Method>(
  method: M,
  request: RequestOf<M>,
  everyMs = REFRESH_MS,
): Query<ResponseOf<M>> {
  const key = method + JSON.stringify(request);
  return useLoad(key, (signal) => call(method, request, signal), everyMs);
}

// Keeps showing a list while another page or order of it loads, so that its buttons keep the focus.
export function useSteady<T>(query: Query<T>): Query<T> {
  const last = useRef(query);
  if (query.data !== undefined || query.error) last.current = query;
  return last.current;
}
