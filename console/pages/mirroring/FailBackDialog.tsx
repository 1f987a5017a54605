// SPDX-License-Identifier: Apache-2.0
import { useState } from "react";
import type { FailBackMirrorResponse, FailBackMirrorResponse_Removal } from "weir-api";

import { count, idOf, plural } from "../../text/format";
import { ActionDialog } from "../../ui/actions";
import type { Column } from "../../ui/Table";
import { AccountReport } from "./AccountReport";
import { PreviewTable, TopicsField, topicCommand, wordsOf } from "./mirrorParts";
import type { MirrorDialogProps } from "./mirrorParts";

const COLUMNS: Column<FailBackMirrorResponse_Removal>[] = [
  { title: "Topic", cell: ({ topic }) => topic },
  { title: "Partition", isNumeric: true, cell: ({ partition }) => partition },
  {
    title: "Removed offsets",
    isNumeric: true,
    cell: (row) => `${count(row.start_offset)}–${count(BigInt(row.end_offset) - 1n)}`,
  },
  { title: "Earlier records", cell: (row) => (row.is_copied_again ? "Copied again" : "Kept") },
];

function Plan({ plan }: { plan: FailBackMirrorResponse }): JSX.Element {
  return (
    <>
      <p>{plural(plan.topics.length, "topic")} will be read-only, and follow the source.</p>
      <PreviewTable
        label="Removals"
        columns={COLUMNS}
        rows={plan.removals}
        rowKey={({ topic, partition }) => `${topic}/${partition}`}
      />
      <AccountReport account={plan.account} />
    </>
  );
}

export function FailBackDialog({ mirror, topic = "", onClose }: MirrorDialogProps): JSX.Element {
  const [typed, setTyped] = useState(topic);
  const request = { name: mirror.name, topics: wordsOf(typed) };
  return (
    <ActionDialog
      isWide
      title="Fail back"
      submitLabel="Fail back"
      isDestructive
      confirmation={idOf(mirror.name)}
      command={topicCommand("failback", mirror, request.topics)}
      preview={async (dryRun) => {
        const plan = await dryRun("Mirrors/FailBackMirror", request);
        if (plan.topics.length === 0) throw new Error("No topic that matches needs a failback.");
        return <Plan plan={plan} />;
      }}
      submit={async (send) => {
        const { topics } = await send("Mirrors/FailBackMirror", request);
        return `Failed back ${plural(topics.length, "topic")}`;
      }}
      onClose={onClose}
    >
      <p>
        A failback makes topics that exist here follow the source again. It removes their records
        after the last one that both clusters share.
      </p>
      <TopicsField value={typed} onChange={setTyped} />
    </ActionDialog>
  );
}
