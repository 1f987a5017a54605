// SPDX-License-Identifier: Apache-2.0
// A field for a date and a time, in the chosen time zone.
import type { SyntheticEvent } from "react";

import { TextField } from "../../ui/controls";
import { timeError } from "./positions";

// The value of a field that is only partly filled in, which the browser reports as empty.
const INCOMPLETE = "incomplete";

interface TimeFieldProps {
  label: string;
  hint?: string;
  // What is wrong with a value that is a time.
  error?: string | false;
  isOptional?: boolean;
  value: string;
  onChange: (value: string) => void;
}

export function TimeField({ isOptional, value, onChange, ...rest }: TimeFieldProps): JSX.Element {
  // No change event comes until all parts are filled in.
  const report = ({ currentTarget: input }: SyntheticEvent<HTMLInputElement>): void => {
    if (input.value === "") onChange(input.validity.badInput ? INCOMPLETE : "");
  };
  return (
    <TextField
      {...rest}
      type="datetime-local"
      step={1}
      error={((value !== "" || !isOptional) && timeError(value)) || rest.error}
      value={value === INCOMPLETE ? "" : value}
      onChange={onChange}
      onKeyUp={report}
      onBlur={report}
    />
  );
}
