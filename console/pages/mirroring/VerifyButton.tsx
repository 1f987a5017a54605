// SPDX-License-Identifier: Apache-2.0
// Compares a mirror's records with the source's. It changes nothing, and ends with its dialog.
import { useEffect, useRef, useState } from "react";
import type { FormEvent } from "react";
import type { VerifyMirrorResponse, VerifyMirrorResponse_Difference } from "weir-api";

import { ApiError, call } from "../../api/client";
import { bytes, count, plural } from "../../text/format";
import { Dialog } from "../../ui/actions";
import { Command } from "../../ui/Command";
import { Button } from "../../ui/controls";
import { Stat, Stats } from "../../ui/layout";
import { Loading, Notice, WhyDenied } from "../../ui/states";
import type { Column } from "../../ui/Table";
import { AccountReport } from "./AccountReport";
import { PreviewTable, TopicsField, sentence, topicCommand, wordsOf } from "./mirrorParts";
import type { MirrorDialogProps } from "./mirrorParts";

interface Verification {
  // Of the pages so far.
  total: VerifyMirrorResponse;
  isRunning: boolean;
  error?: ApiError;
}

const NOTHING: VerifyMirrorResponse = {
  partition_count: 0,
  batch_count: "0",
  bytes: "0",
  uncompared_offsets: "0",
  differences: [],
  next_page_token: "",
};

const COLUMNS: Column<VerifyMirrorResponse_Difference>[] = [
  { title: "Topic", cell: ({ topic }) => topic },
  { title: "Partition", isNumeric: true, cell: ({ partition }) => partition },
  { title: "Offset", isNumeric: true, cell: ({ offset }) => count(offset) },
  { title: "Difference", cell: (row) => <div className="described">{sentence(row.message)}</div> },
];

function added(total: VerifyMirrorResponse, page: VerifyMirrorResponse): VerifyMirrorResponse {
  const sum = (a: string, b: string): string => String(BigInt(a) + BigInt(b));
  return {
    partition_count: total.partition_count + page.partition_count,
    batch_count: sum(total.batch_count, page.batch_count),
    bytes: sum(total.bytes, page.bytes),
    uncompared_offsets: sum(total.uncompared_offsets, page.uncompared_offsets),
    differences: [...total.differences, ...page.differences],
    next_page_token: page.next_page_token,
    account: total.account ?? page.account,
  };
}

function Verdict({ total, isRunning, error }: Verification): JSX.Element {
  if (isRunning) return <Loading />;
  if (error) {
    return (
      <Notice tone="bad">
        The comparison is incomplete: {error.message} <WhyDenied error={error} />
      </Notice>
    );
  }
  if (total.differences.length > 0) {
    const partitions = plural(total.differences.length, "partition");
    return <Notice tone="bad">The copy differs from the source in {partitions}.</Notice>;
  }
  if (total.account?.missing_count) {
    return <Notice tone="bad">The copy is not complete.</Notice>;
  }
  if (total.batch_count === "0") {
    return <Notice tone="neutral">The two sides have no records in common to compare.</Notice>;
  }
  return <Notice tone="good">All records that both sides have are equal.</Notice>;
}

function Progress({ verification }: { verification: Verification }): JSX.Element {
  const { total } = verification;
  return (
    <div className="preview stack">
      <Stats>
        <Stat label="Partitions compared" value={count(total.partition_count)} />
        <Stat label="Equal batches" value={count(total.batch_count)} detail={bytes(total.bytes)} />
        <Stat
          label="Offsets on one side only"
          value={count(total.uncompared_offsets)}
          detail="Lag, retention or compaction"
        />
      </Stats>
      <Verdict {...verification} />
      <AccountReport account={total.account} />
      <PreviewTable
        label="Differences"
        columns={COLUMNS}
        rows={total.differences}
        rowKey={({ topic, partition }) => `${topic}/${partition}`}
      />
    </div>
  );
}

function VerifyDialog({ mirror, topic = "", onClose }: MirrorDialogProps): JSX.Element {
  const [typed, setTyped] = useState(topic);
  const [verification, setVerification] = useState<Verification>();
  const running = useRef<AbortController>();
  useEffect(() => () => running.current?.abort(), []);
  const topics = wordsOf(typed);

  const edit = (value: string): void => {
    running.current?.abort();
    setVerification(undefined);
    setTyped(value);
  };
  const start = async (event: FormEvent): Promise<void> => {
    event.preventDefault();
    const { signal } = (running.current = new AbortController());
    let total = NOTHING;
    let error: ApiError | undefined;
    try {
      do {
        setVerification({ total, isRunning: true });
        const request = { name: mirror.name, topics, page_token: total.next_page_token };
        total = added(total, await call("Mirrors/VerifyMirror", request, signal));
      } while (total.next_page_token && !signal.aborted);
    } catch (thrown) {
      error = ApiError.from(thrown);
    }
    if (!signal.aborted) setVerification({ total, isRunning: false, error });
  };

  return (
    <Dialog isWide title="Verify the copy" onClose={onClose}>
      <form className="stack" onSubmit={start}>
        <p>This reads the topics in both clusters, and compares their batches by checksum.</p>
        <TopicsField value={typed} onChange={edit} />
        {verification && <Progress verification={verification} />}
        <div className="field">
          <span className="muted">Equivalent command</span>
          <Command line={topicCommand("verify", mirror, topics)} />
        </div>
        <footer className="row">
          <Button onClick={onClose}>
            {verification?.isRunning === false ? "Close" : "Cancel"}
          </Button>
          <Button type="submit" kind="primary" disabled={verification?.isRunning}>
            Compare
          </Button>
        </footer>
      </form>
    </Dialog>
  );
}

export function VerifyButton(props: Omit<MirrorDialogProps, "onClose">): JSX.Element {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <Button onClick={() => setOpen(true)}>Verify</Button>
      {isOpen && <VerifyDialog {...props} onClose={() => setOpen(false)} />}
    </>
  );
}
