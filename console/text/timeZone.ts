// SPDX-License-Identifier: Apache-2.0
// Times are shown and typed in the browser's time zone, or in UTC if the user has chosen that.
import { useSyncExternalStore } from "react";

const KEY = "weir-time-zone";
const CHANGED = "weir:time-zone";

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

// The value of a datetime-local input names no zone, and is taken to be in the chosen one.
export function instantOf(text: string): Date {
  return new Date(isUtc && /T[\d:.]+$/.test(text) ? `${text}Z` : text);
}

export function timeZoneHint(): string {
  return isUtc ? "In UTC." : "In your time zone.";
}
