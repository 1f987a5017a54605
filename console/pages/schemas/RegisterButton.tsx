// SPDX-License-Identifier: Apache-2.0
// Adds a version to a subject, or creates a subject with its first one.
import { useState } from "react";
import type { ReactNode } from "react";
import type { TestCompatibilityResponse } from "weir-api";

import { ApiError, call } from "../../api/client";
import type { Call } from "../../api/consent";
import { ActionButton, ActionDialog } from "../../ui/actions";
import { Checkbox, TextField } from "../../ui/controls";
import { href, navigate } from "../../ui/location";
import { draftOf, isComplete, schemaCommand, schemaOf } from "./schemaDraft";
import type { SchemaDraft } from "./schemaDraft";
import { SchemaFields } from "./SchemaFields";
import { Incompatibilities, verdictOf } from "./schemaParts";

interface RegisterProps {
  // The fields' first values.
  subject?: string;
  draft?: SchemaDraft;
}

function RegisterDialog(props: RegisterProps & { onClose: () => void }): JSX.Element {
  const [typedSubject, setSubject] = useState(props.subject ?? "");
  const [draft, setDraft] = useState(props.draft ?? draftOf());
  const [normalize, setNormalize] = useState(false);
  const [conflict, setConflict] = useState<[string, TestCompatibilityResponse]>();
  // A subject may begin or end with a blank, but one that is typed so is a slip.
  const subject = typedSubject === props.subject ? typedSubject : typedSubject.trim();
  const schema = schemaOf(draft);
  const command = schemaCommand(["register", normalize && "--normalize"], subject, draft);

  // A registration says in one long sentence what a compatibility test lists.
  const explain = async (error: ApiError, signal: AbortSignal): Promise<never> => {
    if (error.code !== "invalid_argument") throw error;
    const tested = await call("Schemas/TestCompatibility", { subject, schema }, signal).catch(
      () => undefined,
    );
    if (!tested || tested.compatible) throw error;
    setConflict([command, tested]);
    throw new Error(verdictOf(tested));
  };
  const preview = async (dryRun: Call, signal: AbortSignal): Promise<ReactNode> => {
    const { created, version } = await dryRun("Schemas/RegisterSchema", {
      subject,
      schema,
      normalize,
    }).catch((thrown) => explain(ApiError.from(thrown), signal));
    return (
      <p>
        {created
          ? `This will be version ${version?.version} of the subject.`
          : `The subject has this schema already, as version ${version?.version}.`}
      </p>
    );
  };
  const submit = async (send: Call): Promise<string> => {
    const registered = await send("Schemas/RegisterSchema", { subject, schema, normalize });
    const { version, id, subject: canonical = subject } = registered.version ?? {};
    navigate(href(["schemas", canonical], { version: String(version) }));
    return `${registered.created ? "Registered" : "Found"} version ${version}, with the id ${id}`;
  };

  return (
    <ActionDialog
      title="Register a schema"
      submitLabel="Register"
      isWide
      isReady={subject !== "" && isComplete(draft)}
      command={command}
      preview={preview}
      submit={submit}
      onClose={props.onClose}
    >
      <SchemaFields draft={draft} onChange={setDraft}>
        <TextField
          label="Subject"
          hint="Serializers look for TOPIC-key and TOPIC-value."
          value={typedSubject}
          onChange={setSubject}
        />
      </SchemaFields>
      <Checkbox label="Store it in its normalized form" value={normalize} onChange={setNormalize} />
      {conflict?.[0] === command && <Incompatibilities tested={conflict[1]} />}
    </ActionDialog>
  );
}

export function RegisterButton(
  props: RegisterProps & { label: string; disabled?: boolean },
): JSX.Element {
  const { label, disabled, ...first } = props;
  return (
    <ActionButton label={label} icon="plus" kind="primary" disabled={disabled}>
      {(close) => <RegisterDialog {...first} onClose={close} />}
    </ActionButton>
  );
}
