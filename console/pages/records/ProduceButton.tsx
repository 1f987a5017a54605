// SPDX-License-Identifier: Apache-2.0
import { useState } from "react";
import type { ReactNode } from "react";

import { call } from "../../api/client";
import { ActionButton, ActionDialog } from "../../ui/actions";
import { Button, Checkbox, Field, SelectField, TextField } from "../../ui/controls";
import { produceCommand, produceRequest } from "./draft";
import type { Draft, DraftHeader } from "./draft";
import { DEFAULT_ENCODING, EncodingFields, choiceOf } from "./EncodingFields";
import { jsonTokens } from "./jsonTokens";
import { parseHex, utf8 } from "./payload";
import { PARTITION_ERROR, parsePartition } from "./positions";
import { PRIMITIVES, encodePrimitive } from "./primitives";
import { useProduce } from "./useProduce";

const KEY_FORMATS = { text: "Text", hex: "Hex", schema: "Schema", ...PRIMITIVES };
const VALUE_FORMATS = { text: "Text", json: "JSON", hex: "Hex", schema: "Schema", ...PRIMITIVES };
type Format = keyof typeof VALUE_FORMATS;

const FORMAT_ERRORS: Record<Format, string> = {
  text: "",
  json: "This is not valid JSON.",
  hex: "Enter pairs of hex digits, as in ca fe 01.",
  schema: "Enter JSON, which the schema encodes. A string needs its quotes.",
  int16: "Enter a whole number of 16 bits.",
  int32: "Enter a whole number of 32 bits.",
  int64: "Enter a whole number of 64 bits.",
  float: "Enter a number, as in 1.5.",
  double: "Enter a number, as in 1.5.",
  uuid: "Enter 32 hex digits with four dashes.",
};
const PLACEHOLDERS: Partial<Record<Format, string>> = {
  text: "Hello, Weir",
  json: '{"id": 1}',
  hex: "ca fe 01",
  schema: '{"id": 1}',
};

// JSON is written exactly as it was typed.
function encode(text: string, format: Format): Uint8Array | undefined {
  if (format === "hex") return parseHex(text);
  if (format === "text") return utf8(text);
  if (format !== "json" && format !== "schema") return encodePrimitive(text, format);
  return jsonTokens(text) ? utf8(text) : undefined;
}

function headerError({ name, value }: DraftHeader): string | false {
  if (name === "") return value !== "" && "Enter a name.";
  return name.includes("=") && "The name cannot contain an equals sign.";
}

interface HeaderFieldsProps {
  headers: DraftHeader[];
  onChange: (headers: DraftHeader[]) => void;
}

function HeaderFields({ headers, onChange }: HeaderFieldsProps): JSX.Element {
  const edit = (index: number, change: Partial<DraftHeader>): void =>
    onChange(headers.map((header, at) => (at === index ? { ...header, ...change } : header)));
  return (
    <>
      {headers.map((header, index) => (
        <div key={index} className="draft-header">
          <TextField
            label={`Header ${index + 1} name`}
            autoFocus
            error={headerError(header)}
            value={header.name}
            onChange={(name) => edit(index, { name })}
          />
          <TextField
            label={`Header ${index + 1} value`}
            value={header.value}
            onChange={(value) => edit(index, { value })}
          />
          <Button
            kind="quiet"
            icon="close"
            aria-label={`Remove header ${index + 1}`}
            onClick={() => onChange(headers.filter((_, at) => at !== index))}
          />
        </div>
      ))}
      <div>
        <Button icon="plus" onClick={() => onChange([...headers, { name: "", value: "" }])}>
          Add header
        </Button>
      </div>
    </>
  );
}

