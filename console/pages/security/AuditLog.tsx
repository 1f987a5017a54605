// SPDX-License-Identifier: Apache-2.0
import { useState } from "react";
import type { SearchRecordsResponse } from "weir-api";

import { refresh, useQuery, useSteady } from "../../api/query";
import { useSession } from "../../api/session";
import { NONE, bytes, plural, timestamp } from "../../text/format";
import { operands, weir } from "../../text/shell";
import { Dialog } from "../../ui/actions";
import { Command } from "../../ui/Command";
import { Button, Search } from "../../ui/controls";
import { Badge, Card, Details } from "../../ui/layout";
import type { Tone } from "../../ui/layout";
import { href, useParameter } from "../../ui/location";
import { Empty, Loaded, Notice } from "../../ui/states";
import { PAGE_SIZE, Pager, Table } from "../../ui/Table";
import type { Column } from "../../ui/Table";
import { cancelsPromotion, conditionsOf, newestFirst, subjectsOf } from "./auditEvents";
import type { AuditEvent } from "./auditEvents";
import { FilterSelect } from "./FilterSelect";

const EVENTS = { login: "Logins", authorization: "Authorization", change: "Changes" };
const OUTCOMES = {
  allowed: "Allowed",
  denied: "Denied",
  failed: "Failed",
  would_deny: "Would deny",
};
const TONES = new Map<string, Tone>([
  ["allowed", "good"],
  ["denied", "bad"],
  ["failed", "bad"],
  ["would_deny", "warning"],
]);
const LINE_BYTES_MAX = 16_384;

function actionOf(event: AuditEvent): string {
  const { fields } = event;
  if (cancelsPromotion(event)) {
    return fields.get("outcome") === "allowed" ? "Promotion cancelled" : "Cancel promotion";
  }
  const action = fields.get("action") ?? fields.get("event") ?? "Not an audit event";
  return fields.get("event") === "login" ? `Login (${action})` : action.replace(/^\/.*\//, "");
}

function Outcome({ fields }: AuditEvent): JSX.Element {
  const outcome = fields.get("outcome") ?? NONE;
  const repeats = fields.get("count") ?? "1";
  return (
    <span className="row">
      <Badge tone={TONES.get(outcome)}>{outcome.replace("_", " ")}</Badge>
      {repeats !== "1" && <small className="muted nowrap">× {repeats}</small>}
    </span>
  );
}

function summaryOf({ fields }: AuditEvent): string {
  const claimed = fields.get("event") === "login" && fields.get("resource");
  const request = subjectsOf(fields.get("request") ?? "");
  const parts = [claimed, fields.get("reason"), request].filter(Boolean);
  return (
    parts.join(": ") || `from ${fields.get("address") ?? NONE} at ${fields.get("listener") ?? NONE}`
  );
}

function EventDialog({ event, onClose }: { event: AuditEvent; onClose: () => void }): JSX.Element {
  const { request, reason, ...facts } = Object.fromEntries(event.fields);
  const { principal, operation, resource_type, resource, address } = facts;
  const { offset, partition, value_size } = event.record;
  const question = {
    principal,
    operation,
    resource_type,
    resource,
    host: address,
    groups: facts.groups?.replace(/["[\]]/g, ""),
  };
  return (
    <Dialog title="Audit event" isWide onClose={onClose}>
      <div className="stack audit-event">
        <Details items={{ ...facts, record: `partition ${partition}, offset ${offset}` }} />
        {reason && <Notice tone="neutral">{reason}</Notice>}
        {request && <pre>{request}</pre>}
        {value_size > LINE_BYTES_MAX && (
          <p className="muted">
            This is the start of {bytes(value_size)}. The audit topic has all of it.
          </p>
        )}
        {operation && (
          <a href={href(["security", "explain"], question)}>
            Check this request against the current ACLs
          </a>
        )}
      </div>
    </Dialog>
  );
}

function Events({
  page,
  isFiltered,
}: {
  page: SearchRecordsResponse;
  isFiltered: boolean;
}): JSX.Element {
  const [opened, setOpened] = useState<AuditEvent>();
  const columns: Column<AuditEvent>[] = [
    {
      title: "Time",
      cell: (event) => <span className="nowrap muted">{timestamp(event.timeMs)}</span>,
    },
    { title: "User", cell: ({ fields }) => <bdi>{fields.get("principal") ?? NONE}</bdi> },
    { title: "Action", cell: (event) => <span className="nowrap">{actionOf(event)}</span> },
    { title: "Outcome", cell: Outcome },
    {
      title: "Summary",
      cell: (event) => <span className="audit-summary">{summaryOf(event)}</span>,
    },
    {
      title: "Actions",
      isNumeric: true,
      cell: (event) => (
        <Button kind="quiet" onClick={() => setOpened(event)}>
          Details
        </Button>
      ),
    },
  ];
  const empty = (
    <Empty icon="search" title={isFiltered ? "No event matches" : "No events yet"}>
      {page.budget_exhausted &&
        "Only a part of the log was searched. Choose Next to search older events."}
    </Empty>
  );
  const missing = page.unavailable.length;
  return (
    <>
      {missing > 0 && (
        <div className="card-body">
          <Notice tone="warning">
            Events are missing: {plural(missing, "partition")} of the audit topic cannot be read.
          </Notice>
        </div>
      )}
      <Table
        label="Audit log"
        columns={columns}
        rows={newestFirst(page.records)}
        rowKey={({ record }) => `${record.partition}/${record.offset}`}
        empty={empty}
      />
      <Pager next={page.next_page_token} />
      {opened && <EventDialog event={opened} onClose={() => setOpened(undefined)} />}
    </>
  );
}

function AuditTopic({ topic }: { topic: string }): JSX.Element {
  const conditions = conditionsOf({
    user: useParameter("user"),
    event: useParameter("event"),
    outcome: useParameter("outcome"),
    text: useParameter("q"),
  });
  const page_token = useParameter("page");
  const isFiltered = conditions.length > 0;
  const request = {
    name: `topics/${topic}`,
    conditions,
    page_token,
    page_size: PAGE_SIZE,
    max_field_bytes: LINE_BYTES_MAX,
  };
  // A search may scan much of the topic, so only the newest events refresh by themselves.
  const isLive = !isFiltered && !page_token;
  const query = useSteady(useQuery("Records/SearchRecords", request, isLive ? undefined : 0));
  return (
    <Card
      flush
      filters={
        <>
          <Search label="Search the audit log" />
          <Search label="Filter by user" name="user" />
          <FilterSelect label="All events" name="event" options={EVENTS} />
          <FilterSelect label="All outcomes" name="outcome" options={OUTCOMES} />
        </>
      }
      actions={!isLive && <Button onClick={refresh}>Refresh</Button>}
    >
      {query.error?.code === "not_found" ? (
        <Empty
          title="The audit topic does not exist"
          action={<Command line={weir("topic", "create", operands(topic))} />}
        >
          This node writes its audit log to {topic}, which Weir does not create by itself.
        </Empty>
      ) : (
        <Loaded query={query}>{(page) => <Events page={page} isFiltered={isFiltered} />}</Loaded>
      )}
    </Card>
  );
}

export function AuditLog(): JSX.Element {
  const topic = useSession().audit_topic;
  if (topic) return <AuditTopic topic={topic} />;
  return (
    <Card>
      <Empty
        title="The audit log is not written to a topic"
        action={<Command line={weir("topic", "create", "weir-audit")} />}
      >
        To see logins, denials and changes here, create a topic and restart every controller and
        node with <code>--audit_topic=weir-audit</code>.
      </Empty>
    </Card>
  );
}
