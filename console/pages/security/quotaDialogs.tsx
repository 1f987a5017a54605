// SPDX-License-Identifier: Apache-2.0
import { useState } from "react";
import type { Quota, QuotaEntity } from "weir-api";

import { weir } from "../../text/shell";
import { ActionDialog } from "../../ui/actions";
import { SelectField, TextField } from "../../ui/controls";
import { Details } from "../../ui/layout";
import { Notice } from "../../ui/states";
import { bareName } from "./aclWords";
import { LIMITS, entityWord, limitText, parseLimit, parseName } from "./quotaWords";
import { useUnusualNames } from "./unusualNames";

interface EntityDraft {
  kind: "client" | "ip";
  user: string;
  clientId: string;
  ip: string;
}

function entityOf({ kind, user, clientId, ip }: EntityDraft): QuotaEntity {
  if (kind === "ip") return { ip: parseName(ip) };
  return { user: parseName(bareName(user, "User")), client_id: parseName(clientId) };
}

function EntityFields(props: {
  draft: EntityDraft;
  onChange: (draft: EntityDraft) => void;
}): JSX.Element {
  const { draft } = props;
  const edit = (change: Partial<EntityDraft>): void => props.onChange({ ...draft, ...change });
  const hint = "* gives each one a budget of its own";
  return (
    <>
      <SelectField<EntityDraft["kind"]>
        label="Applies to"
        options={{ client: "A user, a client id or both", ip: "An IP address" }}
        value={draft.kind}
        onChange={(kind) => edit({ kind })}
      />
      {draft.kind === "ip" ? (
        <TextField
          label="IP address"
          hint={hint}
          value={draft.ip}
          onChange={(ip) => edit({ ip })}
        />
      ) : (
        <div className="fields">
          <TextField
            label="User"
            hint={hint}
            value={draft.user}
            onChange={(user) => edit({ user })}
          />
          <TextField
            label="Client id"
            hint={hint}
            value={draft.clientId}
            onChange={(clientId) => edit({ clientId })}
          />
        </div>
      )}
    </>
  );
}

// Without `quota`, it asks for the entity too.
export function QuotaDialog({
  quota,
  onClose,
}: {
  quota?: Quota;
  onClose: () => void;
}): JSX.Element {
  const [draft, setDraft] = useState<EntityDraft>({
    kind: "client",
    user: "",
    clientId: "",
    ip: "",
  });
  const [before] = useState<Record<string, string>>(
    Object.fromEntries((quota?.values ?? []).map((each) => [each.key, limitText(each)])),
  );
  const [typed, setTyped] = useState(before);
  const entity = quota?.entity ?? entityOf(draft);
  const word = entityWord(entity);
  const isAddress = quota ? entity.ip !== undefined : draft.kind === "ip";
  const limits = LIMITS.filter(({ key }) => (key === "connection_creation_rate") === isAddress).map(
    (limit) => {
      const text = typed[limit.key] ?? "";
      return { ...limit, text, isEmpty: text.trim() === "", value: parseLimit(limit.key, text) };
    },
  );
  const changed = limits.filter(({ key, text }) => text !== before[key]);
  const set = changed.flatMap(({ key, value }) => (value ? [{ key, value }] : []));
  const remove = changed
    .filter(({ key, isEmpty }) => isEmpty && key in before)
    .map(({ key }) => key);
  const { allow_unusual_names, flag, remedy } = useUnusualNames(word);
  const request = { entity, set, remove, create_only: !quota, allow_unusual_names };
  const commands = [
    set.length > 0 &&
      weir(
        "quota",
        "set",
        flag,
        word || "ENTITY",
        set.map((each) => `${each.key}=${limitText(each).replace(" ", "")}`),
      ),
    remove.length > 0 && weir("quota", "delete", word, remove),
  ].filter(Boolean);
  const isValid = limits.every(({ isEmpty, value }) => isEmpty || value);
  return (
    <ActionDialog
      title={quota ? `Quotas of ${word}` : "Set quota"}
      submitLabel="Save"
      onClose={onClose}
      isReady={word !== "" && commands.length > 0 && isValid}
      command={commands.join(" && ") || weir("quota", "set", word || "ENTITY", "KEY=VALUE")}
      remedy={remedy}
      preview={async (dryRun) => {
        await dryRun("Quotas/UpdateQuota", request);
        return null;
      }}
      submit={async (send) => {
        await send("Quotas/UpdateQuota", request);
        return `Saved the quotas of ${word}`;
      }}
    >
      {!quota && <EntityFields draft={draft} onChange={setDraft} />}
      <div className="fields">
        {limits.map(({ key, label, hint, text, isEmpty, value }) => (
          <TextField
            key={key}
            label={label}
            placeholder="Not set"
            hint={hint}
            error={!isEmpty && !value && `Enter an amount above 0. ${hint}.`}
            value={text}
            onChange={(next) => setTyped({ ...typed, [key]: next })}
          />
        ))}
      </div>
      <p className="muted">Each node enforces these limits separately.</p>
    </ActionDialog>
  );
}

export function DeleteQuotaDialog({
  quota,
  onClose,
}: {
  quota: Quota;
  onClose: () => void;
}): JSX.Element {
  const word = entityWord(quota.entity ?? {});
  const request = { entity: quota.entity, remove: quota.values.map(({ key }) => key) };
  return (
    <ActionDialog
      title={`Delete the quotas of ${word}`}
      submitLabel="Delete quotas"
      isDestructive
      onClose={onClose}
      command={weir("quota", "delete", word)}
      preview={async (dryRun) => {
        await dryRun("Quotas/UpdateQuota", request);
        return (
          <>
            <Details
              items={Object.fromEntries(quota.values.map((each) => [each.key, limitText(each)]))}
            />
            <Notice tone="warning">
              These clients fall back to a more general quota, or to no limit.
            </Notice>
          </>
        );
      }}
      submit={async (send) => {
        await send("Quotas/UpdateQuota", request);
        return `Deleted the quotas of ${word}`;
      }}
    />
  );
}
