// SPDX-License-Identifier: Apache-2.0
import type { DescribeQuorumResponse, DescribeQuorumResponse_Voter as Voter } from "weir-api";

import { useQuery } from "../../api/query";
import { NONE, bytes, count, duration } from "../../text/format";
import { weir } from "../../text/shell";
import { ActionButton, ActionDialog } from "../../ui/actions";
import { Caveats } from "../../ui/Figure";
import { Badge, Card, Page, Stat, Stats } from "../../ui/layout";
import { Loaded } from "../../ui/states";
import { Table } from "../../ui/Table";
import type { Column } from "../../ui/Table";

// The same limits as in the cluster's health check.
const SILENT_MS = 1000;
const STALLED_MS = 5000;

function isReachable(voter: Voter): boolean {
  return Number(voter.silent_ms) < SILENT_MS;
}

function TransferDialog({ id, onClose }: { id: number; onClose: () => void }): JSX.Element {
  const request = { controller_id: id };
  return (
    <ActionDialog
      title={`Make controller ${id} the leader`}
      submitLabel="Transfer leadership"
      onClose={onClose}
      command={weir("quorum", "transfer", id)}
      preview={async (dryRun) => {
        await dryRun("Cluster/TransferLeadership", request);
        return <p>Metadata changes pause for a moment. Producers and consumers continue.</p>;
      }}
      submit={async (send) => {
        await send("Cluster/TransferLeadership", request);
        return `Transferred leadership to controller ${id}`;
      }}
    />
  );
}

function Role({ voter, leader }: { voter: Voter; leader: number }): JSX.Element {
  if (voter.controller_id === leader) return <Badge tone="accent">Leader</Badge>;
  return (
    <span className="row">
      <Badge>{voter.learner ? "Learner" : "Follower"}</Badge>
      {!isReachable(voter) && <Badge tone="bad">Unreachable</Badge>}
    </span>
  );
}

function FreeSpace({ voter }: { voter: Voter }): JSX.Element {
  const { disk_free_bytes: free, disk_total_bytes: total } = voter;
  const isKnown = free !== undefined && total !== undefined;
  return (
    <>
      {voter.disk_full && <Badge tone="bad">Full</Badge>}{" "}
      {isKnown ? `${bytes(free)} of ${bytes(total)}` : "Unknown"}
    </>
  );
}

function columns({ leader, last_index }: DescribeQuorumResponse): Column<Voter>[] {
  return [
    {
      title: "Controller",
      cell: ({ controller_id }) => <strong className="nowrap">Controller {controller_id}</strong>,
    },
    { title: "Role", cell: (voter) => <Role voter={voter} leader={leader} /> },
    { title: "Address", cell: ({ endpoint }) => <code>{endpoint}</code> },
    { title: "Log end", isNumeric: true, cell: ({ match_index }) => count(match_index) },
    {
      title: "Lag",
      isNumeric: true,
      cell: ({ match_index }) => count(BigInt(last_index) - BigInt(match_index)),
    },
    {
      title: "Last contact",
      isNumeric: true,
      cell: (voter) => (voter.controller_id === leader ? NONE : `${duration(voter.silent_ms)} ago`),
    },
    { title: "Free space", isNumeric: true, cell: (voter) => <FreeSpace voter={voter} /> },
    {
      title: "Actions",
      isNumeric: true,
      cell: ({ controller_id: id, learner }) =>
        id !== leader &&
        !learner && (
          <ActionButton label="Make leader" kind="quiet">
            {(close) => <TransferDialog id={id} onClose={close} />}
          </ActionButton>
        ),
    },
  ];
}

function KeyFigures({ quorum }: { quorum: DescribeQuorumResponse }): JSX.Element {
  const voters = quorum.voters.filter(({ learner }) => !learner);
  const age = quorum.uncommitted_age_ms;
  const reachable = voters.filter(isReachable).length;
  return (
    <Stats>
      <Stat label="Leader" value={quorum.leader < 0 ? "None" : `Controller ${quorum.leader}`} />
      <Stat
        label="Voters reachable"
        value={`${reachable} of ${voters.length}`}
        tone={reachable < voters.length ? "warning" : "neutral"}
      />
      <Stat label="Term" value={count(quorum.term)} />
      <Stat label="Commit index" value={count(quorum.commit_index)} />
      <Stat
        label="Oldest uncommitted entry"
        value={age === undefined ? "Unknown" : age === "0" ? "None" : duration(age)}
        tone={Number(age) >= STALLED_MS ? "bad" : "neutral"}
      />
    </Stats>
  );
}

export function Quorum(): JSX.Element {
  const query = useQuery("Cluster/DescribeQuorum", {}, 2000);
  return (
    <Page
      title="Quorum"
      description="The controllers replicate the cluster’s metadata. A change needs a majority of the voters."
    >
      <Loaded query={query}>
        {(quorum) => (
          <>
            <KeyFigures quorum={quorum} />
            <Card flush>
              <Table
                label="Controllers"
                columns={columns(quorum)}
                rows={quorum.voters}
                rowKey={({ controller_id }) => controller_id}
              />
            </Card>
            <Caveats of={quorum.voters} />
          </>
        )}
      </Loaded>
    </Page>
  );
}
