// SPDX-License-Identifier: Apache-2.0
// Every change goes through an ActionDialog: a form, a preview of what will happen, and the
// equivalent command.
import { useEffect, useId, useRef, useState } from "react";
import type { FormEvent, ReactNode } from "react";

import { ApiError } from "../api/client";
import { refresh } from "../api/query";
import { useSession } from "../api/session";
import { Command } from "./Command";
import { Button, TextField } from "./controls";
import type { ButtonProps } from "./controls";
import { Loading, Notice, WhyDenied } from "./states";
import { toast } from "./toasts";

interface DialogProps {
  title: string;
  isWide?: boolean;
  onClose: () => void;
  children: ReactNode;
}

export function Dialog({ title, isWide, onClose, children }: DialogProps): JSX.Element {
  const dialog = useRef<HTMLDialogElement>(null);
  const titleId = useId();
  useEffect(() => {
    const opener = document.activeElement as HTMLElement | null;
    dialog.current?.showModal();
    dialog.current?.querySelector<HTMLElement>("input, select, textarea")?.focus();
    return () => opener?.focus();
  }, []);
  return (
    <dialog
      ref={dialog}
      className={isWide ? "wide" : undefined}
      aria-labelledby={titleId}
      onCancel={onClose}
    >
      <header>
        <h2 id={titleId}>{title}</h2>
        <Button kind="quiet" icon="close" aria-label="Close" onClick={onClose} />
      </header>
      {children}
    </dialog>
  );
}

interface ActionButtonProps extends Omit<ButtonProps, "children"> {
  label: string;
  // The dialog, which is mounted anew each time.
  children: (close: () => void) => ReactNode;
}

export function ActionButton({ label, children, ...rest }: ActionButtonProps): JSX.Element {
  const [isOpen, setOpen] = useState(false);
  const readOnly = useSession().read_only && { disabled: true, title: "This console is read-only" };
  return (
    <>
      <Button {...rest} {...readOnly} onClick={() => setOpen(true)}>
        {label}
      </Button>
      {isOpen && children(() => setOpen(false))}
    </>
  );
}

const PREVIEW_DELAY_MS = 150;
const PREVIEW_RETRY_MS = 2000;

interface Preview {
  command: string;
  content?: ReactNode;
  error?: ApiError;
}

interface ActionDialogProps extends Omit<DialogProps, "children"> {
  submitLabel: string;
  // It identifies the request: the preview is loaded again when it changes.
  command: string;
  // False while the form is incomplete.
  isReady?: boolean;
  isDestructive?: boolean;
  // A name that must be typed first.
  confirmation?: string;
  // What would happen, from a call with validate_only. Nothing is submitted before it is shown.
  preview?: (signal: AbortSignal) => Promise<ReactNode>;
  // Returns the text of the confirmation.
  submit: () => Promise<string>;
  children?: ReactNode;
}

function usePreview({ command, isReady = true, preview }: ActionDialogProps): Preview | undefined {
  const [shown, setShown] = useState<Preview>();
  const latest = useRef(preview);
  latest.current = preview;
  useEffect(() => {
    if (!isReady) return undefined;
    const cancel = new AbortController();
    const load = async (): Promise<void> => {
      const outcome: Omit<Preview, "command"> | undefined = await latest
        .current?.(cancel.signal)
        .then(
          (content) => ({ content }),
          (thrown) => ({ error: ApiError.from(thrown) }),
        );
      if (cancel.signal.aborted) return;
      setShown({ command, ...outcome });
      if (outcome?.error?.isTransient) timer = setTimeout(load, PREVIEW_RETRY_MS);
    };
    let timer = setTimeout(load, PREVIEW_DELAY_MS);
    return () => {
      clearTimeout(timer);
      cancel.abort();
    };
  }, [command, isReady]);
  return isReady && shown?.command === command ? shown : undefined;
}

export function ActionDialog(props: ActionDialogProps): JSX.Element {
  const { command, confirmation, isReady = true, onClose } = props;
  const preview = usePreview(props);
  const [typed, setTyped] = useState("");
  const [isBusy, setBusy] = useState(false);
  const [failure, setFailure] = useState<Preview>();
  const error = (failure?.command === command && failure.error) || preview?.error;
  const isPreviewed = !props.preview || (preview !== undefined && !preview.error);
  const isConfirmed = confirmation === undefined || [typed, typed.trim()].includes(confirmation);
  const maySubmit = isReady && isPreviewed && isConfirmed && !isBusy;

  const submit = async (event: FormEvent): Promise<void> => {
    event.preventDefault();
    if (!maySubmit) return;
    setBusy(true);
    try {
      toast(await props.submit());
      onClose();
      refresh();
    } catch (thrown) {
      setFailure({ command, error: ApiError.from(thrown) });
      setBusy(false);
    }
  };

  return (
    <Dialog title={props.title} isWide={props.isWide} onClose={onClose}>
      <form className="stack" onSubmit={submit}>
        {props.children}
        {props.preview && isReady && !preview && <Loading />}
        {preview?.content && <div className="preview stack">{preview.content}</div>}
        {error && (
          <Notice tone="bad">
            {error.message} <WhyDenied error={error} />
          </Notice>
        )}
        {confirmation !== undefined && (
          <TextField label={`Type ${confirmation} to confirm`} value={typed} onChange={setTyped} />
        )}
        <div className="field">
          <span className="muted">Equivalent command</span>
          <Command line={command} />
        </div>
        <footer className="row">
          <Button onClick={onClose}>Cancel</Button>
          <Button
            type="submit"
            kind={props.isDestructive ? "danger" : "primary"}
            disabled={!maySubmit}
          >
            {props.submitLabel}
          </Button>
        </footer>
      </form>
    </Dialog>
  );
}
