# SPDX-License-Identifier: Apache-2.0
"""Encodes and decodes Kafka's messages as dicts, by the schema files of the storage node.

It speaks the latest version of each API, and leaves out tagged fields.
"""

import dataclasses
import io
import re
import struct
from pathlib import Path
from typing import Any

SCHEMAS = Path(__file__).resolve().parents[2] / "storage/kafka/schema"
FORMATS = {
    "bool": ">?",
    "int8": ">b",
    "int16": ">h",
    "uint16": ">H",
    "int32": ">i",
    "uint32": ">I",
    "int64": ">q",
    "float64": ">d",
    "uuid": "16s",
}
RUNS = ("string", "bytes", "records")

Message = dict[str, Any]


@dataclasses.dataclass
class Field:
    name: str
    kind: str
    is_array: bool = False
    is_nullable: bool = False
    default: Any = None
    fields: list["Field"] = dataclasses.field(default_factory=list)


def _includes(versions: str, version: int) -> bool:
    first, _, last = versions.rstrip("+").partition("-")
    return int(first) <= version and (versions.endswith("+") or version <= int(last or first))


def _default(field: Field, text: str | None) -> Any:
    if text == "null":
        return None
    if field.is_array:
        return []
    if field.kind in RUNS or field.kind == "uuid":
        return b""
    return int({None: "0", "false": "0", "true": "1"}.get(text, text) or "0", 0)


def _parse(section: str, version: int, structs: dict[str, list[Field]]) -> list[Field]:
    levels: list[list[Field]] = [[]]
    for line in re.findall(r"(?m)^ +\w.*", section):
        name, kind, *rest = line.split()
        del levels[(len(line) - len(line.lstrip())) // 2 :]
        if name == "struct":
            levels.append(structs.setdefault(kind, []))
            continue
        field = Field(name, re.split(r"\W", kind)[0], "[]" in kind, "?" in kind)
        field.default = _default(field, rest[rest.index("=") + 1] if "=" in rest else None)
        if "tag" not in rest and not (
            rest and rest[0][0].isdigit() and not _includes(rest[0], version)
        ):
            levels[-1].append(field)
        levels.append(field.fields)
    return levels[0]


def _varint(number: int) -> bytes:
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + _varint(number >> 7)


def _read_varint(data: io.BytesIO) -> int:
    (byte,) = data.read(1)
    return byte if byte < 128 else byte & 127 | _read_varint(data) << 7


class Api:
    def __init__(self, name: str, key: int, versions: str, text: str) -> None:
        self.name = name
        self.key = key
        ranges = re.findall(r"(?:versions|offered) (\S+)", versions)
        self.version = min(int(each.split("-")[-1]) for each in ranges)
        self.is_flexible = "flexible" in versions
        request, _, response = text.partition("\nresponse\n")
        self._request_structs: dict[str, list[Field]] = {}
        self._response_structs: dict[str, list[Field]] = {}
        self._request = _parse(request, self.version, self._request_structs)
        self._response = _parse(response, self.version, self._response_structs)

    def encode(self, request: Message) -> bytes:
        """A whole frame."""
        frame = struct.pack(">hhih", self.key, self.version, 0, 5) + b"bench"
        frame += b"\0" * self.is_flexible + self._encode_struct(self._request, request)
        return struct.pack(">i", len(frame)) + frame

    def decode(self, frame: bytes) -> Message:
        """The frame is without its length."""
        has_header_tags = self.is_flexible and self.name != "ApiVersions"
        return self._decode_struct(self._response, io.BytesIO(frame[4 + has_header_tags :]))

    def _encode_struct(self, fields: list[Field], message: Message) -> bytes:
        if unknown := message.keys() - {each.name for each in fields}:
            raise KeyError(f"{self.name} has no {unknown}")
        parts = []
        for field in fields:
            value = message.get(field.name, field.default)
            if field.is_array:
                parts.append(_varint(0 if value is None else len(value) + 1))
                parts += [self._encode_value(field, each) for each in value or ()]
            elif field.is_nullable and field.kind not in RUNS:
                parts.append(b"\1" + self._encode_value(field, value) if value else b"\xff")
            else:
                parts.append(self._encode_value(field, value))
        return b"".join(parts) + b"\0" * self.is_flexible

    def _encode_value(self, field: Field, value: Any) -> bytes:
        if field.kind in FORMATS:
            return struct.pack(FORMATS[field.kind], value)
        if field.kind not in RUNS:
            return self._encode_struct(field.fields or self._request_structs[field.kind], value)
        if value is None:
            return b"\0"
        run: bytes = value.encode() if isinstance(value, str) else value
        return (_varint(len(run) + 1) if self.is_flexible else struct.pack(">h", len(run))) + run

    def _decode_struct(self, fields: list[Field], data: io.BytesIO) -> Message:
        message: Message = {}
        for field in fields:
            if field.is_array:
                count = _read_varint(data) - 1
                message[field.name] = [self._decode_value(field, data) for _ in range(count)]
            elif field.is_nullable and field.kind not in RUNS and data.read(1) == b"\xff":
                message[field.name] = None
            else:
                message[field.name] = self._decode_value(field, data)
        for _ in range(_read_varint(data)):
            _read_varint(data)
            data.read(_read_varint(data))
        return message

    def _decode_value(self, field: Field, data: io.BytesIO) -> Any:
        if layout := FORMATS.get(field.kind):
            return struct.unpack(layout, data.read(struct.calcsize(layout)))[0]
        if field.kind in RUNS:
            return data.read(max(0, _read_varint(data) - 1))
        return self._decode_struct(field.fields or self._response_structs[field.kind], data)


def _load() -> dict[str, Api]:
    apis = {}
    for file in SCHEMAS.glob("*.schema"):
        text = file.read_text()
        if found := re.search(r"(?m)^api (\w+) (\d+)(.*)", text):
            apis[found[1]] = Api(found[1], int(found[2]), found[3], text)
    return apis


APIS = _load()
