// SPDX-License-Identifier: Apache-2.0
// The ways to type a key or a value.
import { jsonTokens } from "./jsonTokens";
import { hexPairs, parseHex, utf8 } from "./payload";
import type { RecordPart } from "./payload";
import { PRIMITIVES, encodePrimitive } from "./primitives";

export const FORMATS = { text: "Text", json: "JSON", hex: "Hex", schema: "Schema", ...PRIMITIVES };
export type Format = keyof typeof FORMATS;

export const FORMAT_ERRORS: Record<Format, string> = {
  text: "",
  json: "This is not valid JSON.",
  hex: "Enter pairs of hex digits, as in ca fe 01.",
  schema: "Enter JSON, which the schema encodes. A string needs its quotes.",
  int16: "Enter a whole number of 16 bits.",
  int32: "Enter a whole number of 32 bits.",
  int64: "Enter a whole number of 64 bits.",
  float: "Enter a number, as in 1.5.",
  double: "Enter a number, as in 1.5.",
  uuid: "Enter 32 hex digits with four dashes.",
};
export const PLACEHOLDERS: Partial<Record<Format, string>> = {
  text: "Hello, Weir",
  json: '{"id": 1}',
  hex: "ca fe 01",
  schema: '{"id": 1}',
};

// JSON is written exactly as it was typed.
export function encode(text: string, format: Format): Uint8Array | undefined {
  if (format === "hex") return parseHex(text);
  if (format === "text") return utf8(text);
  if (format !== "json" && format !== "schema") return encodePrimitive(text, format);
  return jsonTokens(text) ? utf8(text) : undefined;
}

export interface TypedField {
  text: string;
  // Undefined until the user has chosen one.
  format?: Format;
}

// A bare number or word is more likely text.
function isJsonDocument(text: string): boolean {
  return /^\s*[{[]/.test(text) && jsonTokens(text) !== undefined;
}

// Browsers change the line breaks in a form field, so those that it cannot hold are edited as hex.
export function typedFieldOf({ raw, json }: RecordPart, isMultiline: boolean): TypedField {
  if (!raw) return { text: "" };
  if (json?.text !== undefined && !json.isTruncated) return { text: json.text, format: "schema" };
  if (raw.text !== undefined && !(isMultiline ? /\r/ : /[\r\n]/).test(raw.text))
    return { text: raw.text, format: isJsonDocument(raw.text) ? "json" : "text" };
  return { text: hexPairs(raw.bytes).join(" "), format: "hex" };
}
