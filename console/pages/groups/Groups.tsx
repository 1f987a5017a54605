// SPDX-License-Identifier: Apache-2.0
// #/groups and #/groups/ID.
import { Search } from "../../ui/controls";
import { Card, Page } from "../../ui/layout";
import { href, setParameters, useParameter } from "../../ui/location";
import { Empty } from "../../ui/states";
import { GroupPage } from "./GroupPage";
import { GroupTable } from "./GroupTable";
import { NewGroupButton } from "./ResetOffsets";

const STATES = [
  "Stable",
  "Empty",
  "PreparingRebalance",
  "CompletingRebalance",
  "Assigning",
  "Reconciling",
  "NotReady",
];

function StateFilter({ state }: { state: string }): JSX.Element {
  return (
    <select
      aria-label="State"
      value={state}
      onChange={(event) => setParameters({ state: event.target.value, page: "" })}
    >
      <option value="">All states</option>
      {STATES.map((each) => (
        <option key={each}>{each}</option>
      ))}
    </select>
  );
}

function NoGroups({ isFiltered }: { isFiltered: boolean }): JSX.Element {
  if (isFiltered) {
    const clear = <a href={href(["groups"])}>Clear the filters</a>;
    return <Empty icon="search" title="No consumer group matches" action={clear} />;
  }
  return (
    <Empty icon="groups" title="No consumer groups yet">
      A group appears here when a consumer joins it or commits an offset. You can also create one
      now, to choose where its consumers will start.
    </Empty>
  );
}

function GroupList(): JSX.Element {
  const search = useParameter("q").trim();
  const state = useParameter("state");
  const filters = (
    <>
      <Search label="Search groups" />
      <StateFilter state={state} />
    </>
  );
  return (
    <Page title="Consumer groups" actions={<NewGroupButton />}>
      <Card filters={filters} flush>
        <GroupTable
          filter={{ search, state }}
          empty={<NoGroups isFiltered={Boolean(search || state)} />}
        />
      </Card>
    </Page>
  );
}

export function Groups({ path }: { path: string[] }): JSX.Element {
  // People paste an id with slashes into the URL as it is.
  const id = path.join("/");
  return id ? <GroupPage id={id} /> : <GroupList />;
}
