// SPDX-License-Identifier: Apache-2.0
// Quotas as people read and type them, and in the words of the `weir` command.
import type { QuotaEntity, QuotaEntity_Name, QuotaValue } from "weir-api";

import { exactBytes } from "../../text/format";
import { parseBytes } from "../../text/parse";

export const LIMITS = [
  { key: "producer_byte_rate", label: "Produce", hint: "With a unit, as in 10 MB/s" },
  { key: "consumer_byte_rate", label: "Consume", hint: "With a unit, as in 50 MiB/s" },
  { key: "request_percentage", label: "Request time", hint: "Percent; 100 is one thread" },
  {
    key: "controller_mutation_rate",
    label: "Partition changes",
    hint: "Partitions created or deleted a second",
  },
  { key: "connection_creation_rate", label: "Connections", hint: "New connections a second" },
];

// Exact, so that it can be edited and saved without a change.
export function limitText({ key, value }: QuotaValue): string {
  if (!key.endsWith("_byte_rate")) return `${value}${key.endsWith("_percentage") ? "%" : "/s"}`;
  return Number.isInteger(value) ? `${exactBytes(value)}/s` : `${value} B/s`;
}

export function parseLimit(key: string, typed: string): number | undefined {
  const text = typed.trim().replace(key.endsWith("_percentage") ? /\s*%$/ : /\s*\/s$/, "");
  const value = Number(
    key.endsWith("_byte_rate") ? parseBytes(text) : /^\d*\.?\d+$/.exec(text)?.[0],
  );
  return value > 0 ? value : undefined;
}

// "*" is the default for every name, and "\*" is a name.
export function parseName(typed: string): QuotaEntity_Name | undefined {
  const text = typed.trim();
  if (!text) return undefined;
  return { is_default: text === "*", name: text === "*" ? "" : text.replace(/^\\\*$/, "*") };
}

function partsOf(entity: QuotaEntity): [string, QuotaEntity_Name][] {
  const parts = Object.entries({ user: entity.user, client: entity.client_id, ip: entity.ip });
  return parts.filter((part): part is [string, QuotaEntity_Name] => part[1] !== undefined);
}

export function entityWord(entity: QuotaEntity): string {
  const word = ({ name, is_default }: QuotaEntity_Name): string =>
    is_default ? "*" : name.replace(/^\*$/, "\\*");
  return partsOf(entity)
    .map(([kind, name]) => `${kind}:${word(name)}`)
    .join(",");
}
