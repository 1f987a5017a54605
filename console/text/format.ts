// SPDX-License-Identifier: Apache-2.0
// Numbers and times for people. A 64-bit integer arrives as a string, and only amounts that are
// shown rounded anyway pass through Number.
import { wallClock } from "./timeZone";

export type Integer = string | number | bigint;

export const NONE = "–";

const TIME_UNITS: [number, string][] = [
  [86_400_000, "d"],
  [3_600_000, "h"],
  [60_000, "min"],
  [1000, "s"],
  [1, "ms"],
];

const BYTE_UNITS: [number, string][] = [
  [2 ** 30, "GiB"],
  [1e9, "GB"],
  [2 ** 20, "MiB"],
  [1e6, "MB"],
  [2 ** 10, "KiB"],
  [1e3, "kB"],
];

// Exact, with thousands separators. The API says -1 for "unknown".
export function count(value: Integer): string {
  const exact = BigInt(value);
  return exact < 0 ? NONE : exact.toLocaleString("en-US");
}

export function plural(value: Integer, noun: string): string {
  return `${count(value)} ${noun}${String(value) === "1" ? "" : "s"}`;
}

function scaled(value: number, step: number, units: string[]): string {
  let unit = 0;
  while (value >= step && unit < units.length - 1) {
    value /= step;
    unit += 1;
  }
  return `${Number(value.toFixed(value < 10 ? 1 : 0))}${units[unit]}`;
}

export function compact(value: Integer): string {
  return scaled(Number(value), 1000, ["", "k", "M", "G", "T"]);
}

export function bytes(value: Integer): string {
  if (Number(value) < 0) return NONE;
  return scaled(Number(value), 1000, [" B", " kB", " MB", " GB", " TB", " PB"]);
}

export function byteRate(value: Integer): string {
  return Number(value) < 0 ? NONE : `${bytes(value)}/s`;
}

export function duration(milliseconds: Integer): string {
  const ms = Number(milliseconds);
  if (ms < 0) return NONE;
  const [size, unit] = TIME_UNITS.find(([least]) => ms >= least) ?? [1, "ms"];
  return scaled(ms / size, Infinity, [` ${unit}`]);
}

// Not rounded, as in "12 h 30 min": for a limit, and for a field that is edited.
export function exactDuration(milliseconds: Integer): string {
  let rest = BigInt(milliseconds);
  const parts = TIME_UNITS.flatMap(([size, unit]) => {
    const whole = rest / BigInt(size);
    rest %= BigInt(size);
    return whole > 0n ? [`${whole} ${unit}`] : [];
  });
  return parts.join(" ") || "0 ms";
}

// Not rounded either, as in "1536 KiB".
export function exactBytes(value: Integer): string {
  const exact = BigInt(value);
  const fits = ([size]: [number, string]): boolean => exact > 0n && exact % BigInt(size) === 0n;
  const [size, unit] = BYTE_UNITS.find(fits) ?? [1, "B"];
  return `${exact / BigInt(size)} ${unit}`;
}

// In the chosen time zone, as in 2026-03-01 14:05:09.120.
export function timestamp(milliseconds: Integer, precision: "s" | "ms" = "s"): string {
  const ms = Number(milliseconds);
  if (ms < 0) return NONE;
  const local = wallClock(ms);
  // A producer may set any timestamp.
  if (!(local.getUTCFullYear() <= 9999)) return String(milliseconds);
  return local
    .toISOString()
    .replace("T", " ")
    .slice(0, precision === "s" ? 19 : 23);
}

// "orders" of "topics/orders". A group id may contain slashes.
export function idOf(resourceName: string): string {
  return resourceName.slice(resourceName.indexOf("/") + 1);
}
