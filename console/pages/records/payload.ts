// SPDX-License-Identifier: Apache-2.0
// Keys, values and headers are bytes, which the API sends as base64.
import type { DecodedField, Record as ApiRecord } from "weir-api";

const HEX_ROW_BYTES = 16;

export interface Payload {
  bytes: Uint8Array;
  // Of the whole key or value, of which `bytes` may be only the beginning.
  size: number;
  isTruncated: boolean;
  // Undefined for binary data.
  text?: string;
}

export function utf8(text: string): Uint8Array {
  return new TextEncoder().encode(text);
}

// One character for each byte.
export function latin1(bytes: Uint8Array): string {
  return Array.from(bytes, (byte) => String.fromCharCode(byte)).join("");
}

export function base64(bytes: Uint8Array): string {
  return btoa(latin1(bytes));
}

export function textOf(bytes: Uint8Array, isTruncated = false): string | undefined {
  try {
    // A stream may end within a character.
    const decoder = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });
    const text = decoder.decode(bytes, { stream: isTruncated });
    return /[^\P{Cc}\t\n\r]/u.test(text) ? undefined : text;
  } catch {
    return undefined;
  }
}

// Undefined for null. Without a `size` the bytes are complete.
export function payloadOf(encoded: string | undefined, size?: number): Payload | undefined {
  if (encoded === undefined) return undefined;
  const bytes = Uint8Array.from(atob(encoded), (character) => character.charCodeAt(0));
  const isTruncated = bytes.length < (size ?? 0);
  return { bytes, size: size ?? bytes.length, isTruncated, text: textOf(bytes, isTruncated) };
}

export type Part = "key" | "value";

export interface RecordPart {
  // Undefined for null.
  raw?: Payload;
  // Undefined unless it names a schema of the registry.
  decoded?: DecodedField;
  // Undefined unless it could be decoded.
  json?: Payload;
}

export function partOf(record: ApiRecord, part: Part): RecordPart {
  const raw = payloadOf(record[part], record[`${part}_size`]);
  const decoded = record[`decoded_${part}`];
  if (!decoded || decoded.error) return { raw, decoded };
  const [bytes, size] = [utf8(decoded.json), decoded.json_size];
  return {
    raw,
    decoded,
    json: { bytes, size, isTruncated: bytes.length < size, text: decoded.json },
  };
}

function isCut(encoded: string | undefined, size: number): boolean {
  return encoded !== undefined && atob(encoded).length < size;
}

// Whether none of its fields was cut.
export function isComplete(record: ApiRecord): boolean {
  return (
    record.header_count === record.headers.length &&
    !isCut(record.key, record.key_size) &&
    !isCut(record.value, record.value_size) &&
    !record.headers.some(({ value, value_size }) => isCut(value, value_size))
  );
}

// The same, also for what its schemas decode.
export function isCompleteAsJson(record: ApiRecord): boolean {
  const isJsonCut = (field?: DecodedField): boolean =>
    field !== undefined && utf8(field.json).length < field.json_size;
  return isComplete(record) && !isJsonCut(record.decoded_key) && !isJsonCut(record.decoded_value);
}

export function hexPairs(bytes: Uint8Array): string[] {
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0"));
}

// As `hexdump -C` prints it.
export function hexDump(bytes: Uint8Array): string {
  const rows: string[] = [];
  for (let at = 0; at < bytes.length; at += HEX_ROW_BYTES) {
    const row = bytes.subarray(at, at + HEX_ROW_BYTES);
    const pairs = hexPairs(row).join(" ");
    const printable = latin1(row).replace(/[^ -~]/g, ".");
    rows.push(`${at.toString(16).padStart(8, "0")}  ${pairs.padEnd(47)}  ${printable}`);
  }
  return rows.join("\n");
}

// "cafe01", "CA FE 01", "0xca, 0xfe" or "ca:fe".
export function parseHex(text: string): Uint8Array | undefined {
  const groups = text.split(/0x|\\x|[\s,:]/i);
  if (groups.some((group) => group.length % 2 === 1 || /[^\da-f]/i.test(group))) return undefined;
  return Uint8Array.from(groups.join("").match(/../g) ?? [], (pair) => parseInt(pair, 16));
}
