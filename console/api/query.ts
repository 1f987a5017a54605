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
}

const REFRESH = "weir:refresh";
const OUTAGE = "weir:outage";
const REFRESH_MS = 5000;
const RETRY_MS = 2000;

// Reloads every query on the page.
export function refresh(): void {
  dispatchEvent(new Event(REFRESH));
}

// The errors of all queries that show outdated data.
const outages = new Set<ApiError>();

function subscribeToOutages(changed: () => void): () => void {
  addEventListener(OUTAGE, changed);
  return () => removeEventListener(OUTAGE, changed);
}

// Why some data on the page is outdated, if it is.
export function useOutage(): ApiError | undefined {
  return useSyncExternalStore(subscribeToOutages, () => [...outages][0]);
}

function useOutageReport(error?: ApiError): void {
  useEffect(() => {
    if (!error) return undefined;
    outages.add(error);
    dispatchEvent(new Event(OUTAGE));
    return () => {
      outages.delete(error);
      dispatchEvent(new Event(OUTAGE));
    };
  }, [error]);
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
    const stop = (): void => {
      cancel.abort();
      clearTimeout(timer);
    };
    const run = async (): Promise<void> => {
      stop();
      cancel = new AbortController();
      const { signal } = cancel;
      let delay = everyMs;
      try {
        const data = await latest.current(signal);
        if (!signal.aborted) setState({ key, data });
      } catch (thrown) {
        if (signal.aborted) return;
        const error = ApiError.from(thrown);
        const keeps = error.isTransient;
        setState((old) => ({ key, error, data: keeps && old.key === key ? old.data : undefined }));
        if (error.isTransient) delay = RETRY_MS;
      }
      if (delay > 0 && !signal.aborted && !document.hidden) timer = window.setTimeout(run, delay);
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
  useOutageReport(query.data === undefined ? undefined : query.error);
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
