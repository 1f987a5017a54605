// SPDX-License-Identifier: Apache-2.0
// The numbers and UUIDs that Kafka's own serializers write.
import { hexPairs, utf8 } from "./payload";

export const PRIMITIVES = {
  int16: "Short",
  int32: "Integer",
  int64: "Long",
  float: "Float",
  double: "Double",
  uuid: "UUID",
} as const;
export type Primitive = keyof typeof PRIMITIVES;

const SIZES: Record<Primitive, number> = {
  int16: 2,
  int32: 4,
  int64: 8,
  float: 4,
  double: 8,
  uuid: 16,
};

// The types that have as many bytes.
export function primitivesOf(bytes: Uint8Array): Primitive[] {
  return (Object.keys(SIZES) as Primitive[]).filter((type) => SIZES[type] === bytes.length);
}

// `type` is one of primitivesOf(bytes).
export function decodePrimitive(bytes: Uint8Array, type: Primitive): string {
  const hex = hexPairs(bytes).join("");
  const view = new DataView(bytes.slice().buffer);
  if (type === "uuid") return hex.replace(/^(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-");
  if (type === "double") return String(view.getFloat64(0));
  if (type !== "float") return String(BigInt.asIntN(8 * bytes.length, BigInt(`0x${hex}`)));
  const exact = view.getFloat32(0);
  const rounded = [6, 7, 8, 9].map((digits) => Number(exact.toPrecision(digits)));
  return String(rounded.find((each) => Math.fround(each) === exact) ?? exact);
}

// The type that binary data most likely has: the one that gives an everyday number.
export function guessPrimitive(bytes: Uint8Array): Primitive | undefined {
  return primitivesOf(bytes).find((type) => {
    if (type === "int32" || type === "int64") return bytes[0] === 0 || bytes[0] === 0xff;
    const size = Math.abs(Number(decodePrimitive(bytes, type)));
    return type === "double" && size > 1e-9 && size < 1e15;
  });
}

// Undefined if the text is not of the type. Kafka's UUIDSerializer writes text.
export function encodePrimitive(typed: string, type: Primitive): Uint8Array | undefined {
  const text = typed.trim().toLowerCase();
  if (type === "uuid")
    return /^[\da-f]{8}(-[\da-f]{4}){4}[\da-f]{8}$/.test(text) ? utf8(text) : undefined;
  const view = new DataView(new ArrayBuffer(8));
  if (type === "float" || type === "double") {
    const number = type === "float" ? Math.fround(Number(text)) : Number(text);
    if (text === "" || !Number.isFinite(number)) return undefined;
    if (type === "float") view.setFloat32(4, number);
    else view.setFloat64(0, number);
  } else {
    if (!/^-?\d+$/.test(text) || BigInt.asIntN(8 * SIZES[type], BigInt(text)) !== BigInt(text))
      return undefined;
    view.setBigInt64(0, BigInt(text));
  }
  return new Uint8Array(view.buffer.slice(-SIZES[type]));
}
