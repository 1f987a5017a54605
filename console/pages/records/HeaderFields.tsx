// SPDX-License-Identifier: Apache-2.0
import { Button, TextField } from "../../ui/controls";
import type { DraftHeader } from "./draft";
import { FORMAT_ERRORS } from "./fieldFormats";
import { parseHex } from "./payload";

function nameError({ name, value, original }: DraftHeader): string | false {
  if (name === original?.name) return false;
  if (name === "") return value !== "" && "Enter a name.";
  return name.includes("=") && "The name cannot contain an equals sign.";
}

function valueError({ value, original }: DraftHeader): string | false {
  return Boolean(original?.isHex) && !parseHex(value) && FORMAT_ERRORS.hex;
}

export function headerError(header: DraftHeader): string | false {
  return nameError(header) || valueError(header);
}

interface HeaderFieldsProps {
  headers: DraftHeader[];
  onChange: (headers: DraftHeader[]) => void;
}

export function HeaderFields({ headers, onChange }: HeaderFieldsProps): JSX.Element {
  const edit = (index: number, change: Partial<DraftHeader>): void =>
    onChange(headers.map((header, at) => (at === index ? { ...header, ...change } : header)));
  return (
    <>
      {headers.map((header, index) => (
        <div key={index} className="draft-header">
          <TextField
            label={`Header ${index + 1} name`}
            autoFocus={!header.original}
            error={nameError(header)}
            value={header.name}
            onChange={(name) => edit(index, { name })}
          />
          <TextField
            label={`Header ${index + 1} value`}
            hint={header.original?.isHex && "In hex"}
            error={valueError(header)}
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
