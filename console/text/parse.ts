// SPDX-License-Identifier: Apache-2.0
// Amounts as people type them. The result is an exact integer as text, or undefined. Every size and
// duration but 0 needs its unit, because whoever types 7 seldom means bytes or milliseconds.
type Units = [RegExp, number][];

const SIZES: Units = [
  [/^(b|bytes?)$/, 1],
  ...["k", "m", "g", "t"].flatMap((prefix, index): Units => [
    [new RegExp(`^${prefix}b?$`), 1000 ** (index + 1)],
    [new RegExp(`^${prefix}ib?$`), 1024 ** (index + 1)],
  ]),
];

const DURATIONS: Units = [
  [/^(ms|milliseconds?)$/, 1],
  [/^(s|secs?|seconds?)$/, 1000],
  [/^(m|mins?|minutes?)$/, 60_000],
  [/^(h|hrs?|hours?)$/, 3_600_000],
  [/^(d|days?)$/, 86_400_000],
  [/^(w|weeks?)$/, 604_800_000],
];

function parseAmount(text: string, units: Units): string | undefined {
  const plain = text.trim().toLowerCase();
  if (plain === "0") return plain;
  const match = /^(\d+|[1-9]\d{0,2}(?:,\d{3})+)(?:\.(\d+))?\s*([a-z]*)$/.exec(plain);
  if (!match) return undefined;
  const [, whole, fraction = "", unit] = match;
  const factor = units.find(([pattern]) => pattern.test(unit))?.[1];
  if (factor === undefined || (fraction && factor === 1)) return undefined;
  const scaled = BigInt(whole.replaceAll(",", "") + fraction) * BigInt(factor);
  const amount = scaled / 10n ** BigInt(fraction.length);
  // 0 often has a meaning of its own, so nothing is rounded to it.
  return amount === 0n && scaled > 0n ? undefined : String(amount);
}

// "1000 B", "10 GB", "1.5GiB". "Mb" may be megabits.
export function parseBytes(text: string): string | undefined {
  return /[KMGT]i?b/.test(text) ? undefined : parseAmount(text, SIZES);
}

// "10 MB/s" or "10 MB".
export function parseByteRate(text: string): string | undefined {
  return parseBytes(text.replace(/\/s\s*$/, ""));
}

// "500 ms", "1.5 h", "7 days", "1h30m", in milliseconds. "6M" may be months.
export function parseDuration(text: string): string | undefined {
  if (/M(?![A-Za-z])/.test(text)) return undefined;
  const parts = text.replace(/([a-z])\s*(?=\d)/gi, "$1;").split(";");
  let sum = 0n;
  for (const part of parts) {
    const amount = parseAmount(part, DURATIONS);
    if (amount === undefined) return undefined;
    sum += BigInt(amount);
  }
  return String(sum);
}

// A count that fits the API's 32-bit fields.
export function parseCount(text: string): number | undefined {
  const digits = parseAmount(text, [[/^$/, 1]]);
  return digits !== undefined && digits.length <= 9 && digits !== "0" ? Number(digits) : undefined;
}
