// SPDX-License-Identifier: Apache-2.0
// One topic of a mirror, with its partitions.
import type { GetMirrorResponse, MirrorPartition, MirrorProblem, MirrorTopic } from "weir-api";

import { useQuery } from "../../api/query";
import { NONE, count, duration } from "../../text/format";
import { Caveats } from "../../ui/Figure";
import { Card, Page, Stat, Stats } from "../../ui/layout";
import { href } from "../../ui/location";
import { Empty, Loaded, Notice } from "../../ui/states";
import { PAGE_SIZE, SkipPager, Table, useSkip } from "../../ui/Table";
import type { Column } from "../../ui/Table";
import { TopicActions } from "./MirrorActions";
import { Problems, TopicState, isWritable, lagOf, sentence } from "./mirrorParts";

function figure(
  title: string,
  of: (row: MirrorPartition) => string | number,
): Column<MirrorPartition> {
  return { title, isNumeric: true, cell: (row) => count(of(row)) };
}

const COPY_COLUMNS: Column<MirrorPartition>[] = [
  { title: "Partition", cell: ({ partition }) => partition },
  { title: "Lag", isNumeric: true, cell: lagOf },
  { title: "Lag in time", isNumeric: true, cell: ({ lag_ms }) => duration(lag_ms) },
  figure("High watermark", (row) => row.high_watermark),
  figure("At the source", (row) => row.source_high_watermark),
  figure("Open transactions", (row) => row.open_transactions),
  figure("Skipped", (row) => row.skipped_offsets),
  {
    title: "Problem",
    cell: ({ problem }) =>
      problem ? <div className="described">{sentence(problem.message)}</div> : NONE,
  },
];

const PROMOTED_COLUMNS: Column<MirrorPartition>[] = [
  { title: "Partition", cell: ({ partition }) => partition },
  figure("Copied up to", (row) => row.copied_end_offset),
  { title: "Left at the source", isNumeric: true, cell: lagOf },
  figure("Aborted transactions", (row) => row.open_transactions),
  figure("Skipped", (row) => row.skipped_offsets),
];

// The mirror lists only its first problems, so those of the partitions come from themselves.
function problemsOf({ mirror, partitions }: GetMirrorResponse, topic: string): MirrorProblem[] {
  const all = [...partitions.flatMap(({ problem }) => problem ?? []), ...(mirror?.problems ?? [])];
  const byCause = new Map<string, MirrorProblem>();
  for (const problem of all) {
    if (problem.topic === topic && !byCause.has(problem.cause)) byCause.set(problem.cause, problem);
  }
  return [...byCause.values()];
}

function Figures({ topic }: { topic: MirrorTopic }): JSX.Element {
  const isCopied = !isWritable(topic);
  return (
    <Stats>
      <Stat label="Partitions" value={count(topic.partition_count)} />
      <Stat label={isCopied ? "Lag" : "Left at the source"} value={lagOf(topic)} detail="Offsets" />
      {isCopied && <Stat label="Lag in time" value={duration(topic.lag_ms)} />}
      <Stat
        label={isCopied ? "Open transactions" : "Aborted transactions"}
        value={count(topic.open_transactions)}
      />
      <Stat
        label="Skipped"
        value={count(topic.skipped_offsets)}
        tone={topic.skipped_offsets === "0" ? "neutral" : "warning"}
        detail="Offsets that expired first"
      />
    </Stats>
  );
}

function Contents({ response }: { response: GetMirrorResponse }): JSX.Element {
  const skip = useSkip();
  const { topics, partitions } = response;
  const [topic] = topics;
  return (
    <div className="stack">
      <Problems problems={problemsOf(response, topic.topic)} />
      {topic.waiting_for && (
        <Notice tone="neutral">Its promotion waits for {topic.waiting_for}.</Notice>
      )}
      <Caveats of={[topic]} />
      <Figures topic={topic} />
      <Card flush>
        <Table
          label="Partitions"
          columns={isWritable(topic) ? PROMOTED_COLUMNS : COPY_COLUMNS}
          rows={partitions.slice(skip, skip + PAGE_SIZE)}
          rowKey={({ partition }) => partition}
          empty={<Empty title="No partitions to show" />}
        />
        <SkipPager total={partitions.length} noun="partition" />
      </Card>
    </div>
  );
}

export function MirrorTopicPage({ id, name }: { id: string; name: string }): JSX.Element {
  const query = useQuery("Mirrors/GetMirror", { name: `mirrors/${id}`, topic: name });
  const mirror = query.data?.mirror;
  const topic = query.data?.topics[0];
  return (
    <Page
      title={name}
      parent={{ label: `Mirror ${id}`, href: href(["mirrors", id]) }}
      status={mirror && topic && <TopicState mirror={mirror} topic={topic} />}
      description={<a href={href(["topics", name])}>Records and settings</a>}
      actions={mirror && topic && <TopicActions mirror={mirror} topic={topic} />}
    >
      <Loaded query={query}>{(response) => <Contents response={response} />}</Loaded>
    </Page>
  );
}
