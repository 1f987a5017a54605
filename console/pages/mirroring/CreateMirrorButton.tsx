// SPDX-License-Identifier: Apache-2.0
import { useEffect, useRef, useState } from "react";
import type { CheckMirrorResponse } from "weir-api";

import { ApiError, call } from "../../api/client";
import type { RequestOf } from "../../api/client";
import { ActionButton, ActionDialog } from "../../ui/actions";
import { Button, TextField } from "../../ui/controls";
import { href, navigate } from "../../ui/location";
import { Loading, Notice, WhyDenied } from "../../ui/states";
import { CheckReport } from "./CheckReport";
import { CopyFields, SourceFields } from "./draftFields";
import { EMPTY_DRAFT, commandOf, isComplete, requestOf } from "./mirrorDraft";
import type { MirrorDraft } from "./mirrorDraft";

interface Check {
  // Both are absent while it runs.
  report?: CheckMirrorResponse;
  error?: ApiError;
}

// Unlike a preview, it waits for a click. Otherwise each key would send the password to a
// half-typed address, or a half-typed password to the source. A change discards the result.
function useCheck(request: RequestOf<"Mirrors/CheckMirror">): [Check | undefined, () => void] {
  const key = JSON.stringify(request);
  const [check, setCheck] = useState<Check & { key: string }>();
  const running = useRef<AbortController>();
  useEffect(
    () => () => {
      running.current?.abort();
      setCheck(undefined);
    },
    [key],
  );
  const start = async (): Promise<void> => {
    const { signal } = (running.current = new AbortController());
    setCheck({ key });
    const outcome = await call("Mirrors/CheckMirror", request, signal).then(
      (report) => ({ report }),
      (thrown) => ({ error: ApiError.from(thrown) }),
    );
    if (!signal.aborted) setCheck({ key, ...outcome });
  };
  return [check?.key === key ? check : undefined, start];
}

function CreateMirrorDialog({ onClose }: { onClose: () => void }): JSX.Element {
  const [name, setName] = useState("");
  const [draft, setDraft] = useState(EMPTY_DRAFT);
  const edit = (change: Partial<MirrorDraft>): void => setDraft((old) => ({ ...old, ...change }));
  const request = requestOf(draft);
  const [check, startCheck] = useCheck(request);
  const isChecking = check !== undefined && !check.report && !check.error;
  return (
    <ActionDialog
      isWide
      title="Create mirror"
      submitLabel="Create mirror"
      command={commandOf(name, draft)}
      isReady={name !== "" && isComplete(draft) && check?.report !== undefined}
      submit={async (send) => {
        await send("Mirrors/CreateMirror", { name: `mirrors/${name}`, ...request });
        navigate(href(["mirrors", name]));
        return `Created the mirror ${name}`;
      }}
      onClose={onClose}
    >
      <TextField label="Name" value={name} onChange={(value) => setName(value.trim())} />
      <SourceFields draft={draft} edit={edit} />
      <CopyFields draft={draft} edit={edit} />
      <div className="row">
        <Button disabled={!isComplete(draft) || isChecking} onClick={startCheck}>
          Check source
        </Button>
        {!check && <span className="muted">Check it first. That copies nothing yet.</span>}
      </div>
      {isChecking && <Loading />}
      {check?.report && <CheckReport report={check.report} />}
      {check?.error && (
        <Notice tone="bad">
          {check.error.message} <WhyDenied error={check.error} />
        </Notice>
      )}
    </ActionDialog>
  );
}

export function CreateMirrorButton(): JSX.Element {
  return (
    <ActionButton label="Create mirror" kind="primary" icon="plus">
      {(close) => <CreateMirrorDialog onClose={close} />}
    </ActionButton>
  );
}
