// SPDX-License-Identifier: Apache-2.0
// A field for a list of partitions. An empty one stands for all of them.
import { TextField } from "../../ui/controls";
import { parsePartitions } from "./partitionLists";

interface Props {
  value: string;
  onChange: (value: string) => void;
}

export function PartitionsField({ value, onChange }: Props): JSX.Element {
  return (
    <TextField
      label="Partitions"
      placeholder="All partitions"
      hint="For example 0, 2, 5-7."
      error={!parsePartitions(value) && "Enter numbers or ranges, as in 0, 2, 5-7."}
      value={value}
      onChange={onChange}
    />
  );
}
