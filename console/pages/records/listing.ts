// SPDX-License-Identifier: Apache-2.0
// The records that a search has found so far: its first page, later pages and the live tail.
import { useEffect, useRef, useState } from "react";
import type { PartitionError, Record as ApiRecord, SearchRecordsResponse } from "weir-api";

import { ApiError, call } from "../../api/client";
import type { SearchRequest } from "./search";

export const ROWS_MAX = 500;
const TAIL_PAGE_SIZE = 200;
const TAIL_WAIT_MS = 10_000;
// With the pause between calls, this bounds what a filtered tail costs the cluster.
const TAIL_SCAN_BYTES = "4000000";
const TAIL_PAUSE_MS = 500;
const TAIL_RETRY_MS = 2000;
const STARTING_RETRIES = 10;
const STARTING_RETRY_MS = 200;
// What a partition says while it is being created, or gets a new leader.
const STARTING = /^(UNKNOWN_TOPIC|NOT_LEADER|OFFSET_NOT_AVAILABLE)/;

export type SearchPage = SearchRecordsResponse;

export interface Listing {
  records: ApiRecord[];
  // The latest page that was not the tail's.
  page: SearchPage;
  scannedBytes: bigint;
  scannedRecords: bigint;
  unavailable: PartitionError[];
  skipped: PartitionError[];
  // Where rows were removed to stay within ROWS_MAX.
  dropped?: "top" | "bottom";
  // The tail fell behind, and jumped to the end.
  hasGap?: boolean;
}

export function pause(milliseconds: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, milliseconds));
}

// A topic that was created a moment ago may not have reached this node or its leaders.
export async function firstPage(request: SearchRequest, signal: AbortSignal): Promise<SearchPage> {
  for (let retries = STARTING_RETRIES; ; retries--) {
    try {
      const page = await call("Records/SearchRecords", request, signal);
      if (retries === 0 || !page.unavailable.some(({ reason }) => STARTING.test(reason))) {
        return page;
      }
    } catch (thrown) {
      if (retries === 0 || !STARTING.test(ApiError.from(thrown).reason)) throw thrown;
    }
    await pause(STARTING_RETRY_MS);
  }
}

function withPage(old: Listing | undefined, page: SearchPage): Listing {
  const records = [...(old?.records ?? []), ...page.records];
  return {
    ...old,
    records: records.slice(-ROWS_MAX),
    page,
    scannedBytes: (old?.scannedBytes ?? 0n) + BigInt(page.scanned_bytes),
    scannedRecords: (old?.scannedRecords ?? 0n) + BigInt(page.scanned_records),
    unavailable: page.unavailable,
    skipped: [...(old?.skipped ?? []), ...page.skipped],
    dropped: records.length > ROWS_MAX ? "top" : old?.dropped,
  };
}

function withTail(old: Listing, tail: SearchRecordsResponse): Listing {
  const records = [...tail.records].reverse().concat(old.records);
  return {
    ...old,
    records: records.slice(0, ROWS_MAX),
    scannedBytes: old.scannedBytes + BigInt(tail.scanned_bytes),
    scannedRecords: old.scannedRecords + BigInt(tail.scanned_records),
    unavailable: tail.unavailable,
    skipped: [...old.skipped, ...tail.skipped].slice(-ROWS_MAX),
    dropped: records.length > ROWS_MAX ? "bottom" : old.dropped,
    hasGap: old.hasGap || isBehind(tail),
  };
}

function isBehind(tail: SearchRecordsResponse): boolean {
  return tail.records.length === TAIL_PAGE_SIZE && !tail.reached_end;
}

interface LiveListing {
  listing: Listing;
  isLoading: boolean;
  error?: ApiError;
  loadMore: () => Promise<void>;
}

// A component that uses this is mounted anew for each first page.
export function useListing(
  firstRequest: SearchRequest,
  first: SearchPage,
  isLive: boolean,
): LiveListing {
  const [request] = useState(firstRequest);
  const [listing, setListing] = useState(() => withPage(undefined, first));
  const [isLoading, setLoading] = useState(false);
  const [error, setError] = useState<ApiError>();
  // It outlasts a pause, after which the tail continues where it stopped.
  const tailToken = useRef(first.tail_page_token);

  useEffect(() => {
    if (!isLive) return undefined;
    const cancel = new AbortController();
    const poll = async (): Promise<void> => {
      const tail = await call(
        "Records/SearchRecords",
        {
          ...request,
          start: "START_TAIL",
          page_token: tailToken.current,
          page_size: TAIL_PAGE_SIZE,
          max_scan_bytes: TAIL_SCAN_BYTES,
          wait_ms: TAIL_WAIT_MS,
        },
        cancel.signal,
      );
      if (cancel.signal.aborted) return;
      tailToken.current = isBehind(tail) ? "" : tail.next_page_token;
      setListing((old) => withTail(old, tail));
      setError(undefined);
    };
    const follow = async (): Promise<void> => {
      while (!cancel.signal.aborted) {
        try {
          if (!document.hidden) await poll();
          await pause(TAIL_PAUSE_MS);
        } catch (thrown) {
          if (cancel.signal.aborted) return;
          const failure = ApiError.from(thrown);
          setError(failure);
          if (!failure.isTransient && failure.code !== "resource_exhausted") return;
          await pause(TAIL_RETRY_MS);
        }
      }
    };
    void follow();
    return () => cancel.abort();
  }, [isLive, request]);

  const loadMore = async (): Promise<void> => {
    if (isLoading) return;
    setLoading(true);
    try {
      const page_token = listing.page.next_page_token;
      const page = await call("Records/SearchRecords", { ...request, page_token });
      setListing((old) => withPage(old, page));
      setError(undefined);
    } catch (thrown) {
      setError(ApiError.from(thrown));
    }
    setLoading(false);
  };

  return { listing, isLoading, error, loadMore };
}
