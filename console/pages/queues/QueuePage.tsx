// SPDX-License-Identifier: Apache-2.0
// One queue: its figures, partitions, members and settings.
import type { Backlog, Queue, Queue_Member, Queue_Partition, Queue_Setting } from "weir-api";

import { useQuery } from "../../api/query";
import { NONE, count, plural } from "../../text/format";
import { weir } from "../../text/shell";
import { ActionButton } from "../../ui/actions";
import { Command } from "../../ui/Command";
import { Caveats, Figure } from "../../ui/Figure";
import { Badge, Card, Page, Stat, Stats, Tabs } from "../../ui/layout";
import { href, useParameter } from "../../ui/location";
import { Empty, Loaded, Notice } from "../../ui/states";
import { PAGE_SIZE, SkipPager, Table, useSkip } from "../../ui/Table";
import type { Column } from "../../ui/Table";
import { backlogColumns, backlogOf, oldestAge } from "./backlog";
import { PurgeDialog, RedriveDialog } from "./queueDialogs";

const DEAD_LETTER_TOPIC = "errors.deadletterqueue.topic.name";

const PARTITION_COLUMNS: Column<Queue_Partition>[] = [
  { title: "Topic", cell: ({ topic }) => <a href={href(["topics", topic])}>{topic}</a> },
  { title: "Partition", isNumeric: true, cell: (row) => row.partition },
  ...backlogColumns<Queue_Partition>(),
  { title: "Start offset", isNumeric: true, cell: (row) => count(row.start_offset) },
  { title: "End offset", isNumeric: true, cell: (row) => count(row.high_watermark) },
];

const MEMBER_COLUMNS: Column<Queue_Member>[] = [
  { title: "Client ID", cell: (member) => <bdi>{member.client_id || NONE}</bdi> },
  { title: "Host", cell: (member) => member.host },
  { title: "Partitions", isNumeric: true, cell: (member) => count(member.partition_count) },
  { title: "Member ID", cell: (member) => <bdi className="mono muted">{member.id}</bdi> },
];

const SETTING_COLUMNS: Column<Queue_Setting>[] = [
  { title: "Setting", cell: ({ key }) => <span className="mono">{key}</span> },
  { title: "Value", cell: ({ value }) => <bdi className="mono">{value || NONE}</bdi> },
  {
    title: "Source",
    cell: ({ is_default }) =>
      is_default ? <span className="muted">Default</span> : <Badge tone="accent">This queue</Badge>,
  },
];

function Problems({ backlog }: { backlog: Backlog }): JSX.Element {
  return (
    <>
      {backlog.dead_letter_error && (
        <Notice tone="bad">
          Dead letters cannot be written, so the queue keeps{" "}
          {plural(backlog.awaiting_dead_letter, "failed record")}:{" "}
          <bdi>{backlog.dead_letter_error}</bdi>
        </Notice>
      )}
      {backlog.expired_count !== "0" && (
        <Notice tone="warning">
          Retention or a trim has deleted {plural(backlog.expired_count, "record")} before the queue
          had finished them.
        </Notice>
      )}
      <Caveats of={[backlog]} />
      {backlog.bad_header_error && (
        <Notice tone="warning">
          The queue delivered {plural(backlog.bad_header_count, "record")} without a delay because
          of a malformed header: <bdi>{backlog.bad_header_error}</bdi>
        </Notice>
      )}
    </>
  );
}

function DeadLetters({ queue }: { queue: Queue }): JSX.Element {
  const { caveats, waiting_dead_letters } = queue;
  const backlog = backlogOf(queue);
  const topic = queue.settings.find(({ key }) => key === DEAD_LETTER_TOPIC)?.value;
  if (waiting_dead_letters === undefined) {
    return <Stat label="Dead letters" value={NONE} detail="No dead-letter topic" />;
  }
  return (
    <Stat
      label="Dead letters"
      value={<Figure of={{ caveats, waiting_dead_letters }} field="waiting_dead_letters" />}
      detail={
        <>
          Waiting, of {count(backlog.dead_letter_count)} so far
          {topic && (
            <>
              {" "}
              in <a href={href(["topics", topic])}>{topic}</a>
            </>
          )}
        </>
      }
      tone={backlog.dead_letter_error ? "bad" : "neutral"}
    />
  );
}

