// SPDX-License-Identifier: Apache-2.0
// One record. The URL names it, so it can be shared.
import { useState } from "react";
import type { Record as ApiRecord, RecordHeader } from "weir-api";

import { ApiError, call, methodPath } from "../../api/client";
import { useLoad } from "../../api/query";
import { useSession } from "../../api/session";
import { count, plural, timestamp } from "../../text/format";
import { operands, weir } from "../../text/shell";
import { Dialog } from "../../ui/actions";
import { Command } from "../../ui/Command";
import { Button } from "../../ui/controls";
import { Details } from "../../ui/layout";
import { Loaded, Notice } from "../../ui/states";
import { Table } from "../../ui/Table";
import type { Column } from "../../ui/Table";
import { SchemaLine } from "./Decoded";
import { isComplete, partOf, payloadOf } from "./payload";
import { InlinePayload, PayloadView } from "./PayloadView";
import { recordId } from "./positions";
import type { RecordPosition } from "./positions";
import { ProduceDialog } from "./ProduceButton";

// As much as a browser lays out without a noticeable delay.
const SHOWN_BYTES = 64_000;

const HEADER_COLUMNS: Column<RecordHeader & { index: number }>[] = [
  { title: "Name", cell: ({ key }) => <InlinePayload payload={payloadOf(key)} /> },
  {
    title: "Value",
    cell: ({ value, value_size }) => <InlinePayload payload={payloadOf(value, value_size)} />,
  },
];

async function loadRecord(
  topic: string,
  { partition, offset }: RecordPosition,
  signal: AbortSignal,
  pageToken = "",
): Promise<ApiRecord> {
  const { records, unavailable, skipped, reached_end, next_page_token } = await call(
    "Records/SearchRecords",
    {
      name: `topics/${topic}`,
      partitions: [partition],
      start: "START_OFFSET",
      offset,
      read_uncommitted: true,
      page_size: 1,
      page_token: pageToken,
      max_field_bytes: SHOWN_BYTES,
      // One batch.
      max_scan_bytes: "1",
    },
    signal,
  );
  if (records[0]?.offset === offset) return records[0];
  if (unavailable.length > 0) throw new ApiError("unavailable", unavailable[0].message);
  if (skipped.length > 0) throw new ApiError("data_loss", skipped[0].message);
  // A busy leader may use up the call's time before it has read anything.
  if (records.length === 0 && !reached_end && !signal.aborted) {
    return loadRecord(topic, { partition, offset }, signal, next_page_token);
  }
  throw new ApiError(
    "not_found",
    "This offset holds no record. It was deleted or compacted, marks the end of a transaction, " +
      "or has not been written yet.",
  );
}

interface RecordProps {
  topic: string;
  record: ApiRecord;
}

function Field({ topic, record, title }: RecordProps & { title: "Key" | "Value" }): JSX.Element {
  const isKey = title === "Key";
  const part = isKey ? "key" : "value";
  const { raw: payload, decoded, json } = partOf(record, part);
  if (!payload && isKey) return <p className="muted">This record has no key.</p>;
  if (!payload) {
    return (
      <Notice tone="neutral">
        This record is a tombstone: its value is null. In a compacted topic it deletes its key.
      </Notice>
    );
  }
  const query = new URLSearchParams({
    name: `topics/${topic}`,
    partition: String(record.partition),
    offset: record.offset,
    key: String(isKey),
  });
  return (
    <PayloadView
      title={title}
      payload={payload}
      json={json}
      downloadUrl={`${methodPath("Records/DownloadRecord")}?${query}`}
      fileName={`${topic}-${recordId(record)}.${part}`}
    >
      {decoded && <SchemaLine decoded={decoded} subject={`${topic}-${part}`} />}
    </PayloadView>
  );
}

function Headers({ record }: { record: ApiRecord }): JSX.Element {
  const hidden = record.header_count - record.headers.length;
  return (
    <section className="payload record-headers">
      <header className="row">
        <h3>Headers</h3>
      </header>
      <Table
        label="Headers"
        columns={HEADER_COLUMNS}
        rows={record.headers.map((header, index) => ({ ...header, index }))}
        rowKey={({ index }) => index}
      />
      {hidden > 0 && <p className="muted">{plural(hidden, "more header")} not shown.</p>}
    </section>
  );
}

function RecordContents({ topic, record }: RecordProps): JSX.Element {
  const command = weir(
    ["consume", `--partition=${record.partition}`, `--offset=${record.offset}`, "--count=1"],
    operands(topic),
  );
  return (
    <>
      <div className="record-facts">
        <Details
          items={{
            Time: timestamp(record.timestamp_ms, "ms"),
            Compression: record.compression,
            Transactional: record.transactional ? "yes" : "no",
          }}
        />
      </div>
      <Field topic={topic} record={record} title="Key" />
      <Field topic={topic} record={record} title="Value" />
      {record.header_count > 0 && <Headers record={record} />}
      <Command line={command} />
    </>
  );
}

interface RecordDialogProps {
  topic: string;
  position: RecordPosition;
  isReadOnly?: boolean;
  onClose: () => void;
}

export function RecordDialog(props: RecordDialogProps): JSX.Element {
  const { topic, position, isReadOnly, onClose } = props;
  const mayProduce = !useSession().read_only && !isReadOnly;
  const [again, setAgain] = useState<ApiRecord>();
  const key = `${topic}/${recordId(position)}`;
  const query = useLoad(key, (signal) => loadRecord(topic, position, signal), 0);
  const title = `Partition ${position.partition}, offset ${count(position.offset)}`;
  if (again) {
    return <ProduceDialog topic={topic} record={again} onClose={() => setAgain(undefined)} />;
  }
  return (
    <Dialog title={title} isWide onClose={onClose}>
      <div className="stack">
        <Loaded query={query}>
          {(record) => <RecordContents key={key} topic={topic} record={record} />}
        </Loaded>
        {mayProduce && query.data && isComplete(query.data) && (
          <div>
            <Button onClick={() => setAgain(query.data)}>Produce again</Button>
          </div>
        )}
      </div>
    </Dialog>
  );
}
