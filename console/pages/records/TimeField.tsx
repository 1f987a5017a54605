// SPDX-License-Identifier: Apache-2.0
// A field for a time, in the chosen time zone unless it names one. It holds text, because a
// datetime-local input reports what is half typed as empty, and takes no pasted time.
import { TextField } from "../../ui/controls";
import { timeError } from "./positions";

interface TimeFieldProps {
  label: string;
  hint?: string;
  // What is wrong with a value that is a time.
  error?: string | false;
  isOptional?: boolean;
  value: string;
  onChange: (value: string) => void;
}

export function TimeField({ isOptional, ...rest }: TimeFieldProps): JSX.Element {
  const isRequired = !isOptional || rest.value.trim() !== "";
  return (
    <TextField
      {...rest}
      className="time-input"
      placeholder="YYYY-MM-DD hh:mm:ss"
      error={(isRequired && timeError(rest.value)) || rest.error}
    />
  );
}
