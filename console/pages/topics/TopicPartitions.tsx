// SPDX-License-Identifier: Apache-2.0
import "./topics.css";

import type { Partition, PartitionOffsets, Topic, TopicStatistics } from "weir-api";

import { useQuery, useSteady } from "../../api/query";
import { count, idOf } from "../../text/format";
import { Card } from "../../ui/layout";
import { href, useParameter } from "../../ui/location";
import { Loaded } from "../../ui/states";
import { PAGE_SIZE, Pager, Table } from "../../ui/Table";
import type { Column } from "../../ui/Table";
import { REPLICA_COLUMNS } from "../nodes/replicas";
import { ReassignButton } from "./ReassignButton";
import { atMost, recordsIn } from "./recordCounts";
import { Rate, Size } from "./topicFigures";

interface PartitionsProps {
  topic: Topic;
  figures?: TopicStatistics;
}

// The offsets load separately, so a leader that does not respond delays only them.
function PartitionTable(props: PartitionsProps & { partitions: Partition[] }): JSX.Element {
  const { topic, figures, partitions } = props;
  const listed = useQuery("Records/ListOffsets", {
    name: topic.name,
    partitions: partitions.map(({ partition }) => partition),
  });
  const offsets = new Map(listed.data?.partitions.map((each) => [each.partition, each]));
  const offsetColumn = (title: string, field: keyof PartitionOffsets): Column<Partition> => ({
    title,
    isNumeric: true,
    cell: ({ partition }) => count(offsets.get(partition)?.[field] ?? -1),
  });
  const columns: Column<Partition>[] = [
    {
      title: "Partition",
      cell: ({ partition }) => (
        <a href={href(["topics", idOf(topic.name)], { partition: String(partition) })}>
          {partition}
        </a>
      ),
    },
    ...REPLICA_COLUMNS,
    offsetColumn("Start offset", "log_start_offset"),
    offsetColumn("Last stable", "last_stable_offset"),
    offsetColumn("End offset", "high_watermark"),
    {
      title: "Records",
      isNumeric: true,
      cell: ({ partition }) => atMost(recordsIn(offsets.get(partition))),
    },
    {
      title: figures?.tiered ? "On disk" : "Size",
      isNumeric: true,
      cell: ({ partition }) => <Size of={figures?.partitions[partition]} />,
    },
    {
      title: "Produced",
      isNumeric: true,
      cell: ({ partition }) => <Rate of={figures?.partitions[partition]} flow="in" />,
    },
    { title: "Actions", isNumeric: true, cell: (row) => <ReassignButton partition={row} /> },
  ];
  return (
    <div className="partition-table">
      <Table label="Partitions" columns={columns} rows={partitions} rowKey={(row) => row.name} />
    </div>
  );
}

export function TopicPartitions(props: PartitionsProps): JSX.Element {
  const query = useSteady(
    useQuery("Partitions/ListPartitions", {
      parent: props.topic.name,
      page_size: PAGE_SIZE,
      page_token: useParameter("page"),
    }),
  );
  return (
    <Card flush>
      <Loaded query={query}>
        {({ partitions, next_page_token }) => (
          <>
            <PartitionTable {...props} partitions={partitions} />
            <Pager next={next_page_token} />
          </>
        )}
      </Loaded>
    </Card>
  );
}
