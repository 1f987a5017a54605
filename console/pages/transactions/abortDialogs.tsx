// SPDX-License-Identifier: Apache-2.0
import type { HangingTransaction, Transaction } from "weir-api";

import { NONE, count, idOf, plural } from "../../text/format";
import { operands, weir } from "../../text/shell";
import { ActionDialog } from "../../ui/actions";
import { Table } from "../../ui/Table";
import type { Column } from "../../ui/Table";
import { PartitionLink } from "../nodes/replicas";

const COLUMNS: Column<HangingTransaction>[] = [
  { title: "Partition", cell: ({ partition }) => <PartitionLink name={partition} /> },
  { title: "Transactional ID", cell: (each) => <bdi>{each.transactional_id || NONE}</bdi> },
  { title: "Producer ID", isNumeric: true, cell: ({ producer_id }) => producer_id },
  { title: "First offset", isNumeric: true, cell: ({ first_offset }) => count(first_offset) },
];

function HangingPreview({ hanging }: { hanging: HangingTransaction[] }): JSX.Element {
  return (
    <>
      <Table
        label="Hanging"
        columns={COLUMNS}
        rows={hanging}
        rowKey={({ partition, producer_id }) => `${partition} ${producer_id}`}
      />
      <p>
        Consumers with read_committed will never see the records of these hanging transactions, even
        if their producer had committed them.
      </p>
    </>
  );
}

export function AbortDialog(props: { transaction: Transaction; onClose: () => void }): JSX.Element {
  const { name } = props.transaction;
  return (
    <ActionDialog
      title="Abort transaction"
      submitLabel="Abort transaction"
      isDestructive
      onClose={props.onClose}
      command={weir("transaction", "abort", operands(idOf(name)))}
      preview={async (dryRun) => {
        const { hanging } = await dryRun("Transactions/AbortTransaction", { name });
        return (
          <>
            <p>What it has written is discarded, and its producer cannot commit it.</p>
            {hanging.length > 0 && <HangingPreview hanging={hanging} />}
          </>
        );
      }}
      submit={async (send) => {
        await send("Transactions/AbortTransaction", { name });
        return "Aborted the transaction";
      }}
    />
  );
}

// `partition` is a resource name, as in "topics/orders/partitions/3".
export function AbortHangingDialog(props: { partition: string; onClose: () => void }): JSX.Element {
  const { partition } = props;
  const [, topic, , index] = partition.split("/");
  return (
    <ActionDialog
      isWide
      title="Abort hanging transactions"
      submitLabel="Abort transactions"
      isDestructive
      onClose={props.onClose}
      command={weir("transaction", "abort", `--partition=${topic}/${index}`)}
      preview={async (dryRun) => {
        const { hanging } = await dryRun("Transactions/AbortHangingTransactions", { partition });
        if (hanging.length === 0) throw new Error("No transaction hangs here any more.");
        return <HangingPreview hanging={hanging} />;
      }}
      submit={async (send) => {
        const { hanging } = await send("Transactions/AbortHangingTransactions", { partition });
        return `Aborted ${plural(hanging.length, "transaction")}`;
      }}
    />
  );
}
