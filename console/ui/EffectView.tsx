// SPDX-License-Identifier: Apache-2.0
// What a change destroys and whom it affects, in the cluster's words.
import type { Effect } from "weir-api";

import { Notice } from "./states";

function Sentences({ label, items }: { label: string; items: string[] }): JSX.Element | null {
  if (items.length === 0) return null;
  return (
    <ul className="effect" aria-label={label}>
      {items.map((item, index) => (
        <li key={index}>{item}</li>
      ))}
    </ul>
  );
}

export function EffectView({ effects }: { effects: Effect[] }): JSX.Element | null {
  const losses = effects.flatMap((each) => each.losses).map((loss) => `This ${loss.description}.`);
  const dependents = effects
    .flatMap((each) => each.dependents)
    .map(({ description }) => `${description.charAt(0).toUpperCase()}${description.slice(1)}.`);
  if (losses.length + dependents.length === 0) return null;
  return (
    <Notice tone="warning">
      <Sentences label="Losses" items={losses} />
      <Sentences label="Affected" items={dependents} />
    </Notice>
  );
}
