// SPDX-License-Identifier: Apache-2.0
import type { Quota } from "weir-api";

import { call } from "../../api/client";
import { NONE } from "../../text/format";
import { ActionButton } from "../../ui/actions";
import { Search } from "../../ui/controls";
import { Card } from "../../ui/layout";
import { useParameter } from "../../ui/location";
import { Empty, Loaded } from "../../ui/states";
import { Pager, Table } from "../../ui/Table";
import type { Column } from "../../ui/Table";
import { DeleteQuotaDialog, QuotaDialog } from "./quotaDialogs";
import { LIMITS, entityWord, limitText } from "./quotaWords";
import { useSearchedList } from "./useSearchedList";

function wordOf(quota: Quota): string {
  return entityWord(quota.entity ?? {});
}

const COLUMNS: Column<Quota>[] = [
  { title: "Applies to", cell: (quota) => <code>{wordOf(quota)}</code> },
  ...LIMITS.map(({ key, label }) => ({
    title: label,
    isNumeric: true,
    cell: ({ values }: Quota) => {
      const limit = values.find((each) => each.key === key);
      return limit ? limitText(limit) : <span className="muted">{NONE}</span>;
    },
  })),
  {
    title: "Actions",
    isNumeric: true,
    cell: (quota) => (
      <span className="row">
        <ActionButton label="Edit" kind="quiet">
          {(close) => <QuotaDialog quota={quota} onClose={close} />}
        </ActionButton>
        <ActionButton label="Delete" kind="quiet">
          {(close) => <DeleteQuotaDialog quota={quota} onClose={close} />}
        </ActionButton>
      </span>
    ),
  },
];

export function Quotas(): JSX.Element {
  const query = useSearchedList<Quota>(
    "quotas",
    async (page, signal) => {
      const { quotas, next_page_token } = await call("Quotas/ListQuotas", page, signal);
      return { items: quotas, next: next_page_token };
    },
    wordOf,
  );
  const empty = (
    <Empty title={useParameter("q") ? "No quota matches" : "No quotas yet"}>
      A quota limits what a user, a client id or an IP address may use of each node.
    </Empty>
  );
  return (
    <Card
      flush
      filters={<Search label="Search quotas" />}
      actions={
        <ActionButton label="Set quota" kind="primary" icon="plus">
          {(close) => <QuotaDialog onClose={close} />}
        </ActionButton>
      }
    >
      <Loaded query={query}>
        {({ items, next }) => (
          <>
            <Table
              label="Quotas"
              columns={COLUMNS}
              rows={items}
              rowKey={(quota) => JSON.stringify(quota.entity)}
              empty={empty}
            />
            <Pager next={next} />
          </>
        )}
      </Loaded>
    </Card>
  );
}
