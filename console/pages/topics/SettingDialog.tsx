// SPDX-License-Identifier: Apache-2.0
import "./topics.css";

import { useState } from "react";
import type { ReactNode } from "react";
import type { Config } from "weir-api";

import { operands, weir } from "../../text/shell";
import { ActionDialog } from "../../ui/actions";
import { SelectField, TextField } from "../../ui/controls";
import { Details } from "../../ui/layout";
import { INT64_MAX, choicesOf, configsName, parseSetting, readable, unitOf } from "./settings";

export function SettingValue({ name, value }: { name: string; value: string }): JSX.Element {
  if (value === "") return <span className="muted">empty</span>;
  const meaning = readable(name, value);
  if (!meaning || value === INT64_MAX)
    return <span className="setting-text">{meaning ?? value}</span>;
  return (
    <span className="nowrap">
      {meaning} <code className="muted">({value})</code>
    </span>
  );
}

interface SettingProps {
  // Without a topic, the setting is the cluster's.
  topic?: string;
  config: Config;
  onClose: () => void;
}

interface ChangeProps extends SettingProps {
  // Undefined while the form is invalid.
  after?: string;
  isReset?: boolean;
  children: ReactNode;
}

function commandOf({ topic, config, after, isReset }: ChangeProps): string {
  const assignment = `${config.key}=${after ?? "VALUE"}`;
  if (topic === undefined)
    return weir("config", isReset ? ["reset", config.key] : ["set", assignment]);
  const words = isReset
    ? [`--reset=${config.key}`, ...operands(topic)]
    : operands(topic, assignment);
  return weir("topic", "configure", words);
}

function ChangeDialog(props: ChangeProps): JSX.Element {
  const { topic, after, isReset } = props;
  const { key, value: before } = props.config;
  const request = {
    name: configsName(topic),
    ...(isReset ? { reset: [key] } : { set: [{ key, value: after }] }),
  };
  return (
    <ActionDialog
      title={`${isReset ? "Reset" : "Edit"} ${key}`}
      submitLabel={isReset ? "Reset" : "Save"}
      onClose={props.onClose}
      command={commandOf(props)}
      isReady={after !== undefined && (isReset || after !== before)}
      confirmation={topic ?? "cluster"}
      preview={async (dryRun) => {
        await dryRun("Configs/UpdateConfigs", request);
        return (
          <Details
            items={{
              Now: <SettingValue name={key} value={before} />,
              "After the change": <SettingValue name={key} value={after ?? ""} />,
            }}
          />
        );
      }}
      submit={async (send) => {
        await send("Configs/UpdateConfigs", request);
        return `${isReset ? "Reset" : "Saved"} ${key}`;
      }}
    >
      {props.children}
    </ActionDialog>
  );
}

export function EditSettingDialog(props: SettingProps): JSX.Element {
  const { key, value, description } = props.config;
  const [typed, setTyped] = useState((unitOf(key) && readable(key, value)) ?? value);
  const after = parseSetting(key, typed);
  const choices = choicesOf(props.config);
  const hint = unitOf(key)?.hint;
  return (
    <ChangeDialog {...props} after={after}>
      <p className="muted">{description}</p>
      {choices ? (
        <SelectField
          label="Value"
          options={Object.fromEntries([...choices, value].map((choice) => [choice, choice]))}
          value={typed}
          onChange={setTyped}
        />
      ) : (
        <TextField
          label="Value"
          hint={hint}
          error={after === undefined && hint}
          value={typed}
          onChange={setTyped}
        />
      )}
    </ChangeDialog>
  );
}

export function ResetSettingDialog(props: SettingProps): JSX.Element {
  return (
    <ChangeDialog {...props} isReset after={props.config.default_value}>
      <p className="muted">
        {props.topic === undefined
          ? "The cluster will use the built-in default again."
          : "The topic will use the cluster’s default again."}
      </p>
    </ChangeDialog>
  );
}