function QueueStats({ queue }: { queue: Queue }): JSX.Element {
  const backlog = backlogOf(queue);
  return (
    <Stats>
      <Stat
        label="Depth"
        value={<Figure of={backlog} field="depth" />}
        detail={`Unfinished, ${count(backlog.delayed)} delayed`}
      />
      <Stat
        label="In flight"
        value={<Figure of={backlog} field="in_flight" />}
        detail="Locked by a consumer"
      />
      <Stat label="Oldest" value={oldestAge(backlog)} detail="Age of the oldest record" />
      <DeadLetters queue={queue} />
    </Stats>
  );
}

function Partitions({ queue }: { queue: Queue }): JSX.Element {
  const skip = useSkip();
  return (
    <Card flush>
      <Table
        label="Partitions"
        columns={PARTITION_COLUMNS}
        rows={queue.partitions.slice(skip, skip + PAGE_SIZE)}
        rowKey={(row) => `${row.topic}/${row.partition}`}
        empty={queue.partitions.length === 0 && <Empty title="No partitions to show" />}
      />
      <SkipPager total={queue.partitions.length} noun="partition" />
    </Card>
  );
}

function Members({ queue }: { queue: Queue }): JSX.Element {
  const skip = useSkip();
  const empty = (
    <Empty icon="groups" title="No members">
      No share consumer is running. Applications that receive over gRPC or HTTP are not members.
    </Empty>
  );
  return (
    <Card flush>
      <Table
        label="Members"
        columns={MEMBER_COLUMNS}
        rows={queue.members.slice(skip, skip + PAGE_SIZE)}
        rowKey={({ id }) => id}
        empty={queue.members.length === 0 && empty}
      />
      <SkipPager total={queue.members.length} noun="member" />
    </Card>
  );
}

function Settings({ id, queue }: { id: string; queue: Queue }): JSX.Element {
  const denied = (
    <Empty icon="lock" title="You do not have access to this">
      Settings need DESCRIBE_CONFIGS on the group.
    </Empty>
  );
  return (
    <>
      <Card flush>
        <Table
          label="Settings"
          columns={SETTING_COLUMNS}
          rows={queue.settings}
          rowKey={({ key }) => key}
          empty={denied}
        />
      </Card>
      <Card title="Change a setting">
        <Command line={weir("config", "set", `--group=${id}`, "weir.share.retry.delay.ms=1000")} />
      </Card>
    </>
  );
}

const TABS = { partitions: "Partitions", members: "Members", settings: "Settings" };

export function QueuePage({ id }: { id: string }): JSX.Element {
  const wanted = useParameter("tab");
  const tab = Object.keys(TABS).includes(wanted) ? wanted : "partitions";
  const query = useQuery("Queues/GetQueue", { name: `queues/${id}` });
  const tabs = Object.entries(TABS).map(([each, label]) => ({
    id: each,
    label,
    href: href(["queues", id], { tab: each === "partitions" ? "" : each }),
  }));
  const actions = (
    <>
      <ActionButton label="Redrive">
        {(close) => <RedriveDialog queue={id} onClose={close} />}
      </ActionButton>
      <ActionButton label="Purge" kind="danger">
        {(close) => <PurgeDialog queue={id} onClose={close} />}
      </ActionButton>
    </>
  );
  return (
    <Page
      title={id}
      parent={{ label: "Queues", href: href(["queues"]) }}
      actions={query.data && actions}
    >
      <Loaded query={query}>
        {(queue) => (
          <>
            <Problems backlog={backlogOf(queue)} />
            <QueueStats queue={queue} />
            <Tabs current={tab} tabs={tabs} />
            {tab === "partitions" && <Partitions queue={queue} />}
            {tab === "members" && <Members queue={queue} />}
            {tab === "settings" && <Settings id={id} queue={queue} />}
          </>
        )}
      </Loaded>
    </Page>
  );
}
