// SPDX-License-Identifier: Apache-2.0
// Starts an export, shows how far it is, and saves its file. It outlasts a change of the search.
import { useEffect, useRef, useState } from "react";

import { ApiError } from "../../api/client";
import { bytes, count, idOf, plural } from "../../text/format";
import { Button } from "../../ui/controls";
import { Notice } from "../../ui/states";
import { toastFailure } from "../../ui/toasts";
import { NO_PROGRESS, exportRecords } from "./exportStream";
import type { ExportProgress, Extension } from "./exportStream";
import type { SearchRequest } from "./search";

export interface RecordExport {
  // While it runs.
  progress?: ExportProgress;
  outcome?: { text: string; isWhole: boolean };
  start: (request: SearchRequest, extension: Extension) => Promise<void>;
  stop: () => void;
}

function save(fileName: string, file: Blob): void {
  const link = document.createElement("a");
  link.href = URL.createObjectURL(file);
  link.download = fileName;
  link.click();
  URL.revokeObjectURL(link.href);
}

function outcomeOf({ records, truncated, omission }: ExportProgress): RecordExport["outcome"] {
  const exported = `Exported ${plural(records, "record")}`;
  const text = omission ? `${exported}, which are not all. ${omission}` : `${exported}.`;
  return {
    text: truncated ? `${text} Truncated: ${count(truncated)}.` : text,
    isWhole: !omission && !truncated,
  };
}

export function useRecordExport(): RecordExport {
  const [state, setState] = useState<Pick<RecordExport, "progress" | "outcome">>({});
  const running = useRef<AbortController>();
  useEffect(
    () => () => {
      if (running.current) toastFailure("The export was cancelled, because you left its page.");
      running.current?.abort();
      running.current = undefined;
    },
    [],
  );
  const start = async (request: SearchRequest, extension: Extension): Promise<void> => {
    if (running.current) return;
    const cancel = (running.current = new AbortController());
    const show = (progress: ExportProgress): void => setState({ progress });
    show(NO_PROGRESS);
    try {
      const { file, progress } = await exportRecords(request, extension, cancel.signal, show);
      if (!running.current) return;
      // The name still says so when the message is gone.
      const mark = progress.omission ? ".incomplete" : "";
      save(`${idOf(request.name ?? "")}${mark}.${extension}`, file);
      setState({ outcome: outcomeOf(progress) });
    } catch (thrown) {
      const text = `Not exported: ${ApiError.from(thrown).message}`;
      setState({ outcome: { text, isWhole: false } });
    }
    running.current = undefined;
  };
  return { ...state, start, stop: () => running.current?.abort() };
}

export function ExportNotice({ progress, outcome, stop }: RecordExport): JSX.Element | null {
  if (outcome) return <Notice tone={outcome.isWhole ? "good" : "warning"}>{outcome.text}</Notice>;
  if (!progress) return null;
  return (
    <Notice tone="neutral">
      Exporting: {plural(progress.records, "record")} so far, in {bytes(progress.scannedBytes)}{" "}
      searched.{" "}
      <button type="button" className="record-retry" onClick={stop}>
        Stop and save
      </button>
    </Notice>
  );
}

interface ExportButtonsProps {
  request: SearchRequest;
  recordExport: RecordExport;
}

export function ExportButtons({ request, recordExport }: ExportButtonsProps): JSX.Element {
  const isBusy = recordExport.progress !== undefined;
  return (
    <span className="row">
      <Button aria-busy={isBusy} onClick={() => recordExport.start(request, "csv")}>
        Export CSV
      </Button>
      <Button aria-busy={isBusy} onClick={() => recordExport.start(request, "jsonl")}>
        Export JSON
      </Button>
    </span>
  );
}
