// SPDX-License-Identifier: Apache-2.0
import type { Role } from "weir-api";

import { call } from "../../api/client";
import { count, idOf } from "../../text/format";
import { ActionButton } from "../../ui/actions";
import { Search } from "../../ui/controls";
import { Card } from "../../ui/layout";
import { href, useParameter } from "../../ui/location";
import { Empty, Loaded } from "../../ui/states";
import { Pager, Table } from "../../ui/Table";
import type { Column } from "../../ui/Table";
import { CreateRoleDialog, DeleteRoleDialog, EditMembersDialog } from "./roleDialogs";
import { useSearchedList } from "./useSearchedList";

const MEMBERS_SHOWN = 8;

function membersText({ members }: Role): string {
  const more = members.length - MEMBERS_SHOWN;
  const shown = members.slice(0, MEMBERS_SHOWN).join(", ") || "None";
  return more > 0 ? `${shown} and ${count(more)} more` : shown;
}

function RoleActions({ role }: { role: Role }): JSX.Element {
  return (
    <span className="row">
      <a
        className="button quiet"
        href={href(["security", "acls"], { principal: `Role:${idOf(role.name)}` })}
      >
        Show ACLs
      </a>
      <ActionButton label="Edit members" kind="quiet">
        {(close) => <EditMembersDialog role={role} onClose={close} />}
      </ActionButton>
      <ActionButton label="Delete" kind="quiet">
        {(close) => <DeleteRoleDialog role={role} onClose={close} />}
      </ActionButton>
    </span>
  );
}

const COLUMNS: Column<Role>[] = [
  {
    title: "Name",
    cell: (role) => (
      <strong>
        <bdi>{idOf(role.name)}</bdi>
      </strong>
    ),
  },
  { title: "Members", cell: membersText },
  { title: "Actions", isNumeric: true, cell: (role) => <RoleActions role={role} /> },
];

export function Roles(): JSX.Element {
  const query = useSearchedList<Role>(
    "roles",
    async (page, signal) => {
      const { roles, next_page_token } = await call("Roles/ListRoles", page, signal);
      return { items: roles, next: next_page_token };
    },
    (role) => [idOf(role.name), ...role.members].join("\n"),
  );
  const empty = (
    <Empty icon="groups" title={useParameter("q") ? "No role matches" : "No roles yet"}>
      A role is a set of users and groups that share ACLs.
    </Empty>
  );
  return (
    <Card
      flush
      filters={<Search label="Search roles and members" />}
      actions={
        <ActionButton label="Create role" kind="primary" icon="plus">
          {(close) => <CreateRoleDialog onClose={close} />}
        </ActionButton>
      }
    >
      <Loaded query={query}>
        {({ items, next }) => (
          <>
            <Table
              label="Roles"
              columns={COLUMNS}
              rows={items}
              rowKey={(role) => role.name}
              empty={empty}
            />
            <Pager next={next} />
          </>
        )}
      </Loaded>
    </Card>
  );
}
