// SPDX-License-Identifier: Apache-2.0
import type { Directory, Node } from "weir-api";

import { NONE, bytes, count } from "../../text/format";
import { Figure, caveatsOf } from "../../ui/Figure";
import { Badge, Meter } from "../../ui/layout";
import { href } from "../../ui/location";
import type { Column } from "../../ui/Table";

export function NodeBadges({ node }: { node: Node }): JSX.Element {
  const failed = node.failed_directory_count;
  const isEmpty = node.replica_count === 0;
  return (
    <>
      {node.state === "active" && <Badge tone="good">Active</Badge>}
      {node.state === "stopping" && <Badge tone="warning">Stopping</Badge>}
      {node.state === "fenced" && <Badge tone="bad">Offline</Badge>}
      {node.duty === "draining" && <Badge tone="accent">{isEmpty ? "Drained" : "Draining"}</Badge>}
      {node.duty === "decommissioning" && (
        <Badge tone="accent">{isEmpty ? "Decommissioned" : "Decommissioning"}</Badge>
      )}
      {failed > 0 && (
        <Badge tone="bad">
          {count(failed)} failed {failed === 1 ? "directory" : "directories"}
        </Badge>
      )}
      {node.directories.some(({ full }) => full) && <Badge tone="bad">Disk full</Badge>}
    </>
  );
}

function usedShare({ total_bytes, free_bytes }: Directory): number {
  return 1 - Number(free_bytes) / Number(total_bytes);
}

// Of the fullest directory, which runs out first. A sum would count a shared file system twice.
export function DiskUsage({ directories }: { directories: Directory[] }): JSX.Element {
  const [fullest] = directories
    .filter((each) => each.total_bytes !== "0" && caveatsOf(each, "free_bytes").length === 0)
    .sort((a, b) => usedShare(b) - usedShare(a));
  if (!fullest) {
    const unknown = directories.find((each) => each.caveats.length > 0);
    return unknown ? <Figure of={unknown} field="free_bytes" /> : <>{NONE}</>;
  }
  const share = usedShare(fullest);
  const tone = share > 0.85 ? "warning" : "accent";
  return (
    <span className="row nowrap">
      <Meter share={share} label="Disk usage" tone={fullest.full ? "bad" : tone} />
      <span>
        {bytes(fullest.free_bytes)}{" "}
        <span className="muted">free of {bytes(fullest.total_bytes)}</span>
      </span>
    </span>
  );
}

// The first columns of every table of nodes.
export const NODE_AND_STATUS: Column<Node>[] = [
  {
    title: "Node",
    cell: ({ node_id }) => (
      <a className="nowrap" href={href(["nodes", String(node_id)])}>
        Node {node_id}
      </a>
    ),
  },
  {
    title: "Status",
    cell: (node) => (
      <span className="row">
        <NodeBadges node={node} />
      </span>
    ),
  },
];
