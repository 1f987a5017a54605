// SPDX-License-Identifier: Apache-2.0
// Which nodes hold a partition, for the tables of topics and of nodes.
import "./nodes.css";

import type { Partition } from "weir-api";

import { Badge } from "../../ui/layout";
import type { Tone } from "../../ui/layout";
import { href } from "../../ui/location";
import type { Column } from "../../ui/Table";

export function NodeLink(props: { id: number; tone?: Tone; note?: string }): JSX.Element {
  const label = `Node ${props.id}${props.note ? `, ${props.note}` : ""}`;
  return (
    <a
      className={`node-link ${props.tone ?? "neutral"}`}
      href={href(["nodes", String(props.id)])}
      title={label}
      aria-label={label}
    >
      {props.id}
    </a>
  );
}

export function NodeLinks({ ids }: { ids: number[] }): JSX.Element {
  return (
    <span className="node-links">
      {ids.map((id) => (
        <NodeLink key={id} id={id} />
      ))}
    </span>
  );
}

// "topics/orders/partitions/3" as a link that reads "orders/3".
export function PartitionLink({ name }: { name: string }): JSX.Element {
  const [, topic, , index] = name.split("/");
  return (
    <a href={href(["topics", topic], { tab: "partitions" })}>
      {topic}/{index}
    </a>
  );
}

function Replica({ id, partition }: { id: number; partition: Partition }): JSX.Element {
  if (partition.adding.includes(id)) return <NodeLink id={id} tone="accent" note="being added" />;
  if (!partition.isr.includes(id)) return <NodeLink id={id} tone="warning" note="not in sync" />;
  return <NodeLink id={id} note={partition.removing.includes(id) ? "being removed" : undefined} />;
}

function PartitionStatus({ partition }: { partition: Partition }): JSX.Element {
  const { leader, replicas, isr, adding, removing } = partition;
  if (leader < 0) {
    return (
      <>
        <Badge tone="bad">Offline</Badge> <small>{partition.why_leaderless}</small>
      </>
    );
  }
  if (replicas.some((id) => !isr.includes(id) && !adding.includes(id))) {
    return <Badge tone="warning">Under-replicated</Badge>;
  }
  if (adding.length + removing.length > 0) return <Badge tone="accent">Reassigning</Badge>;
  return <Badge tone="good">Healthy</Badge>;
}

export const REPLICA_COLUMNS: Column<Partition>[] = [
  { title: "Status", cell: (partition) => <PartitionStatus partition={partition} /> },
  { title: "Leader", cell: ({ leader }) => <NodeLinks ids={leader < 0 ? [] : [leader]} /> },
  {
    title: "Replicas",
    cell: (partition) => (
      <span className="node-links">
        {partition.replicas.map((id) => (
          <Replica key={id} id={id} partition={partition} />
        ))}
      </span>
    ),
  },
  { title: "ISR", cell: ({ isr }) => <NodeLinks ids={[...isr].sort((a, b) => a - b)} /> },
];
