// SPDX-License-Identifier: Apache-2.0
import type { Finding, Transaction } from "weir-api";

import { call, searchFilter } from "../../api/client";
import { fillPage } from "../../api/pages";
import { useLoad, useQuery, useSteady } from "../../api/query";
import { count, duration, idOf } from "../../text/format";
import { ActionButton } from "../../ui/actions";
import { Checkbox, Search } from "../../ui/controls";
import { Caveats, NoneVisible } from "../../ui/Figure";
import { Badge, Card, Page } from "../../ui/layout";
import type { Tone } from "../../ui/layout";
import { setParameters, useParameter } from "../../ui/location";
import { Empty, Loaded } from "../../ui/states";
import { PAGE_SIZE, Pager, Table } from "../../ui/Table";
import type { Column } from "../../ui/Table";
import { NodeLinks, PartitionLink } from "../nodes/replicas";
import { AbortDialog, AbortHangingDialog } from "./abortDialogs";

const OPEN_STATES = ["Ongoing", "PrepareCommit", "PrepareAbort"];
const PARTITIONS_SHOWN = 3;
const TONES: Record<string, Tone> = {
  Ongoing: "accent",
  PrepareCommit: "warning",
  PrepareAbort: "warning",
  CompleteCommit: "good",
};

function Partitions({ names }: { names: string[] }): JSX.Element {
  const hidden = names.length - PARTITIONS_SHOWN;
  return (
    <span className="row nowrap">
      {names.slice(0, PARTITIONS_SHOWN).map((name) => (
        <PartitionLink key={name} name={name} />
      ))}
      {hidden > 0 && <span className="muted">and {count(hidden)} more</span>}
    </span>
  );
}

const COLUMNS: Column<Transaction>[] = [
  { title: "Transactional ID", cell: ({ name }) => <bdi>{idOf(name)}</bdi> },
  { title: "State", cell: ({ state }) => <Badge tone={TONES[state]}>{state}</Badge> },
  { title: "Partitions", cell: ({ partitions }) => <Partitions names={partitions} /> },
  { title: "Coordinator", cell: ({ coordinator }) => <NodeLinks ids={[coordinator]} /> },
  { title: "Producer ID", isNumeric: true, cell: ({ producer_id }) => producer_id },
  { title: "Open for", isNumeric: true, cell: ({ open_ms }) => duration(open_ms ?? -1) },
  { title: "Timeout", isNumeric: true, cell: ({ timeout_ms }) => duration(timeout_ms) },
  {
    title: "Actions",
    isNumeric: true,
    cell: (transaction) =>
      transaction.state === "Ongoing" && (
        // The dialog closes if the producer begins another transaction meanwhile.
        <ActionButton key={transaction.began_at_ms} label="Abort" kind="quiet">
          {(close) => <AbortDialog transaction={transaction} onClose={close} />}
        </ActionButton>
      ),
  },
];

const FINDING_COLUMNS: Column<Finding>[] = [
  { title: "Partition", cell: ({ subject }) => <PartitionLink name={subject} /> },
  { title: "Problem", cell: ({ message }) => <div className="described">{message}</div> },
  {
    title: "Actions",
    isNumeric: true,
    cell: ({ subject, reason }) =>
      reason === "hanging_transaction" && (
        <ActionButton label="Abort" kind="danger">
          {(close) => <AbortHangingDialog partition={subject} onClose={close} />}
        </ActionButton>
      ),
  },
];

// Partition leaders find these and report them to the controller.
function HangingTransactions(): JSX.Element | null {
  const findings = useQuery("Cluster/GetHealth", {}).data?.findings.filter(
    ({ reason, subject }) =>
      ["hanging_transaction", "last_stable_offset_stuck"].includes(reason) && subject !== "",
  );
  if (!findings?.length) return null;
  return (
    <Card flush title="Hanging transactions" actions={<Badge tone="bad">Blocking consumers</Badge>}>
      <Table
        label="Hanging transactions"
        columns={FINDING_COLUMNS}
        rows={findings}
        rowKey={({ message }) => message}
      />
    </Card>
  );
}

function NoTransactions({ isFiltered }: { isFiltered: boolean }): JSX.Element {
  if (isFiltered) return <Empty icon="search" title="No transaction matches" />;
  return (
    <Empty icon="transactions" title="No open transactions">
      A producer with a transactional.id appears here from its first write until it commits or
      aborts.
    </Empty>
  );
}

export function Transactions(): JSX.Element {
  const search = useParameter("q");
  const page = useParameter("page");
  const showsCompleted = useParameter("completed") !== "";
  const filter = [
    searchFilter("transactions", search),
    !showsCompleted && `(${OPEN_STATES.map((state) => `state = ${state}`).join(" OR ")})`,
  ]
    .filter(Boolean)
    .join(" AND ");
  const query = useSteady(
    useLoad(JSON.stringify([filter, page]), (signal) =>
      fillPage(page, PAGE_SIZE, async (paging) => {
        const listed = await call("Transactions/ListTransactions", { filter, ...paging }, signal);
        return {
          items: listed.transactions,
          next: listed.next_page_token,
          caveats: listed.caveats,
        };
      }),
    ),
  );
  return (
    <Page
      title="Transactions"
      description="Consumers with read_committed cannot read past the start of an open transaction."
    >
      <HangingTransactions />
      <Card
        flush
        filters={
          <>
            <Search label="Search transactional IDs" />
            <Checkbox
              label="Show completed"
              value={showsCompleted}
              onChange={(show) => setParameters({ completed: show ? "1" : "", page: "" })}
            />
          </>
        }
      >
        <Loaded query={query}>
          {({ items, caveats = [], next }) => (
            <>
              <Caveats of={[{ caveats }]} />
              <Table
                label="Transactions"
                columns={COLUMNS}
                rows={items}
                rowKey={({ name }) => name}
                empty={
                  caveats.length > 0 ? (
                    <NoneVisible noun="transaction" />
                  ) : (
                    <NoTransactions isFiltered={search !== ""} />
                  )
                }
              />
              <Pager next={next} />
            </>
          )}
        </Loaded>
      </Card>
    </Page>
  );
}
