// SPDX-License-Identifier: Apache-2.0
// The fields of a new mirror.
import { useState } from "react";
import type { ChangeEvent } from "react";

import { Checkbox, Field, SelectField, TextField } from "../../ui/controls";
import { MECHANISMS, NO_FILE, replicationFactorOf, throttleOf } from "./mirrorDraft";
import type { MirrorDraft, PemFile } from "./mirrorDraft";
import { TopicsField } from "./mirrorParts";

const PEM_BYTES_MAX = 1 << 20;

interface DraftProps {
  draft: MirrorDraft;
  edit: (change: Partial<MirrorDraft>) => void;
}

interface PemFieldProps {
  label: string;
  hint: string;
  kind?: "CERTIFICATE" | "PRIVATE KEY";
  onChange: (file: PemFile) => void;
}

// A file often has a certificate and its key, and a mirror's certificates are no secret.
function blocksOf(pem: string, kind: string): string {
  const block = new RegExp(`-----BEGIN ([A-Z ]*${kind})-----[^]*?-----END \\1-----`, "g");
  return (pem.match(block) ?? []).map((each) => `${each}\n`).join("");
}

// A private key is chosen as a file, so that it is never on the screen.
function PemField({ label, hint, kind = "CERTIFICATE", onChange }: PemFieldProps): JSX.Element {
  const [error, setError] = useState("");
  const read = async (event: ChangeEvent<HTMLInputElement>): Promise<void> => {
    const file = event.target.files?.[0];
    const whole = file && file.size <= PEM_BYTES_MAX ? await file.text().catch(() => "") : "";
    const text = blocksOf(whole, kind);
    setError(file && !text ? `Choose a PEM file with a ${kind.toLowerCase()}.` : "");
    onChange(file && text ? { name: file.name, text } : NO_FILE);
  };
  return (
    <Field label={label} hint={hint} error={error}>
      <input type="file" className="mirror-file" aria-invalid={error !== ""} onChange={read} />
    </Field>
  );
}

function TlsFields({ draft, edit }: DraftProps): JSX.Element {
  // File inputs that are shown again are empty.
  const noFiles = { ca: NO_FILE, certificate: NO_FILE, privateKey: NO_FILE };
  return (
    <>
      <Checkbox
        label="Connect with TLS"
        value={draft.tls}
        onChange={(tls) => edit({ tls, ...noFiles })}
      />
      {draft.tls && (
        <div className="fields">
          <PemField
            label="Certificate authorities"
            hint="Optional. The default is the system’s."
            onChange={(ca) => edit({ ca })}
          />
          <PemField
            label="Client certificate"
            hint="Optional."
            onChange={(certificate) => edit({ certificate })}
          />
          <PemField
            label="Private key"
            kind="PRIVATE KEY"
            hint="Of the client certificate, unencrypted."
            onChange={(privateKey) => edit({ privateKey })}
          />
        </div>
      )}
    </>
  );
}

type TextKey = {
  [K in keyof MirrorDraft]: string extends MirrorDraft[K] ? K : never;
}[keyof MirrorDraft];

interface DraftFieldProps extends DraftProps {
  name: TextKey;
  label: string;
  placeholder?: string;
  hint?: string;
  error?: string | false;
}

function DraftField({ draft, edit, name, ...rest }: DraftFieldProps): JSX.Element {
  return <TextField {...rest} value={draft[name]} onChange={(value) => edit({ [name]: value })} />;
}

// Without "new-password", a browser would fill in the password of the console's own login.
function SecretField({ draft, edit, name, ...rest }: DraftFieldProps): JSX.Element {
  return (
    <TextField
      {...rest}
      type="password"
      autoComplete="new-password"
      value={draft[name]}
      onChange={(value) => edit({ [name]: value })}
    />
  );
}

