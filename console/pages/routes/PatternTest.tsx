// SPDX-License-Identifier: Apache-2.0
// Which of a topic's most recent records match a pattern, or the rules of a route.
import { useEffect, useState } from "react";
import type { FormEvent } from "react";
import type { TestRouteResponse, TestRouteResponse_Result } from "weir-api";

import type { RequestOf } from "../../api/client";
import { refresh, useQuery } from "../../api/query";
import { count, plural } from "../../text/format";
import { weir } from "../../text/shell";
import { Command } from "../../ui/Command";
import { Button, TextField } from "../../ui/controls";
import { Badge, Card } from "../../ui/layout";
import { href, setParameters, useParameter } from "../../ui/location";
import { Empty, Loaded, Notice } from "../../ui/states";
import { Table } from "../../ui/Table";
import type { Column } from "../../ui/Table";
import { InlinePart } from "../records/Decoded";
import { recordId } from "../records/positions";
import { PatternField, TopicList } from "./routeParts";

type Result = TestRouteResponse_Result;

const RECORD_COUNT = 50;

function Verdict({ result }: { result: Result }): JSX.Element {
  if (result.too_large) return <Badge tone="warning">Too large to test</Badge>;
  if (result.hold_reason) {
    return (
      <div className="described">
        <Badge tone="bad">Held</Badge>
        <small className="muted">{result.hold_reason}</small>
      </div>
    );
  }
  if (result.invalid) return <Badge tone="warning">Not JSON</Badge>;
  return result.matched_rules.length ? <Badge tone="good">Match</Badge> : <Badge>No match</Badge>;
}

function columnsOf(topic: string, response: TestRouteResponse): Column<Result>[] {
  const targets: Column<Result> = {
    title: "Targets",
    cell: ({ matched_rules, invalid }) => (
      <TopicList
        topics={[
          ...matched_rules.map((rule) => response.targets[rule]),
          invalid ? response.invalid_target : "",
        ]}
      />
    ),
  };
  return [
    { title: "Result", cell: (result) => <Verdict result={result} /> },
    ...(response.targets.some(Boolean) ? [targets] : []),
    { title: "Partition", isNumeric: true, cell: ({ record }) => record?.partition },
    {
      title: "Offset",
      isNumeric: true,
      cell: ({ record }) =>
        record && (
          <a href={href(["topics", topic], { record: recordId(record) })}>{count(record.offset)}</a>
        ),
    },
    { title: "Key", cell: ({ record }) => record && <InlinePart record={record} part="key" /> },
    { title: "Value", cell: ({ record }) => record && <InlinePart record={record} part="value" /> },
  ];
}

function summaryOf({ results }: TestRouteResponse): string {
  const matches = results.filter((result) => result.matched_rules.length > 0).length;
  return `${count(matches)} of ${plural(results.length, "recent record")} matched`;
}

interface TestResultsProps {
  topic: string;
  // The route or the rules to test.
  request: RequestOf<"Routes/TestRoute">;
}

export function TestResults({ topic, request }: TestResultsProps): JSX.Element {
  const query = useQuery("Routes/TestRoute", { ...request, topic, max_records: RECORD_COUNT }, 0);
  if (query.error?.code === "invalid_argument") {
    return <Notice tone="bad">{query.error.message}</Notice>;
  }
  const unavailable = query.data?.unavailable[0];
  return (
    <>
      {unavailable && (
        <Notice tone="warning">
          Partition {unavailable.partition} cannot be read at the moment: {unavailable.message}.
        </Notice>
      )}
      <Card
        flush
        title={query.data && summaryOf(query.data)}
        actions={query.data && <Button onClick={refresh}>Refresh</Button>}
      >
        <Loaded query={query}>
          {(response) => (
            <div className="route-results">
              <Table
                label="Results"
                columns={columnsOf(topic, response)}
                rows={response.results}
                rowKey={({ record }) => (record ? recordId(record) : "")}
                empty={<Empty title="The topic has no records to test" />}
              />
            </div>
          )}
        </Loaded>
      </Card>
    </>
  );
}

export function PatternTest(): JSX.Element {
  const topic = useParameter("topic");
  const pattern = useParameter("pattern");
  const [typed, setTyped] = useState({ topic, pattern });
  useEffect(() => setTyped({ topic, pattern }), [topic, pattern]);
  const submit = (event: FormEvent): void => {
    event.preventDefault();
    if (typed.topic.trim() === topic && typed.pattern === pattern) refresh();
    else setParameters({ ...typed, topic: typed.topic.trim() }, "push");
  };
  return (
    <>
      <Card>
        <form className="stack" onSubmit={submit}>
          <TextField
            label="Topic"
            value={typed.topic}
            onChange={(value) => setTyped({ ...typed, topic: value })}
          />
          <PatternField
            label="Pattern"
            hint="EventBridge's syntax, over the fields value, key and headers."
            value={typed.pattern}
            onChange={(value) => setTyped({ ...typed, pattern: value })}
          />
          <div className="row">
            <Button type="submit" disabled={!typed.topic.trim() || !typed.pattern.trim()}>
              Test
            </Button>
          </div>
        </form>
      </Card>
      {topic && pattern && (
        <>
          <TestResults topic={topic} request={{ rules: [{ pattern }] }} />
          <Command line={weir("route", "test", `--source=${topic}`, "--pattern", pattern)} />
        </>
      )}
    </>
  );
}