function ProduceDialog({ topic, onClose }: { topic: string; onClose: () => void }): JSX.Element {
  const produce = useProduce(topic);
  const [typedKey, setKey] = useState("");
  const [keyFormat, setKeyFormat] = useState<keyof typeof KEY_FORMATS>("text");
  const [typedValue, setValue] = useState("");
  const [valueFormat, setValueFormat] = useState<Format>("text");
  const [isTombstone, setTombstone] = useState(false);
  const [typedPartition, setPartition] = useState("");
  const [headers, setHeaders] = useState<DraftHeader[]>([]);
  const [keyEncoding, setKeyEncoding] = useState(DEFAULT_ENCODING);
  const [valueEncoding, setValueEncoding] = useState(DEFAULT_ENCODING);

  const encodesKey = keyFormat === "schema" && typedKey !== "";
  const encodesValue = valueFormat === "schema" && !isTombstone;
  // `weir produce` has one --message, which is the value's if that has a schema.
  const keyMessage = encodesValue ? "" : keyEncoding.message;
  const keySchema = choiceOf({ ...keyEncoding, message: keyMessage }, `${topic}-key`);
  const valueSchema = choiceOf(valueEncoding, `${topic}-value`);
  const isSchemaWrong = (encodesKey && !keySchema) || (encodesValue && !valueSchema);
  const key = encode(typedKey, typedKey === "" ? "text" : keyFormat);
  const value = isTombstone ? undefined : encode(typedValue, valueFormat);
  const partition = parsePartition(typedPartition);
  const isValueWrong = !isTombstone && !value;
  const isPartitionWrong = typedPartition.trim() !== "" && partition === undefined;
  const draft: Draft = {
    key: key?.length ? key : undefined,
    value: isValueWrong ? utf8("VALUE") : value,
    headers: headers.filter(({ name }) => name !== ""),
    partition,
    keySchema: encodesKey ? keySchema : undefined,
    valueSchema: encodesValue ? valueSchema : undefined,
  };
  const isWrong = isValueWrong || isPartitionWrong || isSchemaWrong || headers.some(headerError);
  const checkEncoding = async (signal: AbortSignal): Promise<ReactNode> => {
    const dryRun = { ...produceRequest(topic, draft), validate_only: true };
    await call("Records/ProduceRecord", dryRun, signal);
    return <p className="muted">The JSON fits the schema.</p>;
  };

  return (
    <ActionDialog
      title="Produce a record"
      submitLabel="Produce"
      isWide
      isReady={Boolean(key) && !isWrong}
      command={produceCommand(topic, draft)}
      preview={encodesKey || encodesValue ? checkEncoding : undefined}
      submit={() => produce(produceRequest(topic, draft))}
      onClose={onClose}
    >
      <div className="draft-key">
        <TextField
          label="Key"
          placeholder="No key"
          error={!key && FORMAT_ERRORS[keyFormat]}
          value={typedKey}
          onChange={setKey}
        />
        <SelectField
          label="Key format"
          options={KEY_FORMATS}
          value={keyFormat}
          onChange={setKeyFormat}
        />
        <SelectField
          label="Value format"
          options={VALUE_FORMATS}
          value={valueFormat}
          onChange={setValueFormat}
        />
        <TextField
          label="Partition"
          inputMode="numeric"
          placeholder="Automatic"
          error={isPartitionWrong && PARTITION_ERROR}
          value={typedPartition}
          onChange={setPartition}
        />
      </div>
      {keyFormat === "schema" && (
        <EncodingFields
          title="Key"
          defaultSubject={`${topic}-key`}
          hasMessage={!encodesValue}
          value={keyEncoding}
          onChange={setKeyEncoding}
        />
      )}
      {encodesValue && (
        <EncodingFields
          title="Value"
          defaultSubject={`${topic}-value`}
          hasMessage
          value={valueEncoding}
          onChange={setValueEncoding}
        />
      )}
      {!isTombstone && (
        <Field
          label="Value"
          error={isValueWrong && typedValue !== "" && FORMAT_ERRORS[valueFormat]}
        >
          <textarea
            className="mono"
            rows={7}
            spellCheck={false}
            placeholder={PLACEHOLDERS[valueFormat]}
            value={typedValue}
            onChange={(event) => setValue(event.target.value)}
          />
        </Field>
      )}
      <Checkbox label="Tombstone (null value)" value={isTombstone} onChange={setTombstone} />
      <HeaderFields headers={headers} onChange={setHeaders} />
    </ActionDialog>
  );
}

export function ProduceButton({ topic }: { topic: string }): JSX.Element {
  return (
    <ActionButton label="Produce record" icon="plus" kind="primary">
      {(close) => <ProduceDialog topic={topic} onClose={close} />}
    </ActionButton>
  );
}
