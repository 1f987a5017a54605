// SPDX-License-Identifier: Apache-2.0
// Every change goes through an ActionDialog: a form, a preview of what will happen, and the
// equivalent command.
import { useEffect, useId, useRef, useState } from "react";
import type { FormEvent, ReactNode, SyntheticEvent } from "react";

import { ApiError } from "../api/client";
import { Consent } from "../api/consent";
import type { Call } from "../api/consent";
import { refresh } from "../api/query";
import { useSession } from "../api/session";
import { withYes } from "../text/shell";
import { Command } from "./Command";
import { Button, TextField } from "./controls";
import type { ButtonProps } from "./controls";
import { EffectView } from "./EffectView";
import { Loading, Notice, WhyDenied } from "./states";
import { toast, toastFailure } from "./toasts";
import { usePreview } from "./usePreview";
import type { LoadPreview } from "./usePreview";

interface DialogProps {
  title: string;
  isWide?: boolean;
  onClose: () => void;
  children: ReactNode;
}

// Escape also closes a list of suggestions or a file chooser. So after the user has entered
// something, it only warns the first time.
export function Dialog({ title, isWide, onClose, children }: DialogProps): JSX.Element {
  const dialog = useRef<HTMLDialogElement>(null);
  const titleId = useId();
  const [form, setForm] = useState<"untouched" | "edited" | "warned">("untouched");
  const cancel = (event: SyntheticEvent): void => {
    if (event.target !== dialog.current || form !== "edited") return;
    event.preventDefault();
    setForm("warned");
  };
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
      onChange={() => setForm("edited")}
      onCancel={cancel}
      onClose={(event) => event.target === dialog.current && onClose()}
    >
      <header>
        <h2 id={titleId}>{title}</h2>
        <Button kind="quiet" icon="close" aria-label="Close" onClick={onClose} />
      </header>
      {children}
      {form === "warned" && (
        <div className="escape-warning">
          <Notice tone="warning">Press Escape again to discard what you have entered.</Notice>
        </div>
      )}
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

const CHANGED = "This was not done, because the cluster has changed since the preview.";
const MAYBE_DONE = "The change may have been made. Check that before you try again.";

interface ActionDialogProps extends Omit<DialogProps, "children"> {
  submitLabel: string;
  // It identifies the request: the preview is loaded again when it changes.
  command: string;
  // False while the form is incomplete.
  isReady?: boolean;
  // The action's name says that it destroys. For any other, the preview's effect tells.
  isDestructive?: boolean;
  // A name that must be typed first, if the action is destructive or its effect requires consent.
  confirmation?: string;
  // What would happen, besides the effect. Nothing is submitted before it is shown.
  preview?: LoadPreview;
  // Sends the requests that were previewed, and returns the text of the confirmation.
  submit: (send: Call) => Promise<string>;
  // What to tell the user if the request may have succeeded, but no response says so.
  maybeDone?: string;
  // A field that is shown below the error, if it offers a way past it.
  remedy?: (error?: ApiError) => ReactNode;
  children?: ReactNode;
}

function failureText(error: ApiError, maybeDone = MAYBE_DONE): string {
  if (error.isConsentRequired) return CHANGED;
  return error.isOutcomeUnknown ? `${maybeDone} (${error.message})` : error.message;
}

function useIsMounted(): { current: boolean } {
  const isMounted = useRef(true);
  useEffect(
    () => () => {
      isMounted.current = false;
    },
    [],
  );
  return isMounted;
}

interface Submission {
  isBusy: boolean;
  // Of the last attempt with the present command.
  failure?: ApiError;
  // How many previews the cluster has refused as outdated.
  outdated: number;
  start: (consent: Consent) => Promise<void>;
}

function useSubmission(props: ActionDialogProps): Submission {
  const [isBusy, setBusy] = useState(false);
  const [failed, setFailed] = useState<{ command: string; error: ApiError }>();
  const [outdated, setOutdated] = useState(0);
  // The user, or a refresh of the page behind it, may close the dialog before the response comes.
  const isOpen = useIsMounted();
  const start = async (consent: Consent): Promise<void> => {
    setBusy(true);
    setFailed(undefined);
    try {
      toast(await props.submit(consent.send));
      if (isOpen.current) props.onClose();
      refresh();
    } catch (thrown) {
      const error = ApiError.from(thrown);
      if (!isOpen.current) toastFailure(`${props.title}: ${failureText(error, props.maybeDone)}`);
      if (error.isConsentRequired) setOutdated(outdated + 1);
      setFailed({ command: props.command, error });
      setBusy(false);
    }
  };
  const failure = failed?.command === props.command ? failed.error : undefined;
  return { isBusy, failure, outdated, start };
}

export function ActionDialog(props: ActionDialogProps): JSX.Element {
  const { command, isReady = true, onClose } = props;
  const { isBusy, failure, outdated, start } = useSubmission(props);
  const preview = usePreview(isReady ? `${outdated} ${command}` : undefined, props.preview);
  const [typed, setTyped] = useState("");
  useEffect(() => setTyped(""), [outdated]);

  const consent = props.preview ? preview?.consent : new Consent();
  const effects = consent?.effects ?? [];
  const needsConsent = effects.some((effect) => effect.is_consent_required);
  const isDangerous = props.isDestructive || effects.some(({ losses }) => losses.length > 0);
  const confirmation = props.isDestructive || needsConsent ? props.confirmation : undefined;
  const isConfirmed = confirmation === undefined || [typed, typed.trim()].includes(confirmation);
  const maySubmit = isReady && consent !== undefined && isConfirmed && !isBusy;
  const submit = (event: FormEvent): void => {
    event.preventDefault();
    if (maySubmit) void start(consent);
  };

  return (
    <Dialog title={props.title} isWide={props.isWide} onClose={onClose}>
      <form className="stack" onSubmit={submit}>
        {props.children}
        {props.preview && isReady && !preview && <Loading />}
        <EffectView effects={effects} />
        {preview?.content && <div className="preview stack">{preview.content}</div>}
        {failure && (
          <Notice tone="bad">
            {failureText(failure, props.maybeDone)} <WhyDenied error={failure} />
            {failure.isConsentRequired && consent && "Read the new preview, and confirm again."}
          </Notice>
        )}
        {preview?.error && (
          <Notice tone="bad">
            {preview.error.message} <WhyDenied error={preview.error} />
          </Notice>
        )}
        {props.remedy?.(failure ?? preview?.error)}
        {confirmation !== undefined && (
          <TextField label={`Type ${confirmation} to confirm`} value={typed} onChange={setTyped} />
        )}
        <div className="field">
          <span className="muted">Equivalent command</span>
          <Command line={needsConsent ? withYes(command) : command} />
        </div>
        <footer className="row">
          {/* A request that has been sent cannot be cancelled. */}
          <Button onClick={onClose}>{isBusy ? "Close" : "Cancel"}</Button>
          <Button type="submit" kind={isDangerous ? "danger" : "primary"} disabled={!maySubmit}>
            {props.submitLabel}
          </Button>
        </footer>
      </form>
    </Dialog>
  );
}
