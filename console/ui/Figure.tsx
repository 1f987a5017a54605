// SPDX-License-Identifier: Apache-2.0
// A figure of the admin API, with the caveats that say that it is not exact and current.
import type { ReactNode } from "react";
import type { Caveat } from "weir-api";

import { count, duration } from "../text/format";
import type { Integer } from "../text/format";
import { Empty, Notice } from "./states";

interface WithCaveats {
  caveats: Caveat[];
}

export function caveatsOf(message: WithCaveats, field: string): Caveat[] {
  return message.caveats.filter((each) => each.field === "" || each.field === field);
}

function explained(caveat: Caveat): string {
  const age = caveat.age_ms === undefined ? "" : ` The figure is ${duration(caveat.age_ms)} old.`;
  return caveat.reason + age;
}

function marked(text: string, caveats: Caveat[]): string {
  const has = (kind: string): boolean => caveats.some((each) => each.kind === kind);
  if (has("unknown")) return "Unknown";
  const bound = has("upper_bound") ? (has("partial") ? "≈ " : "≤ ") : has("partial") ? "≥ " : "";
  return bound + text + (has("stale") ? " (old)" : "") + (has("impossible") ? " (impossible)" : "");
}

// For a sentence, which has no room for the reasons.
export function figureText<Field extends string>(
  of: WithCaveats & Record<Field, Integer>,
  field: Field,
): string {
  return marked(count(of[field]), caveatsOf(of, field));
}

interface FigureProps<Field extends string> {
  of: WithCaveats & Record<Field, Integer>;
  field: Field;
  format?: (value: Integer) => string;
}

export function Figure<Field extends string>(props: FigureProps<Field>): JSX.Element {
  const { of, field, format = count } = props;
  const caveats = caveatsOf(of, field);
  const text = format(of[field]);
  if (caveats.length === 0) return <>{text}</>;
  return <abbr title={caveats.map(explained).join(" ")}>{marked(text, caveats)}</abbr>;
}

// Spells out the reasons, which a phone cannot show as a figure's title.
export function Caveats({ of }: { of: WithCaveats[] }): JSX.Element | null {
  const reasons = new Set(of.flatMap((message) => message.caveats.map(explained)));
  if (reasons.size === 0) return null;
  const lines: ReactNode[] = [...reasons].slice(0, 5).map((each) => <p key={each}>{each}</p>);
  return <Notice tone="neutral">{lines}</Notice>;
}

// For an empty list that has caveats, which must not claim that nothing exists.
export function NoneVisible({ noun }: { noun: string }): JSX.Element {
  return <Empty icon="lock" title={`No ${noun} that you may see`} />;
}