function LoginFields(props: DraftProps): JSX.Element {
  const { mechanism } = props.draft;
  const isOauth = mechanism === "MECHANISM_OAUTHBEARER";
  return (
    <div className="fields">
      <SelectField
        label="SASL mechanism"
        options={MECHANISMS}
        value={mechanism}
        onChange={(value) => props.edit({ mechanism: value })}
      />
      {mechanism !== "MECHANISM_UNSPECIFIED" && (
        <>
          <DraftField {...props} name="user" label={isOauth ? "Client id" : "User"} />
          <SecretField {...props} name="password" label={isOauth ? "Client secret" : "Password"} />
        </>
      )}
      {isOauth && (
        <>
          <DraftField
            {...props}
            name="tokenUrl"
            label="Token endpoint"
            hint="Without one, the secret is the token."
          />
          <DraftField {...props} name="tokenScope" label="Scope" placeholder="None" />
          <DraftField {...props} name="saslExtensions" label="SASL extensions" placeholder="None" />
        </>
      )}
    </div>
  );
}

export function SourceFields(props: DraftProps): JSX.Element {
  return (
    <>
      <DraftField
        {...props}
        name="servers"
        label="Bootstrap servers"
        placeholder="kafka-1:9092, kafka-2:9092"
        hint="Every node of this cluster must be able to reach all of the source’s brokers."
      />
      <TlsFields {...props} />
      <LoginFields {...props} />
    </>
  );
}

function RegistryFields(props: DraftProps): JSX.Element {
  return (
    <div className="fields">
      <DraftField
        {...props}
        name="registryUrl"
        label="Schema registry URL"
        placeholder="Copy no schemas"
      />
      {props.draft.registryUrl && (
        <>
          <DraftField {...props} name="registryUser" label="Registry user" placeholder="None" />
          <SecretField {...props} name="registryPassword" label="Registry password" />
        </>
      )}
    </div>
  );
}

function MoreOptions(props: DraftProps): JSX.Element {
  const { draft, edit } = props;
  return (
    <div className="stack">
      <div className="fields">
        <DraftField {...props} name="excludedTopics" label="Except topics" placeholder="None" />
        <DraftField {...props} name="groups" label="Groups" placeholder="All groups" />
        <DraftField {...props} name="excludedGroups" label="Except groups" placeholder="None" />
      </div>
      <RegistryFields {...props} />
      <PemField
        label="Certificate authorities for HTTPS"
        hint="Optional. For the schema registry and the token endpoint."
        onChange={(httpCa) => edit({ httpCa })}
      />
      <div className="fields">
        <DraftField
          {...props}
          name="throttle"
          label="Throttle for each node"
          placeholder="No limit"
          error={throttleOf(draft) === undefined && "Enter a rate with its unit, as in 50 MB/s."}
        />
        <DraftField
          {...props}
          name="replicationFactor"
          label="Replication factor"
          placeholder="The cluster’s default"
          error={replicationFactorOf(draft) === undefined && "Enter a whole number above 0."}
        />
      </div>
      <Checkbox
        label="Copy ACLs"
        value={draft.copiesAcls}
        onChange={(copiesAcls) => edit({ copiesAcls })}
      />
      <Checkbox
        label="Copy quotas"
        value={draft.copiesQuotas}
        onChange={(copiesQuotas) => edit({ copiesQuotas })}
      />
      <Checkbox
        label="Delete records here when the source deletes them"
        value={draft.followsDeletions}
        onChange={(followsDeletions) => edit({ followsDeletions })}
      />
      <Checkbox
        label="Skip records that expire before they are copied, instead of stopping"
        value={draft.skipsExpired}
        onChange={(skipsExpired) => edit({ skipsExpired })}
      />
    </div>
  );
}

export function CopyFields(props: DraftProps): JSX.Element {
  return (
    <>
      <TopicsField value={props.draft.topics} onChange={(topics) => props.edit({ topics })} />
      <details>
        <summary>More options</summary>
        <MoreOptions {...props} />
      </details>
    </>
  );
}
