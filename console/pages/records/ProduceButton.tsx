// SPDX-License-Identifier: Apache-2.0
import { useRef, useState } from "react";
import type { KeyboardEvent, ReactNode } from "react";
import type { Record as ApiRecord } from "weir-api";

import type { Call } from "../../api/consent";
import { useQuery } from "../../api/query";
import { ActionButton, ActionDialog } from "../../ui/actions";
import { Checkbox, Field, SelectField, TextField } from "../../ui/controls";
import { Notice } from "../../ui/states";
import { draftHeadersOf, produceCommand, produceRequest } from "./draft";
import type { Draft } from "./draft";
import { DEFAULT_ENCODING, EncodingFields, choiceOf } from "./EncodingFields";
import { FORMATS, FORMAT_ERRORS, PLACEHOLDERS, encode, typedFieldOf } from "./fieldFormats";
import type { Format } from "./fieldFormats";
import { HeaderFields, headerError } from "./HeaderFields";
import { partOf, utf8 } from "./payload";
import type { Part } from "./payload";
import { PARTITION_ERROR, parsePartition } from "./positions";
import { useProduce } from "./useProduce";

// After the magic byte and the schema's id.
const MESSAGE_INDEX_AT = 5;

interface FieldState {
  text: string;
  setText: (text: string) => void;
  format: Format;
  setFormat: (format: Format) => void;
  // The topic's subject for this part, if it has one.
  subject?: string;
  isLoading: boolean;
  // The bytes of the record that is produced again, while they are not edited.
  kept?: Uint8Array;
  // The original's schema, once its JSON is edited.
  replacedId?: number;
  // The original may be another Protobuf message than the schema's first.
  needsMessage: boolean;
}

function useField(topic: string, part: Part, record?: ApiRecord): FieldState {
  const [original] = useState(() => (record ? partOf(record, part) : {}));
  const [first] = useState(() => typedFieldOf(original, part === "value"));
  const [text, setText] = useState(first.text);
  const [chosen, setFormat] = useState(first.format);
  const prefix = `${topic}-${part}`;
  const { data, error } = useQuery("Schemas/ListSubjects", { prefix, page_size: 1 }, 0);
  const subject = data?.subjects[0]?.latest?.subject === prefix ? prefix : undefined;
  const format = chosen ?? (subject ? "schema" : "text");
  const kept = text === first.text && chosen === first.format ? original.raw?.bytes : undefined;
  const replaced = !kept && text !== "" && format === "schema" ? original.decoded : undefined;
  const isFirstMessage = original.raw?.bytes[0] === 0 && original.raw.bytes[MESSAGE_INDEX_AT] === 0;
  const needsMessage = replaced?.type === "PROTOBUF" && !isFirstMessage;
  return {
    text,
    setText,
    format,
    setFormat,
    subject,
    isLoading: !data && !error,
    kept,
    replacedId: replaced?.schema_id,
    needsMessage,
  };
}

function SubjectNotice({
  subject,
  format,
  kept,
  replacedId,
  needsMessage,
}: FieldState): JSX.Element | null {
  if (replacedId !== undefined) {
    return (
      <Notice tone="warning">
        The original has schema {replacedId}, and your edit is encoded with the subject and version
        below.{needsMessage && " Name its Protobuf message, which may not be the first."}
      </Notice>
    );
  }
  if (!subject || (kept && format === "schema")) return null;
  if (format === "schema") return <p className="muted">This topic has the subject {subject}.</p>;
  return (
    <Notice tone="warning">
      This topic has the subject {subject}, so its consumers may need the format Schema.
    </Notice>
  );
}

interface ProduceDialogProps {
  topic: string;
  // A record to start from, none of whose fields is cut.
  record?: ApiRecord;
  onClose: () => void;
}

