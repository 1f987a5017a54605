// SPDX-License-Identifier: Apache-2.0
import type { ReactNode } from "react";

import type { Call } from "../../api/consent";
import { operands, weir } from "../../text/shell";
import { ActionButton, ActionDialog } from "../../ui/actions";
import { href, navigate } from "../../ui/location";
import { explainMembers } from "./refusals";

function DeleteGroupDialog(props: { group: string; onClose: () => void }): JSX.Element {
  const name = `groups/${props.group}`;
  const explain = explainMembers("only an empty group can be deleted");
  const preview = async (dryRun: Call): Promise<ReactNode> => {
    await dryRun("Groups/DeleteGroup", { name }).catch(explain);
    return (
      <p>
        No records are deleted. A consumer that joins the group later starts where its{" "}
        <code>auto.offset.reset</code> says.
      </p>
    );
  };
  const submit = async (send: Call): Promise<string> => {
    await send("Groups/DeleteGroup", { name }).catch(explain);
    navigate(href(["groups"]));
    return `Deleted the group ${props.group}`;
  };
  return (
    <ActionDialog
      title="Delete consumer group"
      submitLabel="Delete group"
      isDestructive
      command={weir("group", "delete", operands(props.group))}
      preview={preview}
      submit={submit}
      onClose={props.onClose}
    />
  );
}

export function DeleteGroupButton({ group }: { group: string }): JSX.Element {
  return (
    <ActionButton label="Delete" kind="danger">
      {(close) => <DeleteGroupDialog group={group} onClose={close} />}
    </ActionButton>
  );
}
