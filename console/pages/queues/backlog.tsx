// SPDX-License-Identifier: Apache-2.0
// The figures that a queue and each of its partitions have.
import type { Backlog } from "weir-api";

import { NONE, duration } from "../../text/format";
import { Figure } from "../../ui/Figure";
import type { Column } from "../../ui/Table";

type Counted = "depth" | "in_flight" | "delayed" | "dead_letter_count" | "expired_count";

const EMPTY: Backlog = {
  depth: "0",
  in_flight: "0",
  delayed: "0",
  oldest_age_ms: "0",
  dead_letter_count: "0",
  awaiting_dead_letter: "0",
  dead_letter_error: "",
  bad_header_count: "0",
  bad_header_error: "",
  expired_count: "0",
  caveats: [],
};

export function backlogOf(owner: { backlog?: Backlog }): Backlog {
  return owner.backlog ?? EMPTY;
}

export function oldestAge({ depth, oldest_age_ms: age }: Backlog): string {
  if (age === "-1") return "Unknown";
  return depth === "0" ? NONE : duration(age);
}

export function backlogColumns<T extends { backlog?: Backlog }>(): Column<T>[] {
  const figure = (title: string, field: Counted): Column<T> => ({
    title,
    isNumeric: true,
    cell: (row) => <Figure of={backlogOf(row)} field={field} />,
  });
  return [
    figure("Depth", "depth"),
    figure("In flight", "in_flight"),
    figure("Delayed", "delayed"),
    { title: "Oldest", isNumeric: true, cell: (row) => oldestAge(backlogOf(row)) },
    figure("Expired", "expired_count"),
    figure("Dead letters so far", "dead_letter_count"),
  ];
}
