// SPDX-License-Identifier: Apache-2.0
// "Why was this denied?" The URL's parameters are the hints of a PERMISSION_DENIED error.
import { useState } from "react";
import type { FormEvent } from "react";

import { useQuery } from "../../api/query";
import { useSession } from "../../api/session";
import { weir } from "../../text/shell";
import { ActionButton } from "../../ui/actions";
import { Command } from "../../ui/Command";
import { Button, SelectField, TextField } from "../../ui/controls";
import { Card } from "../../ui/layout";
import { setParameters, useLocation } from "../../ui/location";
import { Empty, Loaded, Notice } from "../../ui/states";
import { AddAclDialog } from "./aclDialogs";
import { AclTable } from "./AclTable";
import {
  OPERATIONS,
  RESOURCE_TYPES,
  literalPattern,
  operationOf,
  parseResourceType,
  patternText,
  principalOf,
  resourceWord,
  wordOf,
} from "./aclWords";
import type { ResourceType } from "./aclWords";

type Question = Record<"principal" | "operation" | "resource" | "groups" | "host", string> & {
  resource_type: ResourceType;
};

// An operation that the resource type does not have gives way to one that it has.
function withValidOperation(question: Question): Question {
  const operations = OPERATIONS[question.resource_type];
  return operations.includes(question.operation)
    ? question
    : { ...question, operation: operations[0] };
}

function useQuestion(): Question {
  const { parameters } = useLocation();
  const self = useSession().principal;
  const get = (name: string): string => parameters.get(name) ?? "";
  return withValidOperation({
    principal: principalOf(get("principal")) || self,
    operation: wordOf(get("operation")),
    resource_type: parseResourceType(get("resource_type")) ?? "topic",
    resource: get("resource"),
    groups: get("groups"),
    host: get("host").trim(),
  });
}

function QuestionForm({ asked }: { asked: Question }): JSX.Element {
  const [draft, setDraft] = useState(asked);
  const edit = (change: Partial<Question>): void =>
    setDraft(withValidOperation({ ...draft, ...change }));
  const submit = (event: FormEvent): void => {
    event.preventDefault();
    setParameters(draft, "push");
  };
  return (
    <form className="stack" onSubmit={submit}>
      <div className="fields">
        <TextField
          label="User"
          value={draft.principal}
          onChange={(principal) => edit({ principal })}
        />
        <SelectField<string>
          label="Operation"
          options={Object.fromEntries(OPERATIONS[draft.resource_type].map((each) => [each, each]))}
          value={draft.operation}
          onChange={(operation) => edit({ operation })}
        />
        <SelectField<ResourceType>
          label="Resource type"
          options={RESOURCE_TYPES}
          value={draft.resource_type}
          onChange={(resource_type) => edit({ resource_type })}
        />
        {draft.resource_type !== "cluster" && (
          <TextField
            label="Resource name"
            required
            value={draft.resource}
            onChange={(resource) => edit({ resource })}
          />
        )}
        <TextField
          label="Groups"
          placeholder="Optional"
          hint="Separated by commas"
          value={draft.groups}
          onChange={(groups) => edit({ groups })}
        />
        <TextField
          label="Client address"
          placeholder="Optional"
          hint="For ACLs with a host"
          value={draft.host}
          onChange={(host) => edit({ host })}
        />
      </div>
      <div className="row">
        <Button type="submit" kind="primary">
          Explain
        </Button>
      </div>
    </form>
  );
}

function Decision({ asked }: { asked: Question }): JSX.Element {
  const session = useSession();
  const { principal, operation, host, resource_type: type } = asked;
  const groups = asked.groups
    .split(",")
    .map((each) => each.trim().replace(/^Group:/, ""))
    .filter(Boolean)
    .map((each) => `Group:${each}`);
  // Everybody may ask about themselves, and the node then adds their groups and address.
  const isSelf = principal === session.principal && groups.length === 0;
  const pattern = literalPattern(type, asked.resource);
  const query = useQuery("Acls/ExplainAccess", {
    principal: isSelf ? "" : principal,
    groups,
    host,
    operation: operationOf(operation),
    resource_type: pattern.resource_type,
    resource_name: pattern.resource_name,
  });
  const command = weir(
    ["acl", "explain", principal, operation, resourceWord(pattern)],
    (isSelf ? session.groups : groups).map((group) => `--group=${group}`),
    host !== "" && `--host=${host}`,
  );
  const draft = { principal, type, name: patternText(pattern), operations: [operation] };
  return (
    <Loaded query={query}>
      {({ allowed, reason, rule, enforced }) => (
        <div className="stack">
          <Notice tone={allowed ? "good" : "bad"}>
            <strong>{reason.charAt(0).toUpperCase() + reason.slice(1)}.</strong>
            {!allowed && !enforced && " The request succeeds anyway, as ACLs are only logged."}
          </Notice>
          {rule && (
            <div className="preview">
              <AclTable label="Deciding ACL" acls={[rule]} />
            </div>
          )}
          {!allowed && !rule && (
            <>
              <div className="field">
                <span>An administrator can allow it with</span>
                <Command line={weir("acl", "allow", principal, operation, resourceWord(pattern))} />
              </div>
              {!isSelf && (
                <div className="row">
                  <ActionButton label="Add this ACL" icon="plus">
                    {(close) => <AddAclDialog draft={draft} onClose={close} />}
                  </ActionButton>
                </div>
              )}
            </>
          )}
          <div className="field">
            <span>Equivalent command</span>
            <Command line={command} />
          </div>
        </div>
      )}
    </Loaded>
  );
}

export function Explain(): JSX.Element {
  const asked = useQuestion();
  return (
    <div className="grid explain">
      <Card title="Request">
        <QuestionForm key={JSON.stringify(asked)} asked={asked} />
      </Card>
      <Card title="Decision">
        {asked.resource || asked.resource_type === "cluster" ? (
          <Decision asked={asked} />
        ) : (
          <Empty icon="security" title="Why was this denied?">
            Describe a request to see whether it is allowed, and which ACL decides.
          </Empty>
        )}
      </Card>
    </div>
  );
}
