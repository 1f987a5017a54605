// SPDX-License-Identifier: Apache-2.0
import type { Node } from "weir-api";

import { weir } from "../../text/shell";
import { ActionButton, ActionDialog } from "../../ui/actions";
import { href, navigate } from "../../ui/location";

interface NodeAction {
  // Its label, and in lower case the subcommand of `weir node`.
  verb: "Drain" | "Undrain" | "Decommission" | "Remove";
  applies: (node: Node) => boolean;
  description: string;
  done: string;
  isDestructive?: boolean;
}

const EMPTYING =
  "Other nodes take over its leaders, and copy its replicas a few at a time from a replica that is online.";

const ACTIONS: NodeAction[] = [
  {
    verb: "Drain",
    applies: ({ duty }) => duty === "serving",
    description: `${EMPTYING} It receives no new replicas until you undrain it.`,
    done: "Draining",
  },
  {
    verb: "Undrain",
    applies: ({ duty }) => duty !== "serving",
    description:
      "The node can receive replicas and leaders again. Reassignments that have started " +
      "continue. Rebalance the cluster to move replicas back to it.",
    done: "Undrained",
  },
  {
    verb: "Decommission",
    applies: ({ duty }) => duty !== "decommissioning",
    description:
      `${EMPTYING} Once it is empty it cannot register again: stop its process then, ` +
      "and remove it.",
    done: "Decommissioning",
    isDestructive: true,
  },
  {
    verb: "Remove",
    applies: ({ state, replica_count }) => state === "fenced" && replica_count === 0,
    description: "The node is offline and holds no replicas. The cluster will forget it.",
    done: "Removed",
    isDestructive: true,
  },
];

function NodeDialog(props: { action: NodeAction; node: Node; onClose: () => void }): JSX.Element {
  const { verb, description, done, isDestructive } = props.action;
  const { name, node_id } = props.node;
  const method = `Nodes/${verb}Node` as const;
  return (
    <ActionDialog
      title={`${verb} node ${node_id}`}
      submitLabel={verb}
      isDestructive={isDestructive}
      confirmation={verb === "Decommission" ? String(node_id) : undefined}
      onClose={props.onClose}
      command={weir("node", verb.toLowerCase(), node_id)}
      preview={async (dryRun) => {
        await dryRun(method, { name });
        return <p>{description}</p>;
      }}
      submit={async (send) => {
        await send(method, { name });
        if (verb === "Remove") navigate(href(["nodes"]));
        return `${done} node ${node_id}`;
      }}
    />
  );
}

export function NodeActions({ node }: { node: Node }): JSX.Element {
  return (
    <>
      {ACTIONS.filter(({ applies }) => applies(node)).map((action) => (
        <ActionButton
          key={action.verb}
          label={action.verb}
          kind={action.isDestructive ? "danger" : "plain"}
        >
          {(close) => <NodeDialog action={action} node={node} onClose={close} />}
        </ActionButton>
      ))}
    </>
  );
}
