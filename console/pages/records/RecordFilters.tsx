// SPDX-License-Identifier: Apache-2.0
import { useEffect, useState } from "react";
import type { ComponentProps } from "react";

import { SelectField, TextField } from "../../ui/controls";
import { setParameters } from "../../ui/location";
import {
  OFFSET_ERROR,
  PARTITION_ERROR,
  anHourAgo,
  localTime,
  parseOffset,
  parsePartition,
  parseTime,
} from "./positions";
import { COMPARISONS, PARTS, STARTS, isInJson, isUntilWrong, needsOperand } from "./search";
import type { Search } from "./search";
import { TimeField } from "./TimeField";

const TYPING_PAUSE_MS = 300;

function change(changes: Partial<Record<keyof Search, string>>): void {
  setParameters({ ...changes, written: "" });
}

interface ParameterFieldProps extends Omit<ComponentProps<typeof TextField>, "onChange"> {
  name: keyof Search;
  // From what is typed to what the URL holds.
  toParameter?: (typed: string) => string;
}

// Edits a parameter of the URL shortly after the last key, since every change starts a search.
// What was typed stays as it is while it means the URL's value, because more of it may follow.
function useTyping(
  name: keyof Search,
  parameter: string,
  toParameter: (typed: string) => string = String,
  toText: (parameter: string) => string = String,
): { value: string; onChange: (typed: string) => void } {
  const [typed, setTyped] = useState<{ text: string; isPending: boolean }>();
  useEffect(() => {
    if (!typed?.isPending) return undefined;
    if (toParameter(typed.text) === parameter) return setTyped({ ...typed, isPending: false });
    const timer = setTimeout(() => change({ [name]: toParameter(typed.text) }), TYPING_PAUSE_MS);
    return () => clearTimeout(timer);
  }, [name, typed, parameter, toParameter]);
  const isCurrent = typed && (typed.isPending || toParameter(typed.text) === parameter);
  return {
    value: isCurrent ? typed.text : toText(parameter),
    onChange: (text) => setTyped({ text, isPending: true }),
  };
}

function ParameterField({ name, value, toParameter, ...rest }: ParameterFieldProps): JSX.Element {
  return <TextField {...rest} {...useTyping(name, value, toParameter)} />;
}

function trimmed(typed: string): string {
  return typed.trim();
}

// What is no time yet goes into the URL too, so that it stays in the field and stops the search.
function utcOf(typed: string): string {
  return parseTime(typed)?.toISOString() ?? typed.trim();
}

function localOf(parameter: string): string {
  const time = parseTime(parameter);
  return time ? localTime(time) : parameter;
}

function TimeFields({ search }: { search: Search }): JSX.Element {
  return (
    <>
      <TimeField label="Time" {...useTyping("at", search.at, utcOf, localOf)} />
      <TimeField
        label="Until (optional)"
        isOptional
        error={isUntilWrong(search) && "Enter a time after the start."}
        {...useTyping("until", search.until, utcOf, localOf)}
      />
    </>
  );
}

function StartFields({ search }: { search: Search }): JSX.Element {
  const isPartitionWrong =
    search.partition !== "" && parsePartition(search.partition) === undefined;
  return (
    <>
      <SelectField
        label="Start from"
        options={STARTS}
        value={search.start}
        onChange={(start) =>
          change({
            start,
            at: start === "time" ? anHourAgo().toISOString() : "",
            until: "",
            live: "",
            // An offset belongs to one partition.
            partition: search.partition || (start === "offset" ? "0" : ""),
          })
        }
      />
      {search.start === "offset" && (
        <ParameterField
          name="at"
          label="Offset"
          inputMode="numeric"
          placeholder="0"
          size={10}
          error={parseOffset(search.at || "0") === undefined && OFFSET_ERROR}
          value={search.at}
        />
      )}
      {search.start === "time" && <TimeFields search={search} />}
      <ParameterField
        name="partition"
        label="Partition"
        inputMode="numeric"
        placeholder="All"
        size={5}
        error={isPartitionWrong && PARTITION_ERROR}
        value={search.partition}
        toParameter={trimmed}
      />
    </>
  );
}

function ConditionFields({ search }: { search: Search }): JSX.Element {
  const isJson = isInJson(search);
  const lacksPath = isJson && search.path.trim() === "" && search.q !== "";
  return (
    <>
      <SelectField
        label="Search in"
        options={PARTS}
        value={search.in}
        onChange={(part) => change({ in: part, path: "" })}
      />
      {(isJson || search.in === "header") && (
        <ParameterField
          key={search.in}
          name="path"
          label={isJson ? "Path" : "Header name"}
          placeholder={isJson ? "items[0].sku" : "Any header"}
          size={14}
          error={lacksPath && "Enter the field's path."}
          value={search.path}
        />
      )}
      <SelectField
        label="Comparison"
        options={COMPARISONS}
        value={search.op}
        onChange={(op) => change({ op })}
      />
      {needsOperand(search) && (
        <ParameterField
          name="q"
          label="Search for"
          type="search"
          placeholder={search.in === "anywhere" ? "Text in keys, values or headers" : undefined}
          value={search.q}
        />
      )}
    </>
  );
}

export function RecordFilters({ search }: { search: Search }): JSX.Element {
  return (
    <div className="record-filters" role="search">
      <StartFields search={search} />
      <ConditionFields search={search} />
    </div>
  );
}
