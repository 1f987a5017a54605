// SPDX-License-Identifier: Apache-2.0
// A group's members, and the partitions that are assigned to each.
import type { Group, Group_Member } from "weir-api";

import { useQuery } from "../../api/query";
import { NONE } from "../../text/format";
import { Card } from "../../ui/layout";
import { href } from "../../ui/location";
import { Empty, Loaded } from "../../ui/states";
import { PAGE_SIZE, SkipPager, Table, useSkip } from "../../ui/Table";
import type { Column } from "../../ui/Table";
import { formatPartitions } from "./partitionLists";

function Assignment({ group, member }: { group: Group; member: string }): JSX.Element {
  const byTopic = new Map<string, number[]>();
  for (const { topic, partition, member_id } of group.positions) {
    if (member_id !== member) continue;
    if (!byTopic.has(topic)) byTopic.set(topic, []);
    byTopic.get(topic)?.push(partition);
  }
  return (
    <>
      {[...byTopic].map(([topic, partitions]) => (
        <div key={topic}>
          <a href={href(["topics", topic])}>{topic}</a> {formatPartitions(partitions)}
        </div>
      ))}
      {byTopic.size === 0 && NONE}
    </>
  );
}

function memberColumns(group: Group): Column<Group_Member>[] {
  return [
    { title: "Client ID", cell: (member) => <bdi>{member.client_id || NONE}</bdi> },
    { title: "Host", cell: (member) => member.host },
    { title: "Assignment", cell: (member) => <Assignment group={group} member={member.id} /> },
    { title: "Instance ID", cell: (member) => <bdi>{member.instance_id || NONE}</bdi> },
    { title: "Member ID", cell: (member) => <bdi className="mono muted">{member.id}</bdi> },
  ];
}

export function Members({ id }: { id: string }): JSX.Element {
  const query = useQuery("Groups/GetGroup", { name: `groups/${id}` });
  const skip = useSkip();
  const empty = (
    <Empty icon="groups" title="No members">
      No consumer is running. The next one to join starts at the committed offsets.
    </Empty>
  );
  return (
    <Card flush>
      <Loaded query={query}>
        {(group) => (
          <>
            <Table
              label="Members"
              columns={memberColumns(group)}
              rows={group.members.slice(skip, skip + PAGE_SIZE)}
              rowKey={(member) => member.id}
              empty={group.members.length === 0 && empty}
            />
            <SkipPager total={group.members.length} noun="member" />
          </>
        )}
      </Loaded>
    </Card>
  );
}
