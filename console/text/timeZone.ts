// SPDX-License-Identifier: Apache-2.0
// Times are shown and typed in the browser's time zone, or in UTC if the user has chosen that.
import { useSyncExternalStore } from "react";

const KEY = "weir-time-zone";
const CHANGED = "weir:time-zone";
const DAY_MS = 86_400_000;

let isUtc = false;

export function restoreTimeZone(): void {
  try {
    isUtc = localStorage.getItem(KEY) === "UTC";
  } catch {
    // The browser's settings forbid storage.
  }
}

export function setUtc(isOn: boolean): void {
  isUtc = isOn;
  dispatchEvent(new Event(CHANGED));
  try {
    localStorage.setItem(KEY, isOn ? "UTC" : "");
  } catch {
    // Then the choice lasts until the page is closed.
  }
}

function subscribe(changed: () => void): () => void {
  addEventListener(CHANGED, changed);
  return () => removeEventListener(CHANGED, changed);
}

export function useUtc(): boolean {
  return useSyncExternalStore(subscribe, () => isUtc);
}

// A date whose UTC fields are what a clock in the chosen zone shows at that instant.
export function wallClock(ms: number): Date {
  return new Date(isUtc ? ms : ms - new Date(ms).getTimezoneOffset() * 60_000);
}

// The instants at which a clock in the chosen zone shows the UTC fields of `wall`. Where the clocks
// change, that can be none or two.
export function instantsOf(wall: Date): Date[] {
  const ms = wall.getTime();
  const offsets = [ms - DAY_MS, ms + DAY_MS].map((near) => wallClock(near).getTime() - near);
  return [...new Set(offsets)]
    .map((offset) => new Date(ms - offset))
    .filter((instant) => wallClock(instant.getTime()).getTime() === ms);
}

export function timeZoneHint(): string {
  return isUtc ? "In UTC." : "In your time zone.";
}
