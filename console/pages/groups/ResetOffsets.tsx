// SPDX-License-Identifier: Apache-2.0
// Sets a group's committed offsets. For an unknown group id that creates the group.
import { useId, useState } from "react";
import type { ReactNode } from "react";

import { ApiError } from "../../api/client";
import type { RequestOf, ResponseOf } from "../../api/client";
import type { Call } from "../../api/consent";
import { useQuery } from "../../api/query";
import { plural } from "../../text/format";
import { operands, weir } from "../../text/shell";
import { timeZoneHint } from "../../text/timeZone";
import { ActionButton, ActionDialog } from "../../ui/actions";
import { SelectField, TextField } from "../../ui/controls";
import { href, navigate } from "../../ui/location";
import { OFFSET_ERROR, anHourAgo, localTime, parseOffset, parseTime } from "../records/positions";
import { TimeField } from "../records/TimeField";
import { parsePartitions } from "./partitionLists";
import { PartitionsField } from "./PartitionsField";
import { explainMembers } from "./refusals";
import { ResetPreview } from "./ResetPreview";

type Request = RequestOf<"Groups/SeekGroup">;

const TARGETS = {
  earliest: "Earliest offset",
  latest: "Latest offset",
  time: "A point in time",
  offset: "A specific offset",
};
type Target = keyof typeof TARGETS;

const RETRIES = 40;
const RETRY_MS = 500;

// Where to go, for the API and for `--to`.
interface Destination {
  fields: Request;
  word: string;
}

function destinationOf(target: Target, time: string, offset: string): Destination | undefined {
  if (target === "earliest") return { fields: { timestamp_ms: "-2" }, word: "start" };
  if (target === "latest") return { fields: { timestamp_ms: "-1" }, word: "end" };
  if (target === "time") {
    const at = parseTime(time);
    return at && { fields: { timestamp_ms: String(at.getTime()) }, word: at.toISOString() };
  }
  const digits = parseOffset(offset);
  return digits === undefined ? undefined : { fields: { offset: digits }, word: digits };
}

// The first group of a cluster has to wait until __consumer_offsets has been created.
async function seek(send: Call, request: Request): Promise<ResponseOf<"Groups/SeekGroup">> {
  for (let retries = RETRIES; ; retries--) {
    try {
      return await send("Groups/SeekGroup", request);
    } catch (thrown) {
      const isWaiting = ApiError.from(thrown).reason.includes("COORDINATOR");
      if (!isWaiting || retries === 0) throw thrown;
      await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
    }
  }
}

interface TopicsFieldProps {
  value: string;
  onChange: (value: string) => void;
  // The topics that an empty field stands for.
  current: string[];
}

export function TopicsField({ value, onChange, current }: TopicsFieldProps): JSX.Element {
  const list = useId();
  const search = value.trim();
  const found = useQuery("Statistics/ListTopicStatistics", { search, page_size: 20 }, 0).data;
  const names = new Set([...current, ...(found?.topics ?? []).map((each) => each.topic)]);
  return (
    <>
      <TextField
        label="Topics"
        placeholder={current.length > 0 ? "All topics of this group" : undefined}
        hint="Separate several with commas."
        list={list}
        value={value}
        onChange={onChange}
      />
      <datalist id={list}>
        {[...names].map((name) => (
          <option key={name} value={name} />
        ))}
      </datalist>
    </>
  );
}

interface DialogProps {
  // Undefined: the form asks for the id of a new group.
  group?: string;
  // Those in which the group has offsets.
  currentTopics: string[];
  initialTopic?: string;
  onClose: () => void;
}

function ResetOffsetsDialog(props: DialogProps): JSX.Element {
  const isNew = props.group === undefined;
  const [typedGroup, setGroup] = useState("");
  const [typedTopics, setTopics] = useState(props.initialTopic ?? "");
  const [typedPartitions, setPartitions] = useState("");
  const [target, setTarget] = useState<Target>("earliest");
  const [time, setTime] = useState(() => localTime(anHourAgo()));
  const [offset, setOffset] = useState("");

  const group = props.group ?? typedGroup.trim();
  const topics = typedTopics.split(/[\s,]+/).filter(Boolean);
  const partitions = parsePartitions(typedPartitions);
  const destination = destinationOf(target, time, offset);
  const request = {
    name: `groups/${group}`,
    topics,
    partitions,
    create_only: isNew,
    ...destination?.fields,
  };
  const hasTopics = topics.length > 0 || props.currentTopics.length > 0;
  const explain = explainMembers("they would overwrite the new offsets with their next commit");
  // --topic and --partition take any number of words, so another option has to follow them.
  const command = weir(
    ["group", "seek"],
    topics.map((topic) => `--topic=${topic}`),
    (partitions ?? []).map((partition) => `--partition=${partition}`),
    `--to=${destination?.word ?? target.toUpperCase()}`,
    operands(group || "GROUP"),
  );

  const preview = async (dryRun: Call): Promise<ReactNode> => {
    const { moves } = await seek(dryRun, request).catch(explain);
    return <ResetPreview moves={moves} />;
  };
  const submit = async (send: Call): Promise<string> => {
    const { moves } = await seek(send, request).catch(explain);
    if (!isNew) return `Reset the offsets of ${plural(moves.length, "partition")}`;
    navigate(href(["groups", group]));
    return `Created the group ${group}`;
  };

  return (
    <ActionDialog
      title={isNew ? "Create a consumer group" : "Reset offsets"}
      submitLabel={isNew ? "Create group" : "Reset offsets"}
      isWide
      isDestructive={!isNew}
      isReady={Boolean(group && hasTopics && partitions && destination)}
      command={command}
      preview={preview}
      submit={submit}
      onClose={props.onClose}
    >
      {isNew && <TextField label="Group ID" value={typedGroup} onChange={setGroup} />}
      <div className="grid">
        <SelectField
          label={isNew ? "Start at" : "Reset to"}
          options={TARGETS}
          value={target}
          onChange={setTarget}
        />
        {target === "time" && (
          <TimeField label="Time" hint={timeZoneHint()} value={time} onChange={setTime} />
        )}
        {target === "offset" && (
          <TextField
            label="Offset"
            inputMode="numeric"
            hint="The next record to read."
            error={offset !== "" && !destination && OFFSET_ERROR}
            value={offset}
            onChange={setOffset}
          />
        )}
      </div>
      <div className="grid">
        <TopicsField value={typedTopics} onChange={setTopics} current={props.currentTopics} />
        <PartitionsField value={typedPartitions} onChange={setPartitions} />
      </div>
    </ActionDialog>
  );
}

export function ResetOffsetsButton(props: { group: string; topics: string[] }): JSX.Element {
  return (
    <ActionButton label="Reset offsets">
      {(close) => (
        <ResetOffsetsDialog group={props.group} currentTopics={props.topics} onClose={close} />
      )}
    </ActionButton>
  );
}

export function NewGroupButton({ topic }: { topic?: string }): JSX.Element {
  return (
    <ActionButton label="Create group" icon="plus" kind={topic ? "plain" : "primary"}>
      {(close) => <ResetOffsetsDialog currentTopics={[]} initialTopic={topic} onClose={close} />}
    </ActionButton>
  );
}
