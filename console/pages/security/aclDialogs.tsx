// SPDX-License-Identifier: Apache-2.0
import { useState } from "react";
import type { Acl } from "weir-api";

import { plural } from "../../text/format";
import { weir } from "../../text/shell";
import { ActionDialog } from "../../ui/actions";
import { Checkbox, SelectField, TextField } from "../../ui/controls";
import { Notice } from "../../ui/states";
import { AclTable } from "./AclTable";
import {
  OPERATIONS,
  RESOURCE_TYPES,
  operationOf,
  patternOf,
  principalOf,
  resourceWord,
  wordOf,
} from "./aclWords";
import type { ResourceType } from "./aclWords";
import { useUnusualNames } from "./unusualNames";

export interface AclDraft {
  principal: string;
  type: ResourceType;
  name: string;
  operations: string[];
}

const HINTS: Partial<Record<ResourceType, string>> = {
  topic: "A producer needs write. A consumer needs read, and also read on its group.",
  group: "A consumer needs read on its group.",
  subject: "The rights on TOPIC-key and TOPIC-value follow from those on the topic.",
  cluster: "Alter on the cluster also lets the principal change users and ACLs.",
};

// Weir stores such rules as Kafka does, but they would never match.
function nameError(type: ResourceType, name: string): string | false {
  return type === "topic" && /\*./.test(name) && "A star is a wildcard only at the end.";
}

function hostError(host: string): string | false {
  const isAddress = /^(\*|(\d{1,3}(\.\d{1,3}){3}|[\da-f.]*:[\da-f:.]*)(\/\d{1,3})?)$/i.test(host);
  return !isAddress && "Enter an IP address or a CIDR block. Host names never match.";
}

export function AddAclDialog(props: { draft: AclDraft; onClose: () => void }): JSX.Element {
  const [draft, setDraft] = useState(props.draft);
  const [permission, setPermission] = useState<"allow" | "deny">("allow");
  const [typedHost, setHost] = useState("");
  const edit = (change: Partial<AclDraft>): void => setDraft({ ...draft, ...change });
  const { type } = draft;
  const principal = principalOf(draft.principal);
  const name = draft.name.trim();
  const host = typedHost.trim() || "*";
  const choices = [...OPERATIONS[type], "all"];
  const operations = choices.filter((each) => draft.operations.includes(each));
  const pattern = patternOf(type, name);
  const acls = operations.map((operation): Acl => ({
    ...pattern,
    principal,
    host,
    operation: operationOf(operation),
    permission: permission === "allow" ? "PERMISSION_ALLOW" : "PERMISSION_DENY",
  }));
  const { allow_unusual_names, flag, remedy } = useUnusualNames(principal, type, name);
  const isComplete = Boolean(principal && pattern.resource_name) && acls.length > 0;
  return (
    <ActionDialog
      title="Add ACL"
      submitLabel={acls.length > 1 ? `Add ${acls.length} ACLs` : "Add ACL"}
      onClose={props.onClose}
      isReady={isComplete && !nameError(type, name) && !hostError(host)}
      command={weir(
        ["acl", permission, principal || "PRINCIPAL", operations.join(",") || "OPERATION"],
        pattern.resource_name ? resourceWord(pattern) : `${type}:NAME`,
        host !== "*" && `--host=${host}`,
        flag,
      )}
      remedy={remedy}
      preview={async (dryRun) => {
        await dryRun("Acls/CreateAcls", { acls, allow_unusual_names });
        return (
          permission === "deny" && (
            <Notice tone="warning">
              This applies at once, and wins over every ACL that allows.
            </Notice>
          )
        );
      }}
      submit={async (send) => {
        await send("Acls/CreateAcls", { acls, allow_unusual_names });
        return `Added ${plural(acls.length, "ACL")}`;
      }}
    >
      <div className="fields">
        <TextField
          label="Principal"
          hint="A user, Role:NAME, Group:NAME or *"
          value={draft.principal}
          onChange={(value) => edit({ principal: value })}
        />
        <SelectField<"allow" | "deny">
          label="Permission"
          options={{ allow: "Allow", deny: "Deny" }}
          value={permission}
          onChange={setPermission}
        />
        <SelectField<ResourceType>
          label="Resource type"
          options={RESOURCE_TYPES}
          value={type}
          onChange={(value) => edit({ type: value })}
        />
        {type !== "cluster" && (
          <TextField
            label="Resource name"
            hint="A name, a prefix as in orders-*, or *"
            error={nameError(type, name)}
            value={draft.name}
            onChange={(value) => edit({ name: value })}
          />
        )}
      </div>
      <fieldset className="acl-operations">
        <legend>Operations</legend>
        {choices.map((choice) => (
          <Checkbox
            key={choice}
            label={choice}
            value={operations.includes(choice)}
            onChange={(isOn) =>
              edit({
                operations: isOn
                  ? [...operations, choice]
                  : operations.filter((each) => each !== choice),
              })
            }
          />
        ))}
        <small className="muted">{HINTS[type]}</small>
      </fieldset>
      <TextField
        label="Client address"
        placeholder="Any"
        hint="An IP address, or a block such as 10.0.0.0/8"
        error={hostError(host)}
        value={typedHost}
        onChange={setHost}
      />
    </ActionDialog>
  );
}

export function DeleteAclDialog({ acl, onClose }: { acl: Acl; onClose: () => void }): JSX.Element {
  const request = { filters: [acl] };
  return (
    <ActionDialog
      title="Delete ACL"
      submitLabel="Delete ACL"
      isDestructive
      isWide
      onClose={onClose}
      command={weir(
        ["acl", "delete", acl.principal, wordOf(acl.operation), resourceWord(acl)],
        ["--permission", wordOf(acl.permission), `--host=${acl.host}`],
      )}
      preview={async (dryRun) => {
        const { removed } = await dryRun("Acls/DeleteAcls", request);
        return (
          <>
            <AclTable label="ACLs to delete" acls={removed} empty="This ACL no longer exists." />
            <Notice tone="warning">
              {acl.permission === "PERMISSION_ALLOW"
                ? "Clients that rely on this ACL lose their access at once."
                : "Clients that this ACL keeps out may get access at once."}
            </Notice>
          </>
        );
      }}
      submit={async (send) => {
        const { removed_count } = await send("Acls/DeleteAcls", request);
        return `Deleted ${plural(removed_count, "ACL")}`;
      }}
    />
  );
}
