// SPDX-License-Identifier: Apache-2.0
import type { User } from "weir-api";

import { call } from "../../api/client";
import { idOf } from "../../text/format";
import { ActionButton } from "../../ui/actions";
import { Search } from "../../ui/controls";
import { Badge, Card } from "../../ui/layout";
import { href, useParameter } from "../../ui/location";
import { Empty, Loaded } from "../../ui/states";
import { Pager, Table } from "../../ui/Table";
import type { Column } from "../../ui/Table";
import {
  CreateUserDialog,
  DeleteUserDialog,
  RetirePasswordDialog,
  SetPasswordDialog,
} from "./userDialogs";
import { useSearchedList } from "./useSearchedList";

function UserActions({ user }: { user: User }): JSX.Element {
  return (
    <span className="row">
      {user.has_previous_password && (
        <ActionButton label="Retire old password">
          {(close) => <RetirePasswordDialog user={user} onClose={close} />}
        </ActionButton>
      )}
      <a
        className="button quiet"
        href={href(["security", "acls"], { principal: `User:${idOf(user.name)}` })}
      >
        Show ACLs
      </a>
      <ActionButton label="Set password" kind="quiet">
        {(close) => <SetPasswordDialog user={user} onClose={close} />}
      </ActionButton>
      <ActionButton label="Delete" kind="quiet">
        {(close) => <DeleteUserDialog user={user} onClose={close} />}
      </ActionButton>
    </span>
  );
}

const COLUMNS: Column<User>[] = [
  {
    title: "Name",
    cell: (user) => (
      <strong>
        <bdi>{idOf(user.name)}</bdi>
      </strong>
    ),
  },
  {
    title: "Mechanisms",
    cell: ({ credentials }) => (
      <span className="muted">
        {credentials
          .map(({ mechanism }) => mechanism.replace("_MECHANISM", "").replaceAll("_", "-"))
          .join(", ")}
      </span>
    ),
  },
  {
    title: "Password",
    cell: (user) =>
      user.has_previous_password ? <Badge tone="warning">Rotating</Badge> : <Badge>Set</Badge>,
  },
  { title: "Actions", isNumeric: true, cell: (user) => <UserActions user={user} /> },
];

export function Users(): JSX.Element {
  const query = useSearchedList<User>(
    "users",
    async (page, signal) => {
      const { users, next_page_token } = await call("Users/ListUsers", page, signal);
      return { items: users, next: next_page_token };
    },
    (user) => idOf(user.name),
  );
  const empty = (
    <Empty icon="groups" title={useParameter("q") ? "No user matches" : "No users yet"}>
      This list has the users who log in with a password. Those with a certificate, a token or a
      Kerberos ticket need no entry.
    </Empty>
  );
  return (
    <Card
      flush
      filters={<Search label="Search users" />}
      actions={
        <ActionButton label="Create user" kind="primary" icon="plus">
          {(close) => <CreateUserDialog onClose={close} />}
        </ActionButton>
      }
    >
      <Loaded query={query}>
        {({ items, next }) => (
          <>
            <Table
              label="Users"
              columns={COLUMNS}
              rows={items}
              rowKey={(user) => user.name}
              empty={empty}
            />
            <Pager next={next} />
          </>
        )}
      </Loaded>
    </Card>
  );
}
