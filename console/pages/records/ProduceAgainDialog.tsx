// SPDX-License-Identifier: Apache-2.0
// Appends a copy of a record to its partition, byte for byte.
import type { Record as ApiRecord } from "weir-api";
import { ActionDialog } from "../../ui/actions";
import { produceCommand } from "./draft";
import { payloadOf } from "./payload";
import { useProduce } from "./useProduce";

interface ProduceAgainDialogProps {
  topic: string;
  // None of its fields is cut.
  record: ApiRecord;
  onClose: () => void;
}

export function ProduceAgainDialog(props: ProduceAgainDialogProps): JSX.Element {
  const { topic, record, onClose } = props;
  const produce = useProduce(topic);
  const { partition, key, value } = record;
  const headers = record.headers.map((header) => ({ key: header.key, value: header.value }));
  const command = produceCommand(topic, {
    key: key ? payloadOf(key)?.bytes : undefined,
    value: payloadOf(value)?.bytes,
    headers: headers.map((header) => ({
      name: payloadOf(header.key)?.text ?? "NAME",
      value: payloadOf(header.value)?.text ?? "VALUE",
    })),
    partition,
  });
  return (
    <ActionDialog
      title="Produce this record again"
      submitLabel="Produce"
      isWide
      command={command}
      submit={() => produce({ name: `topics/${topic}`, partition, key, value, headers })}
      onClose={onClose}
    >
      <p>
        A copy with the same key, value and headers is appended to partition {partition}, with the
        current time. Every consumer of the topic receives it.
      </p>
    </ActionDialog>
  );
}
