// SPDX-License-Identifier: Apache-2.0
import { useState } from "react";
import type { Role } from "weir-api";

import { call } from "../../api/client";
import type { Call } from "../../api/consent";
import { useSession } from "../../api/session";
import { idOf, plural } from "../../text/format";
import { operands, weir } from "../../text/shell";
import { ActionDialog } from "../../ui/actions";
import { Field, TextField } from "../../ui/controls";
import { Notice } from "../../ui/states";
import { AclTable } from "./AclTable";
import { bareName, principalOf } from "./aclWords";
import { useUnusualNames } from "./unusualNames";

interface RoleDialogProps {
  role: Role;
  onClose: () => void;
}

// Commas separate names too, except in the subject of a certificate.
function membersOf(text: string, known: string[] = []): string[] {
  const members = text.split("\n").flatMap((line) => {
    if (known.includes(line)) return [line];
    return (line.includes("=") ? [line] : line.split(",")).map(principalOf);
  });
  return [...new Set(members)].filter(Boolean);
}

function MembersField(props: { value: string; onChange: (value: string) => void }): JSX.Element {
  return (
    <Field
      label="Members"
      hint="One on each line: a user, or Group:NAME for a group in OAuth tokens."
    >
      <textarea
        rows={6}
        spellCheck={false}
        value={props.value}
        onChange={(event) => props.onChange(event.target.value)}
      />
    </Field>
  );
}

export function CreateRoleDialog({ onClose }: { onClose: () => void }): JSX.Element {
  const [typed, setTyped] = useState("");
  const [text, setText] = useState("");
  const name = bareName(typed, "Role");
  const { allow_unusual_names, flag, remedy } = useUnusualNames(name, text);
  const request = { name: `roles/${name}`, members: membersOf(text), allow_unusual_names };
  return (
    <ActionDialog
      title="Create role"
      submitLabel="Create role"
      onClose={onClose}
      isReady={name !== ""}
      command={weir("role", "create", flag, operands(name || "NAME", ...request.members))}
      remedy={remedy}
      preview={async (dryRun) => {
        await dryRun("Roles/CreateRole", request);
        return null;
      }}
      submit={async (send) => {
        await send("Roles/CreateRole", request);
        return `Created the role ${name}`;
      }}
    >
      <TextField
        label="Name"
        hint={`Its members get the ACLs of Role:${name || "NAME"}.`}
        value={typed}
        onChange={setTyped}
      />
      <MembersField value={text} onChange={setText} />
    </ActionDialog>
  );
}

export function EditMembersDialog({ role, onClose }: RoleDialogProps): JSX.Element {
  // The list refreshes meanwhile, and a member that somebody else adds must not look removed.
  const [before] = useState(role.members);
  const [text, setText] = useState(before.join("\n"));
  const name = idOf(role.name);
  const members = membersOf(text, before);
  const added = members.filter((each) => !before.includes(each));
  const removed = before.filter((each) => !members.includes(each));
  const { allow_unusual_names, flag, remedy } = useUnusualNames(...added);
  const request = {
    name: role.name,
    add_members: added,
    remove_members: removed,
    allow_unusual_names,
  };
  const commands = [
    added.length > 0 && weir("role", "add", flag, operands(name, ...added)),
    removed.length > 0 && weir("role", "remove", operands(name, ...removed)),
  ].filter(Boolean);
  return (
    <ActionDialog
      title={`Members of ${name}`}
      submitLabel="Save"
      onClose={onClose}
      isReady={commands.length > 0}
      command={commands.join(" && ") || weir("role", "add", operands(name, "MEMBER"))}
      remedy={remedy}
      preview={async (dryRun) => {
        await dryRun("Roles/UpdateRole", request);
        return (
          removed.length > 0 && (
            <Notice tone="warning">
              This takes the ACLs of the role from {removed.join(", ")}.
            </Notice>
          )
        );
      }}
      submit={async (send) => {
        await send("Roles/UpdateRole", request);
        return `Saved the members of ${name}`;
      }}
    >
      <MembersField value={text} onChange={setText} />
    </ActionDialog>
  );
}

export function DeleteRoleDialog({ role, onClose }: RoleDialogProps): JSX.Element {
  const name = idOf(role.name);
  const hasAcls = useSession().authorization !== "off";
  const preview = async (dryRun: Call, signal: AbortSignal): Promise<JSX.Element> => {
    await dryRun("Roles/DeleteRole", { name: role.name });
    const matching = { principal: `Role:${name}` };
    const listed = hasAcls ? await call("Acls/ListAcls", { matching }, signal) : undefined;
    return (
      <>
        <Notice tone="warning">
          This also deletes the ACLs of the role, which has {plural(role.members.length, "member")}.
          {listed?.next_page_token && ` Only the first ${listed.acls.length} ACLs are shown.`}
        </Notice>
        {listed && (
          <AclTable label="ACLs to delete" acls={listed.acls} empty="The role has no ACLs." />
        )}
      </>
    );
  };
  return (
    <ActionDialog
      title={`Delete the role ${name}`}
      submitLabel="Delete role"
      isDestructive
      isWide
      onClose={onClose}
      command={weir("role", "delete", operands(name))}
      preview={preview}
      submit={async (send) => {
        await send("Roles/DeleteRole", { name: role.name });
        return `Deleted the role ${name}`;
      }}
    />
  );
}
