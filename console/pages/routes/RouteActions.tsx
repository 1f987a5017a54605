// SPDX-License-Identifier: Apache-2.0
import { useState } from "react";
import type { Route, RoutePartition } from "weir-api";

import { idOf, plural } from "../../text/format";
import { operands, weir } from "../../text/shell";
import { ActionButton, ActionDialog } from "../../ui/actions";
import { href, navigate } from "../../ui/location";
import { Notice } from "../../ui/states";

interface DialogProps {
  route: Route;
  onClose: () => void;
}

const SWITCHES = {
  pause: {
    label: "Pause",
    done: "Paused",
    method: "Routes/PauseRoute",
    effect:
      "The route keeps its position. It misses the records that the source deletes meanwhile.",
  },
  resume: {
    label: "Resume",
    done: "Resumed",
    method: "Routes/ResumeRoute",
    effect: "The route continues from its position.",
  },
} as const;

type Verb = keyof typeof SWITCHES;

function SwitchDialog({ route, verb, onClose }: DialogProps & { verb: Verb }): JSX.Element {
  const { label, done, method, effect } = SWITCHES[verb];
  const { name } = route;
  return (
    <ActionDialog
      title={`${label} route`}
      submitLabel={`${label} route`}
      command={weir("route", verb, operands(idOf(name)))}
      preview={async (dryRun) => {
        await dryRun(method, { name });
        return effect;
      }}
      submit={async (send) => {
        await send(method, { name });
        return `${done} the route ${idOf(name)}`;
      }}
      onClose={onClose}
    />
  );
}

function DeleteDialog({ route, onClose }: DialogProps): JSX.Element {
  const { name } = route;
  return (
    <ActionDialog
      title="Delete route"
      submitLabel="Delete route"
      isDestructive
      command={weir("route", "delete", operands(idOf(name)))}
      preview={async (dryRun) => {
        await dryRun("Routes/DeleteRoute", { name });
        return <p>The records in its targets stay.</p>;
      }}
      submit={async (send) => {
        await send("Routes/DeleteRoute", { name });
        navigate(href(["routes"]));
        return `Deleted the route ${idOf(name)}`;
      }}
      onClose={onClose}
    />
  );
}

interface HeldProps {
  route: Route;
  // The partitions in which a record holds the route.
  held: RoutePartition[];
}

function SkipDialog({ route, held, onClose }: DialogProps & HeldProps): JSX.Element {
  const { name } = route;
  // The page refreshes, but only the records that the dialog has shown may be skipped.
  const [shown] = useState(held);
  const ranges = shown.map(({ partition, position }) => ({
    partition,
    start_offset: position,
    end_offset: String(BigInt(position) + 1n),
  }));
  const records = plural(shown.length, "record");
  return (
    <ActionDialog
      title="Skip held records"
      submitLabel="Skip records"
      isDestructive
      command={weir("route", "skip", operands(idOf(name)))}
      preview={async (dryRun) => {
        await dryRun("Routes/SkipRouteRecords", { name, ranges });
        return (
          <Notice tone="warning">
            The route goes on without {records}, which {route.source} keeps.
            <ul>
              {shown.map(({ partition, stuck_reason }) => (
                <li key={partition}>
                  Partition {partition}: {stuck_reason}.
                </li>
              ))}
            </ul>
          </Notice>
        );
      }}
      submit={async (send) => {
        await send("Routes/SkipRouteRecords", { name, ranges });
        return `Skipped ${records}`;
      }}
      onClose={onClose}
    />
  );
}

export function RouteActions({ route, held }: HeldProps): JSX.Element {
  const verb = route.state === "STATE_PAUSED" ? "resume" : "pause";
  return (
    <>
      <ActionButton
        key={verb}
        label={SWITCHES[verb].label}
        icon={verb === "pause" ? "pause" : "play"}
      >
        {(close) => <SwitchDialog route={route} verb={verb} onClose={close} />}
      </ActionButton>
      {held.length > 0 && (
        <ActionButton label="Skip held records">
          {(close) => <SkipDialog route={route} held={held} onClose={close} />}
        </ActionButton>
      )}
      <ActionButton label="Delete" kind="danger">
        {(close) => <DeleteDialog route={route} onClose={close} />}
      </ActionButton>
    </>
  );
}
