// SPDX-License-Identifier: Apache-2.0
// Soft-deletes a subject or a version, or destroys one that is soft-deleted already.
import { useState } from "react";
import type { ReactNode } from "react";
import type { ProducedSchema, SchemaVersion } from "weir-api";

import { call } from "../../api/client";
import type { Call } from "../../api/consent";
import { count, plural } from "../../text/format";
import { operands, weir } from "../../text/shell";
import { ActionButton, ActionDialog } from "../../ui/actions";
import { href, navigate } from "../../ui/location";
import { Notice } from "../../ui/states";

const LISTED_MAX = 50;

interface DeleteProps {
  // For a whole subject, its latest version.
  of: SchemaVersion;
  isWholeSubject?: boolean;
  // Whether the subject has no version beyond these.
  isAll: boolean;
}

// As in "ids 4, 7".
function listed(noun: string, items: (number | string)[]): string {
  const more = items.length > LISTED_MAX ? ` and ${count(items.length - LISTED_MAX)} more` : "";
  return `${noun}${items.length === 1 ? "" : "s"} ${items.slice(0, LISTED_MAX).join(", ")}${more}`;
}

function RecentUse({ uses }: { uses: ProducedSchema[] }): JSX.Element | null {
  if (uses.length === 0) return null;
  const versions = [...new Set(uses.map(({ version }) => version))].sort((a, b) => a - b);
  const topics = [...new Set(uses.map(({ topic }) => topic))];
  return (
    <Notice tone="warning">
      Records with {listed("version", versions)} were recently produced to the{" "}
      {listed("topic", topics)}.
    </Notice>
  );
}

function DeleteDialog(props: DeleteProps & { onClose: () => void }): JSX.Element {
  const { of, isWholeSubject, onClose } = props;
  const { subject } = of;
  // A soft deletion by someone else must not turn an open dialog into a permanent one.
  const [permanent] = useState(of.deleted);
  const request = { subject, version: isWholeSubject ? 0 : of.version, permanent };
  const what = isWholeSubject ? "subject" : `version ${of.version}`;

  const preview = async (dryRun: Call, signal: AbortSignal): Promise<ReactNode> => {
    const [planned, usage] = await Promise.all([
      dryRun("Schemas/DeleteSchemas", request),
      call("SchemaUsage/ListSchemaUsage", { subject }, signal),
    ]);
    return (
      <>
        {permanent ? (
          <p>
            It cannot be undone. If an import or a mirror brings a destroyed id again, older records
            are misread.
          </p>
        ) : (
          <p>
            A soft-deleted version is hidden from clients’ lists and from compatibility checks, but
            its records can still be decoded.
          </p>
        )}
        <RecentUse uses={usage.schemas.filter((use) => planned.versions.includes(use.version))} />
      </>
    );
  };
  const submit = async (send: Call): Promise<string> => {
    const { versions } = await send("Schemas/DeleteSchemas", request);
    if (permanent && props.isAll) navigate(href(["schemas"]));
    return `${permanent ? "Destroyed" : "Soft-deleted"} ${plural(versions.length, "version")}`;
  };

  return (
    <ActionDialog
      title={permanent ? `Delete ${what} permanently` : `Delete ${what}`}
      submitLabel={permanent ? "Delete permanently" : "Soft-delete"}
      isDestructive
      confirmation={permanent ? subject : undefined}
      command={weir(
        ["schema", "delete", !isWholeSubject && `--version=${of.version}`],
        permanent && "--permanent",
        operands(subject),
      )}
      preview={preview}
      submit={submit}
      onClose={onClose}
    />
  );
}

export function DeleteButton(props: DeleteProps): JSX.Element {
  const label = props.isWholeSubject ? "Delete subject" : "Delete";
  return (
    <ActionButton label={props.of.deleted ? `${label} permanently` : label} kind="danger">
      {(close) => <DeleteDialog {...props} onClose={close} />}
    </ActionButton>
  );
}
