// SPDX-License-Identifier: Apache-2.0
// Changes the compatibility and the mode of a subject, or of the registry.
import { useState } from "react";
import type { ReactNode } from "react";
import type { GetSchemaSettingsResponse } from "weir-api";

import type { Call } from "../../api/consent";
import { useQuery } from "../../api/query";
import { ActionButton, ActionDialog, Dialog } from "../../ui/actions";
import { Checkbox, SelectField } from "../../ui/controls";
import { Details } from "../../ui/layout";
import { Loaded } from "../../ui/states";
import { KEYS, SETTINGS, updateCommand, updateRequest, valuesOf } from "./settings";
import type { Key, Values } from "./settings";

interface DialogProps {
  title: string;
  // It is empty for the registry.
  subject: string;
  onClose: () => void;
}

function effectiveOf(response: Pick<GetSchemaSettingsResponse, "effective">): Values {
  const values = valuesOf(response.effective);
  return { ...values, normalize: values.normalize || "false" };
}

function SettingsForm(props: DialogProps & { current: GetSchemaSettingsResponse }): JSX.Element {
  const { subject, current } = props;
  const [own] = useState(valuesOf(current.own));
  const [values, setValues] = useState(own);
  const [isForced, setForced] = useState(false);
  const before = effectiveOf(current);
  const changed = KEYS.filter((key) => values[key] !== own[key]);
  const startsImport = changed.includes("mode") && values.mode === "IMPORT";
  const change = { subject, values, changed, force: startsImport && isForced };

  const preview = async (dryRun: Call): Promise<ReactNode> => {
    const after = effectiveOf(await dryRun("Schemas/UpdateSchemaSettings", updateRequest(change)));
    const effect = (key: Key): string =>
      before[key] === after[key] ? `Stays ${after[key]}` : `${before[key]} → ${after[key]}`;
    const items = Object.fromEntries(changed.map((key) => [SETTINGS[key].label, effect(key)]));
    return <Details items={items} />;
  };
  const field = (key: Key): JSX.Element => {
    const { label, values: meanings } = SETTINGS[key];
    // The API tells what is inherited only while nothing is set here.
    const inherited = own[key] ? "" : before[key];
    const unset = `${subject ? "Inherited" : "Default"}${inherited && ` (${inherited})`}`;
    const words = Object.keys(meanings).map((word) => [word, word]);
    return (
      <SelectField<string>
        key={key}
        label={label}
        hint={meanings[values[key] || inherited]}
        options={{ "": unset, ...Object.fromEntries(words) }}
        value={values[key]}
        onChange={(value) => setValues({ ...values, [key]: value })}
      />
    );
  };

  return (
    <ActionDialog
      title={props.title}
      submitLabel="Save"
      isReady={changed.length > 0}
      command={updateCommand(change)}
      preview={preview}
      submit={async (send) => {
        await send("Schemas/UpdateSchemaSettings", updateRequest(change));
        return "Changed the settings";
      }}
      onClose={props.onClose}
    >
      {!subject && <p className="muted">They apply wherever a subject or a context sets none.</p>}
      {KEYS.map(field)}
      {startsImport && (
        <Checkbox label="Import beside existing schemas" value={isForced} onChange={setForced} />
      )}
    </ActionDialog>
  );
}

function SettingsDialog(props: DialogProps): JSX.Element {
  const query = useQuery("Schemas/GetSchemaSettings", { subject: props.subject }, 0);
  if (query.data) return <SettingsForm {...props} current={query.data} />;
  return (
    <Dialog title={props.title} onClose={props.onClose}>
      <Loaded query={query}>{() => null}</Loaded>
    </Dialog>
  );
}

export function SettingsButton({ subject }: { subject: string }): JSX.Element {
  const title = subject ? "Subject settings" : "Registry settings";
  return (
    <ActionButton label={subject ? "Settings" : title}>
      {(close) => <SettingsDialog title={title} subject={subject} onClose={close} />}
    </ActionButton>
  );
}
