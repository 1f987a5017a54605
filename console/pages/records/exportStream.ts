// SPDX-License-Identifier: Apache-2.0
// Streams all records of a search into a file. The page holds one response at a time, and the
// browser stores the file, on disk if it is large.
import type { Record as ApiRecord, SearchRecordsResponse } from "weir-api";

import { ApiError, call } from "../../api/client";
import { idOf } from "../../text/format";
import { CSV_HEADER, csvLineOf } from "./export";
import { pause } from "./listing";
import { isCompleteAsJson, utf8 } from "./payload";
import { jsonLineOf } from "./recordJson";
import type { SearchRequest } from "./search";

const PAGE_SIZE = 1000;
// Excel's limit for a cell is 32,767 characters.
const FIELD_BYTES = { csv: 32_000, jsonl: 1_048_576 };
// Together they outlast a change of leader.
const RETRIES_MAX = 15;
const RETRY_MS = 1000;

export type Extension = keyof typeof FIELD_BYTES;

export interface ExportProgress {
  records: number;
  truncated: number;
  scannedBytes: bigint;
  // Why records are missing from the file; empty if none is.
  omission: string;
}

export const NO_PROGRESS: ExportProgress = {
  records: 0,
  truncated: 0,
  scannedBytes: 0n,
  omission: "",
};

// Throws unless it has read every partition to its end.
async function* pagesOf(
  request: SearchRequest,
  signal: AbortSignal,
): AsyncGenerator<SearchRecordsResponse> {
  for (let page_token = "", failures = 0; ;) {
    try {
      if (signal.aborted) throw new Error("It was stopped.");
      const page = await call("Records/SearchRecords", { ...request, page_token }, signal);
      yield page;
      page_token = page.next_page_token;
      const [missing] = page.unavailable;
      if (page.reached_end && !missing) return;
      if (page.reached_end) {
        const why = `Partition ${missing.partition} cannot be read: ${missing.message}.`;
        throw new ApiError("unavailable", why);
      }
      failures = 0;
    } catch (thrown) {
      if (signal.aborted) throw new Error("It was stopped.", { cause: thrown });
      const { isTransient, code } = ApiError.from(thrown);
      // A quota may hold it back for any time.
      const isThrottled = code === "resource_exhausted";
      if (!isThrottled && (!isTransient || ++failures > RETRIES_MAX)) throw thrown;
      await pause(RETRY_MS);
    }
  }
}

function withPage(old: ExportProgress, page: SearchRecordsResponse): ExportProgress {
  const [skipped] = page.skipped;
  const omission = skipped && `In partition ${skipped.partition} it skipped ${skipped.message}.`;
  return {
    records: old.records + page.records.length,
    truncated: old.truncated + page.records.filter((each) => !isCompleteAsJson(each)).length,
    scannedBytes: old.scannedBytes + BigInt(page.scanned_bytes),
    omission: old.omission || (omission ?? ""),
  };
}

function exportRequest(request: SearchRequest, extension: Extension): SearchRequest {
  return {
    ...request,
    // Only a search in this order reports the records that it has missed.
    start: request.start ?? "START_OLDEST",
    page_size: PAGE_SIZE,
    max_field_bytes: FIELD_BYTES[extension],
    ignore_new_records: true,
  };
}

// After `signal` or a failed search, the file has the records so far.
export async function exportRecords(
  request: SearchRequest,
  extension: Extension,
  signal: AbortSignal,
  onProgress: (progress: ExportProgress) => void,
): Promise<{ file: Blob; progress: ExportProgress }> {
  const topic = idOf(request.name ?? "");
  const lineOf = (record: ApiRecord): string =>
    extension === "csv" ? csvLineOf(record) : jsonLineOf(topic, record);
  const pages = pagesOf(exportRequest(request, extension), signal);
  let progress = NO_PROGRESS;
  const stream = new ReadableStream<Uint8Array>({
    start: (controller) => {
      if (extension === "csv") controller.enqueue(utf8(CSV_HEADER));
    },
    // It is called again only after it has added something.
    pull: async (controller) => {
      try {
        for (let next = await pages.next(); !next.done; next = await pages.next()) {
          const lines = next.value.records.map(lineOf).join("");
          progress = withPage(progress, next.value);
          onProgress(progress);
          if (lines !== "") return controller.enqueue(utf8(lines));
        }
      } catch (thrown) {
        progress = { ...progress, omission: ApiError.from(thrown).message };
      }
      return controller.close();
    },
  });
  const headers = { "Content-Type": "application/octet-stream" };
  const file = await new Response(stream, { headers }).blob().catch(() => {
    throw new Error("The browser has no space for the file. Use weir consume instead.");
  });
  return { file, progress };
}