export function ProduceDialog({ topic: origin, record, onClose }: ProduceDialogProps): JSX.Element {
  const [typedTopic, setTopic] = useState(origin);
  const topic = typedTopic.trim();
  const produce = useProduce(topic);
  const keyField = useField(topic, "key", record);
  const valueField = useField(topic, "value", record);
  const { text: typedKey, format: keyFormat } = keyField;
  const { text: typedValue, format: valueFormat } = valueField;
  const [isTombstone, setTombstone] = useState(record !== undefined && record.value === undefined);
  const [chosenPartition, setPartition] = useState<string>();
  const hasSameKey = record?.key === undefined ? typedKey === "" : keyField.kept;
  const typedPartition =
    chosenPartition ?? (record && topic === origin && hasSameKey ? String(record.partition) : "");
  const [headers, setHeaders] = useState(() => draftHeadersOf(record?.headers ?? []));
  const [keyEncoding, setKeyEncoding] = useState(DEFAULT_ENCODING);
  const [valueEncoding, setValueEncoding] = useState(DEFAULT_ENCODING);

  const encodesKey = keyFormat === "schema" && typedKey !== "" && !keyField.kept;
  const encodesValue = valueFormat === "schema" && !isTombstone && !valueField.kept;
  // `weir produce` has one --message, which is the value's if that has a schema.
  const keyMessage = encodesValue ? "" : keyEncoding.message;
  const keySchema = choiceOf({ ...keyEncoding, message: keyMessage }, `${topic}-key`);
  const valueSchema = choiceOf(valueEncoding, `${topic}-value`);
  const isSchemaWrong =
    (encodesKey && (!keySchema || (keyField.needsMessage && !keySchema.message))) ||
    (encodesValue && (!valueSchema || (valueField.needsMessage && !valueSchema.message)));
  // The node puts the schema's id before what it encodes, and such a header would contradict that.
  const outdated = [encodesKey && "__key_schema_id", encodesValue && "__value_schema_id"];
  const key = encode(typedKey, typedKey === "" ? "text" : keyFormat);
  const value = isTombstone ? undefined : (valueField.kept ?? encode(typedValue, valueFormat));
  const partition = parsePartition(typedPartition);
  const isValueWrong = !isTombstone && !value;
  const isPartitionWrong = typedPartition.trim() !== "" && partition === undefined;
  const draft: Draft = {
    key: keyField.kept ?? (key?.length ? key : undefined),
    value: isValueWrong ? utf8("VALUE") : value,
    headers: headers.filter(({ name, original }) =>
      original ? !outdated.includes(name) : name !== "",
    ),
    partition,
    keySchema: encodesKey ? keySchema : undefined,
    valueSchema: encodesValue ? valueSchema : undefined,
  };
  const isWrong = isValueWrong || isPartitionWrong || isSchemaWrong || headers.some(headerError);
  // Enter in a field submits the form, which would write a value that is not typed yet.
  const valueInput = useRef<HTMLTextAreaElement>(null);
  const goToEmptyValue = (event: KeyboardEvent): void => {
    const isSubmit = event.key === "Enter" && (event.target as Element).matches("input, select");
    if (!isSubmit || isTombstone || typedValue !== "") return;
    event.preventDefault();
    valueInput.current?.focus();
  };
  const checkEncoding = async (dryRun: Call): Promise<ReactNode> => {
    await dryRun("Records/ProduceRecord", produceRequest(topic, draft));
    return <p className="muted">The JSON fits the schema.</p>;
  };

  return (
    <ActionDialog
      title={record ? "Produce this record again" : "Produce a record"}
      submitLabel="Produce"
      isWide
      isReady={
        Boolean(key) && !isWrong && topic !== "" && !keyField.isLoading && !valueField.isLoading
      }
      command={produceCommand(topic, draft)}
      preview={encodesKey || encodesValue ? checkEncoding : undefined}
      submit={() => produce(produceRequest(topic, draft))}
      maybeDone="The record may have been written. Look for it in the topic before you produce it again, or it may be there twice."
      onClose={onClose}
    >
      <div className="stack" onKeyDown={goToEmptyValue}>
        {record && (
          <TextField
            label="Topic"
            hint="What you do not edit is copied byte for byte, with the current time."
            value={typedTopic}
            onChange={setTopic}
          />
        )}
        <div className="draft-key">
          <TextField
            label="Key"
            placeholder="No key"
            error={!key && FORMAT_ERRORS[keyFormat]}
            value={typedKey}
            onChange={keyField.setText}
          />
          <SelectField
            label="Key format"
            options={FORMATS}
            value={keyFormat}
            onChange={keyField.setFormat}
          />
          <SelectField
            label="Value format"
            options={FORMATS}
            value={valueFormat}
            onChange={valueField.setFormat}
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
        <SubjectNotice {...keyField} />
        <SubjectNotice {...valueField} />
        {keyFormat === "schema" && !keyField.kept && (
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
              ref={valueInput}
              className="mono"
              rows={7}
              spellCheck={false}
              placeholder={PLACEHOLDERS[valueFormat]}
              value={typedValue}
              onChange={(event) => valueField.setText(event.target.value)}
            />
          </Field>
        )}
        <Checkbox label="Tombstone (null value)" value={isTombstone} onChange={setTombstone} />
        <HeaderFields headers={headers} onChange={setHeaders} />
      </div>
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
