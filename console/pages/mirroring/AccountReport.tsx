// SPDX-License-Identifier: Apache-2.0
// What a mirror's filters match and is not copied.
import type { MirrorAccount, MirrorAccount_Item } from "weir-api";

import { duration } from "../../text/format";
import type { Column } from "../../ui/Table";
import { PreviewTable, sentence } from "./mirrorParts";

const COLUMNS: Column<MirrorAccount_Item>[] = [
  { title: "Not copied", cell: ({ kind, name }) => (name ? `${kind} ${name}` : `${kind}s`) },
  { title: "Status", cell: ({ is_missing }) => (is_missing ? "Missing" : "Left out") },
  { title: "Reason", cell: ({ reason }) => <div className="described">{sentence(reason)}</div> },
];

export function AccountReport({ account }: { account?: MirrorAccount }): JSX.Element {
  const ageMs = Number(account?.age_ms ?? 0);
  return (
    <>
      {ageMs > 0 && <p>What is copied besides records is as of {duration(ageMs)} ago.</p>}
      {ageMs < 0 && <p>It is not known when topics, groups, ACLs and schemas were last copied.</p>}
      <PreviewTable
        label="Not copied"
        columns={COLUMNS}
        rows={account?.items ?? []}
        rowKey={({ kind, name, reason }) => `${kind} ${name} ${reason}`}
      />
    </>
  );
}
