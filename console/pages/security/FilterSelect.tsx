// SPDX-License-Identifier: Apache-2.0
import { setParameters, useParameter } from "../../ui/location";

interface FilterSelectProps {
  // Also the text of the option that filters nothing.
  label: string;
  // The parameter of the URL.
  name: string;
  options: Record<string, string>;
}

export function FilterSelect({ label, name, options }: FilterSelectProps): JSX.Element {
  return (
    <select
      aria-label={label}
      value={useParameter(name)}
      onChange={(event) => setParameters({ [name]: event.target.value, page: "" })}
    >
      {Object.entries({ "": label, ...options }).map(([value, text]) => (
        <option key={value} value={value}>
          {text}
        </option>
      ))}
    </select>
  );
}
