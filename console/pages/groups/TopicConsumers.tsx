// SPDX-License-Identifier: Apache-2.0
// The groups that read one topic, with their lag in it.
import { Card } from "../../ui/layout";
import { Empty } from "../../ui/states";
import { GroupTable } from "./GroupTable";
import { NewGroupButton } from "./ResetOffsets";

export function TopicConsumers({ topic }: { topic: string }): JSX.Element {
  const empty = (
    <Empty icon="groups" title="No consumer group reads this topic">
      A group appears here once it has subscribed to the topic, or has committed an offset in it.
    </Empty>
  );
  return (
    <Card title="Consumer groups" actions={<NewGroupButton topic={topic} />} flush>
      <GroupTable filter={{ topic }} empty={empty} />
    </Card>
  );
}
