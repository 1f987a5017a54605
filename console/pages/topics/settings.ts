// SPDX-License-Identifier: Apache-2.0
// What the console knows about topic settings beyond the API's descriptions: units and choices.
import type { Config } from "weir-api";

import { exactBytes, exactDuration } from "../../text/format";
import { parseByteRate, parseBytes, parseDuration } from "../../text/parse";

export const INT64_MAX = "9223372036854775807";
const RETENTION_LIMITS = [
  "retention.ms",
  "retention.bytes",
  "local.retention.ms",
  "local.retention.bytes",
];

const SUBJECT_NAME_STRATEGIES = ["Topic", "Record", "TopicRecord"].map(
  (name) => `io.confluent.kafka.serializers.subject.${name}NameStrategy`,
);

const CHOICES: Record<string, string[]> = {
  "cleanup.policy": ["delete", "compact", "compact,delete"],
  "compression.type": ["producer", "uncompressed", "gzip", "snappy", "lz4", "zstd"],
  "confluent.key.subject.name.strategy": SUBJECT_NAME_STRATEGIES,
  "confluent.value.subject.name.strategy": SUBJECT_NAME_STRATEGIES,
  "message.timestamp.type": ["CreateTime", "LogAppendTime"],
  "remote.log.copy.disable": ["false", "true"],
  "remote.log.delete.on.disable": ["false", "true"],
  "remote.storage.enable": ["false", "true"],
  "unclean.leader.election.enable": ["false", "true"],
  "weir.durability": ["flush", "cache"],
  "weir.schema.validation.mode": ["enforce", "count"],
  "weir.schema.validation.scope": ["id", "payload"],
};

export function configsName(topic?: string): string {
  return topic === undefined ? "configs/cluster" : `configs/topics/${topic}`;
}

export function choicesOf({ key, value }: Config): string[] | undefined {
  return ["false", "true"].includes(value) ? ["false", "true"] : CHOICES[key];
}

interface Unit {
  // What the keys of its settings end with.
  suffix: RegExp;
  hint: string;
  parse: (text: string) => string | undefined;
  format: (value: string) => string;
}

const UNITS: Unit[] = [
  {
    suffix: /\.ms$/,
    hint: "A time with its unit, such as 500 ms, 12 h or 7 days",
    parse: parseDuration,
    format: exactDuration,
  },
  {
    suffix: /\.minutes$/,
    hint: "A time in whole minutes with its unit, such as 90 min or 7 days",
    parse: (text) => {
      const ms = parseDuration(text);
      return ms && BigInt(ms) % 60_000n === 0n ? String(BigInt(ms) / 60_000n) : undefined;
    },
    format: (value) => exactDuration(BigInt(value) * 60_000n),
  },
  {
    suffix: /\.bytes$/,
    hint: "A size with its unit, such as 512 B, 500 MB or 1 GiB",
    parse: parseBytes,
    format: exactBytes,
  },
  {
    suffix: /\.(bytes\.per\.second|throttled\.rate)$/,
    hint: "A rate with its unit, such as 50 MB/s",
    parse: parseByteRate,
    format: (value) => `${exactBytes(value)}/s`,
  },
];

export function unitOf(key: string): Unit | undefined {
  return UNITS.find(({ suffix }) => suffix.test(key));
}

// "7 days" as "604800000". Undefined if the text is no amount of the setting's unit.
export function parseSetting(key: string, typed: string): string | undefined {
  const text = typed.trim();
  const unit = unitOf(key);
  if (!unit || /^-\d+$/.test(text)) return text;
  if (/^(unlimited|forever|infinite)$/i.test(text)) {
    return RETENTION_LIMITS.includes(key) ? "-1" : INT64_MAX;
  }
  return unit.parse(text);
}

// "7 d" for "604800000", not rounded. Undefined where the value has no unit.
export function readable(key: string, value: string): string | undefined {
  if (value === INT64_MAX || (value === "-1" && RETENTION_LIMITS.includes(key))) return "unlimited";
  return /^[1-9]\d*$/.test(value) ? unitOf(key)?.format(value) : undefined;
}
