// SPDX-License-Identifier: Apache-2.0
import { Button, TextField } from "../../ui/controls";
import type { DraftHeader } from "./draft";

export function headerError({ name, value, original }: DraftHeader): string | false {
  if (original) return false;
  if (name === "") return value !== "" && "Enter a name.";
  return name.includes("=") && "The name cannot contain an equals sign.";
}

interface HeaderFieldsProps {
  headers: DraftHeader[];
  onChange: (headers: DraftHeader[]) => void;
}

export function HeaderFields({ headers, onChange }: HeaderFieldsProps): JSX.Element {
  const edit = (index: number, change: Partial<DraftHeader>): void =>
    onChange(
      headers.map((header, at) =>
        at === index ? { ...header, ...change, original: undefined } : header,
      ),
    );
  return (
    <>
      {headers.map((header, index) => (
        <div key={index} className="draft-header">
          <TextField
            label={`Header ${index + 1} name`}
            autoFocus={!header.original}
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
