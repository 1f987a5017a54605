// SPDX-License-Identifier: Apache-2.0
// ACLs in the words of the `weir` command: "alice", "describe-configs", "topic:orders-*".
import type { Acl, Acl_Operation, Acl_ResourceType } from "weir-api";

export const RESOURCE_TYPES = {
  topic: "Topic",
  group: "Consumer group",
  cluster: "Cluster",
  "transactional-id": "Transactional id",
  subject: "Schema subject",
  "delegation-token": "Delegation token",
  user: "User",
};

export type ResourceType = keyof typeof RESOURCE_TYPES;

const CONFIGS = ["describe-configs", "alter-configs"];

export const OPERATIONS: Record<ResourceType, string[]> = {
  topic: ["read", "write", "create", "delete", "alter", "describe", ...CONFIGS],
  group: ["read", "delete", "describe", ...CONFIGS],
  cluster: [
    "describe",
    "alter",
    "create",
    "delete",
    ...CONFIGS,
    "idempotent-write",
    "cluster-action",
  ],
  "transactional-id": ["write", "describe", "two-phase-commit"],
  subject: ["read", "write", "delete", "describe", "alter-configs"],
  "delegation-token": ["describe"],
  user: ["create-tokens", "describe-tokens"],
};

export const CLUSTER_NAME = "kafka-cluster";

// "describe-configs" of "OPERATION_DESCRIBE_CONFIGS" or of "DESCRIBE_CONFIGS".
export function wordOf(value: string): string {
  return value
    .replace(/^(OPERATION|RESOURCE_TYPE|PERMISSION)_/, "")
    .toLowerCase()
    .replaceAll("_", "-");
}

function enumName(prefix: string, word: string): string {
  return `${prefix}_${word.toUpperCase().replaceAll("-", "_")}`;
}

export function operationOf(word: string): Acl_Operation {
  return enumName("OPERATION", word) as Acl_Operation;
}

export function resourceTypeOf(word: ResourceType): Acl_ResourceType {
  return enumName("RESOURCE_TYPE", word) as Acl_ResourceType;
}

export function parseResourceType(text: string): ResourceType | undefined {
  return (Object.keys(RESOURCE_TYPES) as ResourceType[]).find((type) => type === wordOf(text));
}

// A name without a type is a user's.
export function principalOf(typed: string): string {
  const text = typed.trim();
  const type = ["User:", "Group:", "Role:"].find((each) =>
    text.toLowerCase().startsWith(each.toLowerCase()),
  );
  return text && (type ? type + text.slice(type.length).trim() : `User:${text}`);
}

// "eve" of "User:eve", for a field that takes a bare name of this type.
export function bareName(typed: string, type: "User" | "Role"): string {
  return typed.trim().replace(new RegExp(`^${type}:\\s*`, "i"), "");
}

type Pattern = Pick<Acl, "resource_type" | "pattern_type" | "resource_name">;

export function literalPattern(type: ResourceType, name: string): Pattern {
  return {
    resource_type: resourceTypeOf(type),
    pattern_type: "PATTERN_TYPE_LITERAL",
    resource_name: type === "cluster" ? CLUSTER_NAME : name,
  };
}

// "orders-*" is a prefix, and "a\*" is a name that ends with a star.
export function patternOf(type: ResourceType, name: string): Pattern {
  if (name.endsWith("\\*")) return literalPattern(type, `${name.slice(0, -2)}*`);
  if (type === "cluster" || name === "*" || !name.endsWith("*")) return literalPattern(type, name);
  return { ...literalPattern(type, name.slice(0, -1)), pattern_type: "PATTERN_TYPE_PREFIXED" };
}

export function patternText({ pattern_type, resource_name: name }: Pattern): string {
  if (pattern_type === "PATTERN_TYPE_PREFIXED") return `${name}*`;
  return name.length > 1 && name.endsWith("*") ? `${name.slice(0, -1)}\\*` : name;
}

export function resourceWord(pattern: Pattern): string {
  const type = wordOf(pattern.resource_type);
  const name = patternText(pattern);
  return type === "cluster" && name === CLUSTER_NAME ? type : `${type}:${name}`;
}
