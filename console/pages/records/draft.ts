// SPDX-License-Identifier: Apache-2.0
// A record that is about to be produced, as the API takes it and as `weir produce` does.
import type { RecordHeader, SchemaChoice } from "weir-api";

import type { RequestOf } from "../../api/client";
import { operands, quote, weir } from "../../text/shell";
import { typedFieldOf } from "./fieldFormats";
import { base64, hexPairs, latin1, parseHex, payloadOf, textOf, utf8 } from "./payload";
import { contentsJson } from "./recordJson";

export interface DraftHeader {
  name: string;
  value: string;
  // Of a record that is produced again. `key` is the name's bytes in base64.
  original?: { name: string; key: string; isHex: boolean; isNull: boolean };
}

export function draftHeadersOf(headers: RecordHeader[]): DraftHeader[] {
  return headers.map(({ key, value }) => {
    const name = typedFieldOf({ raw: payloadOf(key) }, false).text;
    const { text, format } = typedFieldOf({ raw: payloadOf(value) }, false);
    return {
      name,
      value: text,
      original: { name, key, isHex: format === "hex", isNull: value === undefined },
    };
  });
}

function encodeHeader({ name, value, original }: DraftHeader): { key: string; value?: string } {
  const key = name === original?.name ? original.key : base64(utf8(name));
  if (original?.isNull && value === "") return { key };
  return { key, value: base64((original?.isHex && parseHex(value)) || utf8(value)) };
}

// A key or value that is undefined is null.
export interface Draft {
  key?: Uint8Array;
  value?: Uint8Array;
  headers: DraftHeader[];
  partition?: number;
  // With one, the key or value is JSON that the node encodes. At most one names a message.
  keySchema?: SchemaChoice;
  valueSchema?: SchemaChoice;
}

export function produceRequest(topic: string, draft: Draft): RequestOf<"Records/ProduceRecord"> {
  return {
    name: `topics/${topic}`,
    partition: draft.partition,
    key: draft.key && base64(draft.key),
    value: draft.value && base64(draft.value),
    headers: draft.headers.map(encodeHeader),
    key_schema: draft.keySchema,
    value_schema: draft.valueSchema,
  };
}

// `weir produce` splits its input at the first separator, so the key must not contain it.
function separatorAfter(key: Uint8Array): string {
  const characters = latin1(key);
  let separator = characters.includes(":") ? "|" : ":";
  for (let number = 0; characters.includes(separator); number++) separator = `<${number}>`;
  return separator;
}

function printCommand(bytes: Uint8Array): string {
  const text = textOf(bytes);
  if (text !== undefined) return `printf %s ${quote(text)}`;
  return `printf '\\x${hexPairs(bytes).join("\\x")}'`;
}

// After a subject's last colon, `weir produce` would take digits for the version.
function schemaWord({ subject, version }: SchemaChoice): string {
  if (version > 0) return `${subject}:${version}`;
  return subject.includes(":") ? `${subject}:latest` : subject;
}

export function produceCommand(topic: string, draft: Draft): string {
  const { key, value, headers, partition, keySchema, valueSchema } = draft;
  const message = (valueSchema ?? keySchema)?.message;
  // Options cannot express an empty key, nor every header of an existing record.
  const isJson = key?.length === 0 || headers.some(({ original }) => original);
  const separator = key ? separatorAfter(key) : "";
  const input = new Uint8Array([...(key ?? []), ...utf8(separator), ...(value ?? [])]);
  const produce = weir(
    ["produce", isJson ? "--format=json" : "--single-record"],
    !isJson && key && `--key-separator=${separator}`,
    keySchema && `--key-schema=${schemaWord(keySchema)}`,
    valueSchema && `--value-schema=${schemaWord(valueSchema)}`,
    Boolean(message) && `--message=${message}`,
    !isJson && !value && "--empty-is-null",
    partition !== undefined && `--partition=${partition}`,
    !isJson && headers.map((header) => `--header=${header.name}=${header.value}`),
    operands(topic),
  );
  return `${printCommand(isJson ? utf8(contentsJson(produceRequest(topic, draft))) : input)} | ${produce}`;
}
