// SPDX-License-Identifier: Apache-2.0
// Saves the records that a search finds, from its start and with longer fields than its list has.
import { useState } from "react";
import type { Record as ApiRecord } from "weir-api";
import { ApiError } from "../../api/client";
import { idOf, plural } from "../../text/format";
import { Button } from "../../ui/controls";
import { csvOf } from "./export";
import { searchPage } from "./listing";
import { isComplete } from "./payload";
import { jsonLinesOf } from "./recordJson";
import type { SearchRequest } from "./search";

const RECORDS_MAX = 10_000;
const CALLS_MAX = 50;
const PAGE_SIZE = 1000;
// Excel's limit for a cell is 32,767 characters.
const FIELD_BYTES = { csv: 32_000, jsonl: 1_048_576 };

type Extension = keyof typeof FIELD_BYTES;

interface Found {
  records: ApiRecord[];
  isAll: boolean;
  isPastRange?: boolean;
}

async function findAll(request: SearchRequest, max_field_bytes: number): Promise<Found> {
  const found: Found = { records: [], isAll: true };
  const paging = { page_size: PAGE_SIZE, max_field_bytes, page_token: "" };
  for (let calls = 0; calls < CALLS_MAX && found.records.length < RECORDS_MAX; calls++) {
    const page = await searchPage({ ...request, ...paging });
    found.records.push(...page.records);
    found.isAll &&= page.unavailable.length === 0 && page.skipped.length === 0;
    if (page.reached_end) return found;
    if (page.isPastRange) return { ...found, isPastRange: true };
    paging.page_token = page.next_page_token;
  }
  return { ...found, isAll: false };
}

function save(fileName: string, text: string): void {
  const link = document.createElement("a");
  link.href = URL.createObjectURL(new Blob([text], { type: "application/octet-stream" }));
  link.download = fileName;
  link.click();
  URL.revokeObjectURL(link.href);
}

export function ExportButton({ request }: { request: SearchRequest }): JSX.Element {
  const [isBusy, setBusy] = useState(false);
  const [outcome, setOutcome] = useState("");
  const run = async (extension: Extension): Promise<void> => {
    if (isBusy) return;
    setBusy(true);
    try {
      const { records, isAll, isPastRange } = await findAll(request, FIELD_BYTES[extension]);
      const topic = idOf(request.name ?? "");
      save(
        `${topic}.${extension}`,
        extension === "csv" ? csvOf(records) : jsonLinesOf(topic, records),
      );
      const cut = records.filter((record) => !isComplete(record)).length;
      const end = isPastRange ? ", without looking further for late ones" : "";
      const rest = isAll ? end : ", which are not all. Use weir consume for more";
      setOutcome(
        `Exported ${plural(records.length, "record")}${rest}.${cut ? ` Truncated: ${cut}.` : ""}`,
      );
    } catch (thrown) {
      setOutcome(`Not exported: ${ApiError.from(thrown).message}`);
    }
    setBusy(false);
  };
  return (
    <span className="row">
      <span className="muted" role="status">
        {outcome}
      </span>
      <Button aria-busy={isBusy} onClick={() => run("csv")}>
        Export CSV
      </Button>
      <Button aria-busy={isBusy} onClick={() => run("jsonl")}>
        Export JSON
      </Button>
    </span>
  );
}
