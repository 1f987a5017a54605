// SPDX-License-Identifier: Apache-2.0
// The buttons of a mirror and of one of its topics.
import type { Mirror, MirrorTopic } from "weir-api";

import { idOf } from "../../text/format";
import { operands, weir } from "../../text/shell";
import { ActionButton, ActionDialog } from "../../ui/actions";
import { href, navigate } from "../../ui/location";
import { Notice } from "../../ui/states";
import { FailBackDialog } from "./FailBackDialog";
import { isWritable } from "./mirrorParts";
import type { MirrorDialogProps } from "./mirrorParts";
import { CancelPromotionDialog, FailOverDialog, PromoteDialog } from "./promotionDialogs";
import { VerifyButton } from "./VerifyButton";

const SWITCHES = {
  pause: {
    label: "Pause",
    done: "Paused",
    method: "Mirrors/PauseMirror",
    effect:
      "The mirror copies nothing, and its topics stay read-only. Resume it before the source’s " +
      "retention deletes records that it lacks.",
  },
  resume: {
    label: "Resume",
    done: "Resumed",
    method: "Mirrors/ResumeMirror",
    effect: "The mirror continues where it stopped.",
  },
} as const;

type Verb = keyof typeof SWITCHES;

function SwitchDialog({ mirror, verb, onClose }: MirrorDialogProps & { verb: Verb }): JSX.Element {
  const { label, done, method, effect } = SWITCHES[verb];
  const { name } = mirror;
  return (
    <ActionDialog
      title={`${label} mirror`}
      submitLabel={`${label} mirror`}
      command={weir("mirror", verb, operands(idOf(name)))}
      preview={async (dryRun) => {
        await dryRun(method, { name });
        return effect;
      }}
      submit={async (send) => {
        await send(method, { name });
        return `${done} the mirror ${idOf(name)}`;
      }}
      onClose={onClose}
    />
  );
}

function DeleteDialog({ mirror, onClose }: MirrorDialogProps): JSX.Element {
  const { name } = mirror;
  return (
    <ActionDialog
      title="Delete mirror"
      submitLabel="Delete mirror"
      isDestructive
      command={weir("mirror", "delete", operands(idOf(name)))}
      preview={async (dryRun) => {
        await dryRun("Mirrors/DeleteMirror", { name });
        return (
          <Notice tone="warning">
            The mirror and its secrets are deleted, and nothing watches the source for late writes
            any more. Its topics stay.
          </Notice>
        );
      }}
      submit={async (send) => {
        await send("Mirrors/DeleteMirror", { name });
        navigate(href(["mirrors"]));
        return `Deleted the mirror ${idOf(name)}`;
      }}
      onClose={onClose}
    />
  );
}

interface CutoverProps {
  mirror: Mirror;
  // Those that the page shows.
  topics: MirrorTopic[];
  topic?: string;
}

function CutoverButtons({ topics, ...target }: CutoverProps): JSX.Element {
  const isIn = (state: MirrorTopic["state"]): boolean =>
    topics.some((each) => each.state === state);
  return (
    <>
      {topics.length > 0 && <VerifyButton {...target} />}
      {isIn("STATE_MIRRORING") && (
        <ActionButton label="Promote" kind="primary">
          {(close) => <PromoteDialog {...target} onClose={close} />}
        </ActionButton>
      )}
      {isIn("STATE_PROMOTING") && (
        <ActionButton label="Cancel promotion">
          {(close) => <CancelPromotionDialog {...target} onClose={close} />}
        </ActionButton>
      )}
      {!topics.every(isWritable) && (
        <ActionButton label="Fail over">
          {(close) => <FailOverDialog {...target} onClose={close} />}
        </ActionButton>
      )}
      <ActionButton label="Fail back">
        {(close) => <FailBackDialog {...target} onClose={close} />}
      </ActionButton>
    </>
  );
}

export function TopicActions(props: { mirror: Mirror; topic: MirrorTopic }): JSX.Element {
  return <CutoverButtons mirror={props.mirror} topics={[props.topic]} topic={props.topic.topic} />;
}

export function MirrorActions({ mirror, topics }: CutoverProps): JSX.Element {
  const verb = mirror.state === "STATE_PAUSED" ? "resume" : "pause";
  return (
    <>
      {mirror.state !== "STATE_FINISHED" && (
        <ActionButton
          key={verb}
          label={SWITCHES[verb].label}
          icon={verb === "pause" ? "pause" : "play"}
        >
          {(close) => <SwitchDialog mirror={mirror} verb={verb} onClose={close} />}
        </ActionButton>
      )}
      <CutoverButtons mirror={mirror} topics={topics} />
      <ActionButton label="Delete" kind="danger">
        {(close) => <DeleteDialog mirror={mirror} onClose={close} />}
      </ActionButton>
    </>
  );
}
