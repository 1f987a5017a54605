// SPDX-License-Identifier: Apache-2.0
import type { ReactNode } from "react";
import type { Acl } from "weir-api";

import { Badge } from "../../ui/layout";
import { Table } from "../../ui/Table";
import type { Column } from "../../ui/Table";
import { resourceWord, wordOf } from "./aclWords";

const COLUMNS: Column<Acl>[] = [
  { title: "Principal", cell: (acl) => <bdi>{acl.principal}</bdi> },
  {
    title: "Permission",
    cell: ({ permission }) => (
      <Badge tone={permission === "PERMISSION_ALLOW" ? "good" : "bad"}>{wordOf(permission)}</Badge>
    ),
  },
  { title: "Operation", cell: (acl) => wordOf(acl.operation) },
  { title: "Resource", cell: (acl) => <code>{resourceWord(acl)}</code> },
  { title: "Host", cell: ({ host }) => (host === "*" ? <span className="muted">any</span> : host) },
];

interface AclTableProps {
  label: string;
  acls: Acl[];
  actions?: (acl: Acl) => ReactNode;
  empty?: ReactNode;
}

export function AclTable({ label, acls, actions, empty }: AclTableProps): JSX.Element {
  const columns = actions
    ? [...COLUMNS, { title: "Actions", isNumeric: true, cell: actions }]
    : COLUMNS;
  return (
    <Table
      label={label}
      columns={columns}
      rows={acls}
      rowKey={(acl) => JSON.stringify(acl)}
      empty={empty}
    />
  );
}
