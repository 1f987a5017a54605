// SPDX-License-Identifier: Apache-2.0
// Amounts as people type them. The result is an exact integer as text, or undefined.
type Units = [RegExp, number][];

const SIZES: Units = [
  [/^(b|bytes?)?$/, 1],
  ...["k", "m", "g", "t"].flatMap((prefix, index): Units => [
    [new RegExp(`^${prefix}b?$`), 1000 ** (index + 1)],
    [new RegExp(`^${prefix}ib?$`), 1024 ** (index + 1)],
  ]),
];

const DURATIONS: Units = [
  [/^(ms|milliseconds?)?$/, 1],
  [/^(s|secs?|seconds?)$/, 1000],
  [/^(m|mins?|minutes?)$/, 60_000],
  [/^(h|hours?)$/, 3_600_000],
  [/^(d|days?)$/, 86_400_000],
  [/^(w|weeks?)$/, 604_800_000],
];

function parseAmount(text: string, units: Units): string | undefined {
  const plain = text.trim().toLowerCase();
  const match = /^(\d+|\d{1,3}(?:,\d{3})+)(?:\.(\d+))?\s*([a-z]*)$/.exec(plain);
  if (!match) return undefined;
  const [, whole, fraction = "", unit] = match;
  const factor = units.find(([pattern]) => pattern.test(unit))?.[1];
  if (factor === undefined || (fraction && factor === 1)) return undefined;
  const scaled = BigInt(whole.replaceAll(",", "") + fraction) * BigInt(factor);
  return String(scaled / 10n ** BigInt(fraction.length));
}

// "1000", "10 GB", "1.5GiB".
export function parseBytes(text: string): string | undefined {
  return parseAmount(text, SIZES);
}

// "500", "90s", "1.5 h", "7 days", in milliseconds.
export function parseDuration(text: string): string | undefined {
  return parseAmount(text, DURATIONS);
}

// A count that fits the API's 32-bit fields.
export function parseCount(text: string): number | undefined {
  const digits = parseAmount(text, [[/^$/, 1]]);
  return digits !== undefined && digits.length <= 9 && digits !== "0" ? Number(digits) : undefined;
}
