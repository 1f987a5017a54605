// SPDX-License-Identifier: Apache-2.0
import { useRef, useState } from "react";
import type { FailBackMirrorResponse, FailBackMirrorResponse_Removal } from "weir-api";

import { call } from "../../api/client";
import { count, idOf, plural } from "../../text/format";
import { ActionDialog } from "../../ui/actions";
import { Notice } from "../../ui/states";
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
  const removes = plan.removed_offsets !== "0";
  return (
    <>
      <Notice tone={removes ? "warning" : "neutral"}>
        {plural(plan.topics.length, "topic")} will be read-only, and follow the source.{" "}
        {removes
          ? `This permanently removes ${plural(plan.removed_offsets, "offset")} from this cluster.`
          : "No record is removed."}
      </Notice>
      <PreviewTable
        label="Removals"
        columns={COLUMNS}
        rows={plan.removals}
        rowKey={({ topic, partition }) => `${topic}/${partition}`}
      />
      {plan.rewound_groups.length > 0 && (
        <p>These groups move back to the shared records: {plan.rewound_groups.join(", ")}.</p>
      )}
      <AccountReport account={plan.account} />
    </>
  );
}

export function FailBackDialog({ mirror, topic = "", onClose }: MirrorDialogProps): JSX.Element {
  const [typed, setTyped] = useState(topic);
  // Producers may still write here, but no more may be removed than the dialog has shown.
  const shownOffsets = useRef("0");
  const request = { name: mirror.name, topics: wordsOf(typed) };
  return (
    <ActionDialog
      isWide
      title="Fail back"
      submitLabel="Fail back"
      isDestructive
      confirmation={idOf(mirror.name)}
      command={topicCommand("failback", mirror, request.topics)}
      preview={async (signal) => {
        const dryRun = { ...request, validate_only: true };
        const plan = await call("Mirrors/FailBackMirror", dryRun, signal);
        if (plan.topics.length === 0) throw new Error("No topic that matches needs a failback.");
        if (!signal.aborted) shownOffsets.current = plan.removed_offsets;
        return <Plan plan={plan} />;
      }}
      submit={async () => {
        const bounded = { ...request, max_removed_offsets: shownOffsets.current };
        const { topics } = await call("Mirrors/FailBackMirror", bounded);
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
