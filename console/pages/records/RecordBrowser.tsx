// SPDX-License-Identifier: Apache-2.0
// Browses, searches and tails the records of a topic.
import "./records.css";

import { useRef } from "react";

import { refresh, useLoad } from "../../api/query";
import { Command } from "../../ui/Command";
import { Button, Checkbox } from "../../ui/controls";
import { Badge, Card } from "../../ui/layout";
import { setParameters, useLocation } from "../../ui/location";
import { Empty, Loaded } from "../../ui/states";
import { firstPage } from "./listing";
import { parseRecordId } from "./positions";
import { ProduceButton } from "./ProduceButton";
import { RecordDialog } from "./RecordDialog";
import { ExportButtons, ExportNotice, useRecordExport } from "./RecordExport";
import type { RecordExport } from "./RecordExport";
import { RecordFilters } from "./RecordFilters";
import { RecordList } from "./RecordList";
import { consumeCommand, isFiltered, requestOf, searchOf } from "./search";
import type { SearchRequest } from "./search";

interface ResultsProps {
  request: SearchRequest;
  isLive: boolean;
  recordExport: RecordExport;
}

function Results({ request, isLive, recordExport }: ResultsProps): JSX.Element {
  const loads = useRef(0);
  const query = useLoad(
    JSON.stringify(request),
    async (signal) => ({ page: await firstPage(request, signal), load: ++loads.current }),
    0,
  );
  return (
    <Loaded query={query}>
      {({ page, load }) => (
        <RecordList
          key={load}
          request={request}
          first={page}
          isLive={isLive}
          actions={<ExportButtons request={request} recordExport={recordExport} />}
        />
      )}
    </Loaded>
  );
}

function LiveButton({ isLive }: { isLive: boolean }): JSX.Element {
  const toggle = (): void =>
    setParameters(isLive ? { live: "" } : { live: "1", start: "", at: "", until: "", written: "" });
  return (
    <Button icon={isLive ? "pause" : "play"} onClick={toggle}>
      {isLive ? "Pause" : "Live tail"}
    </Button>
  );
}

interface RecordBrowserProps {
  topic: string;
  // For a topic to which only the cluster writes.
  isReadOnly?: boolean;
}

export function RecordBrowser({ topic, isReadOnly }: RecordBrowserProps): JSX.Element {
  const { parameters } = useLocation();
  const search = searchOf(parameters);
  const request = requestOf(topic, search);
  const recordExport = useRecordExport();
  const opened = parseRecordId(parameters.get("record") ?? "");
  return (
    <>
      <Card
        flush
        title={<>Records {search.live && <Badge tone="good">Live</Badge>}</>}
        actions={
          <>
            <span className="record-isolation">
              <Checkbox
                label="Include uncommitted"
                value={search.uncommitted}
                onChange={(isOn) => setParameters({ uncommitted: isOn ? "1" : "" })}
              />
            </span>
            {!search.live && <Button onClick={refresh}>Refresh</Button>}
            <LiveButton isLive={search.live} />
            {!isReadOnly && <ProduceButton topic={topic} />}
          </>
        }
      >
        <RecordFilters search={search} />
        {request ? (
          <Results request={request} isLive={search.live} recordExport={recordExport} />
        ) : (
          <Empty icon="search" title="Correct the marked field to search" />
        )}
        <div className="record-notices record-export">
          <ExportNotice {...recordExport} />
        </div>
      </Card>
      {request && (
        <div className="field record-command">
          <span className="muted">
            Equivalent command{isFiltered(request) && ", without the filter"}
            {search.start === "offset" && " (it fails for a partition that lacks this offset)"}
          </span>
          <Command line={consumeCommand(topic, search)} />
        </div>
      )}
      {opened && (
        <RecordDialog
          topic={topic}
          position={opened}
          isReadOnly={isReadOnly}
          onClose={() => setParameters({ record: "" })}
        />
      )}
    </>
  );
}
