# SPDX-License-Identifier: Apache-2.0
"""Kafka's protocol, by the message definitions in Kafka's own jar. It shares nothing with Weir's
codec, so a mistake there shows as a difference."""

import io
import json
import re
import struct
import zipfile

NUMBERS = {"bool": "?", "int8": "b", "int16": "h", "uint16": "H", "int32": "i", "int64": "q"}
NUMBERS["float64"] = "d"
NO_UUID = bytes(16)


def covers(versions, version):
    if versions in (None, "none"):
        return False
    first, _, last = versions.replace("+", "-32767").partition("-")
    return int(first) <= version <= int(last or first)


def varint(number):
    encoded = bytearray()
    while number > 0x7F:
        encoded.append(number & 0x7F | 0x80)
        number >>= 7
    return bytes(encoded) + bytes([number])


def read_varint(stream):
    byte = stream.read(1)[0]
    return byte if byte < 0x80 else byte & 0x7F | read_varint(stream) << 7


def read_number(stream, code):
    return struct.unpack(">" + code, stream.read(struct.calcsize(code)))[0]


def load_definitions(jar):
    with zipfile.ZipFile(jar) as archive:
        names = [name for name in archive.namelist() if re.match(r"common/message/.*json", name)]
        texts = [re.sub(r"(?m)^\s*//.*", "", archive.read(name).decode()) for name in names]
    return {definition["name"]: definition for definition in map(json.loads, texts)}


class Message:
    """One version of a request or response. Values are dicts keyed by Kafka's field names; a field
    that the version lacks is left out, and one that is not given has its default."""

    def __init__(self, definition, version):
        self.fields = definition["fields"]
        self.shared = {each["name"]: each["fields"] for each in definition.get("commonStructs", [])}
        self.version = version
        self.is_flexible = covers(definition["flexibleVersions"], version)

    def encode(self, value):
        return self._encode_struct(self.fields, value)

    def decode(self, stream):
        return self._decode_struct(self.fields, stream)

    def _has(self, field, kind):
        return covers(field.get(kind), self.version)

    def _untagged(self, fields):
        present = [field for field in fields if self._has(field, "versions")]
        return [field for field in present if not self._has(field, "taggedVersions")]

    def _members(self, field, kind):
        return field.get("fields") or self.shared[kind]

    @staticmethod
    def _default(field):
        kind, text = field["type"], str(field.get("default", ""))
        if text == "null":
            return None
        if kind in NUMBERS:
            return text.lower() == "true" if kind == "bool" else int(text or "0", 0)
        empty = {"string": text, "uuid": NO_UUID, "bytes": b"", "records": None}
        return [] if kind.startswith("[]") else empty.get(kind, {})

    def _encode_struct(self, fields, value):
        unknown = value.keys() - {field["name"] for field in fields}
        assert not unknown, f"no such fields: {unknown}"
        encoded = b"".join(
            self._encode(field, field["type"], value.get(field["name"], self._default(field)))
            for field in self._untagged(fields)
        )
        return encoded + b"\0" * self.is_flexible

    def _encode(self, field, kind, value):
        if kind in NUMBERS:
            return struct.pack(">" + NUMBERS[kind], value)
        if kind == "uuid":
            return value
        if kind.startswith("[]"):
            items = (self._encode(field, kind[2:], item) for item in value or [])
            return self._encode_length(kind, value) + b"".join(items)
        if kind in ("string", "bytes", "records"):
            raw = value.encode() if isinstance(value, str) else value
            return self._encode_length(kind, raw) + (raw or b"")
        if value is None:
            return b"\xff"
        is_nullable = kind == field["type"] and self._has(field, "nullableVersions")
        return b"\1" * is_nullable + self._encode_struct(self._members(field, kind), value)

    def _encode_length(self, kind, value):
        length = -1 if value is None else len(value)
        if self.is_flexible:
            return varint(length + 1)
        return struct.pack(">h" if kind == "string" else ">i", length)

    def _decode_struct(self, fields, stream):
        value = {f["name"]: self._decode(f, f["type"], stream) for f in self._untagged(fields)}
        tagged = {int(f["tag"]): f for f in fields if self._has(f, "taggedVersions")}
        for _ in range(read_varint(stream) if self.is_flexible else 0):
            field = tagged[read_varint(stream)]
            payload = io.BytesIO(stream.read(read_varint(stream)))
            value[field["name"]] = self._decode(field, field["type"], payload)
        return value

    def _decode(self, field, kind, stream):
        if kind in NUMBERS:
            return read_number(stream, NUMBERS[kind])
        if kind == "uuid":
            return stream.read(16)
        if kind.startswith("[]") or kind in ("string", "bytes", "records"):
            code = "h" if kind == "string" else "i"
            length = read_varint(stream) - 1 if self.is_flexible else read_number(stream, code)
            if length < 0:
                return None
            if kind.startswith("[]"):
                return [self._decode(field, kind[2:], stream) for _ in range(length)]
            return stream.read(length).decode() if kind == "string" else stream.read(length)
        is_nullable = kind == field["type"] and self._has(field, "nullableVersions")
        if is_nullable and read_number(stream, "b") < 0:
            return None
        return self._decode_struct(self._members(field, kind), stream)


def exchange(connection, definitions, api, version, fields):
    """The response; None if the broker closes the connection instead."""
    request = Message(definitions[api + "Request"], version)
    response = Message(definitions[api + "Response"], version)
    header = struct.pack(">hhih4s", definitions[api + "Request"]["apiKey"], version, 1, 4, b"diff")
    frame = header + b"\0" * request.is_flexible + request.encode(fields)
    connection.sendall(struct.pack(">i", len(frame)) + frame)
    with connection.makefile("rb") as incoming:
        length = incoming.read(4)
        if not length:
            return None
        stream = io.BytesIO(incoming.read(int.from_bytes(length, "big")))
    stream.read(4 + (response.is_flexible and api != "ApiVersions"))
    value = response.decode(stream)
    assert not stream.read(), f"{api} v{version}: bytes behind the response"
    return value
