# SPDX-License-Identifier: Apache-2.0
"""The admin API as protoc reads it: what its comments lack, and its reference in Markdown."""

import re
import subprocess
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from google.protobuf import descriptor_pb2

Field = descriptor_pb2.FieldDescriptorProto

NUMBER = re.compile(r"int\d\d|fixed\d\d|double|float")
UNIT = re.compile(
    r"\b(byte|millisecond|second|percent|id|index|offset|epoch|term|level|item|entrie|record"
    r"|node|topic|partition|replica|leadership|move|member|directories|operation|round|rule"
    r"|request|object|block|version|subject|schema|route)"
    r"(e?s)?\b",
    re.IGNORECASE,
)
UNIT_BY_SUFFIX = {"_ms": "millisecond", "_bytes": "byte"}
RANGE = re.compile(r"\d to \S|\w or more|above \d|at most \S|either sign", re.IGNORECASE)
LENGTH = re.compile(r"\d+ (random |or more )?bytes")


@dataclass
class Member:
    """A method, a field, or a value of an enum."""

    name: str
    comment: str
    # Request and response; the type; nothing.
    types: tuple[str, ...] = ()
    number: int | None = None
    label: str = ""


@dataclass
class Definition:
    kind: str
    name: str
    file: str
    comment: str
    members: list[Member]


class ProtoFile:
    def __init__(self, file: Any) -> None:
        self._file = file
        self._comments = {
            tuple(place.path): " ".join(place.leading_comments.split())
            for place in file.source_code_info.location
        }

    def definitions(self) -> Iterator[Definition]:
        for service, path in self._children(self._file, (), "service"):
            methods = [
                Member(
                    each.name, self._comments[at], self._short(each.input_type, each.output_type)
                )
                for each, at in self._children(service, path, "method")
            ]
            yield Definition(
                "service", service.name, self._file.name, self._comments[path], methods
            )
        yield from self._types(self._file, (), "")

    @staticmethod
    def _children(parent: Any, path: tuple[int, ...], kind: str) -> Iterator[tuple[Any, Any]]:
        number = parent.DESCRIPTOR.fields_by_name[kind].number
        return ((child, (*path, number, i)) for i, child in enumerate(getattr(parent, kind)))

    def _short(self, *names: str) -> tuple[str, ...]:
        return tuple(name.removeprefix(f".{self._file.package}.").lstrip(".") for name in names)

    def _types(self, parent: Any, within: tuple[int, ...], scope: str) -> Iterator[Definition]:
        file = self._file.name
        for enum, path in self._children(parent, within, "enum_type"):
            values = [
                Member(value.name, self._comments[at], number=value.number)
                for value, at in self._children(enum, path, "value")
            ]
            yield Definition("enum", scope + enum.name, file, self._comments[path], values)
        kind = "nested_type" if scope else "message_type"
        for message, path in self._children(parent, within, kind):
            if message.options.map_entry:
                continue
            fields = [
                self._field(message, *each) for each in self._children(message, path, "field")
            ]
            yield Definition("message", scope + message.name, file, self._comments[path], fields)
            yield from self._types(message, path, f"{scope}{message.name}.")

    def _field(self, message: Any, field: Any, path: tuple[int, ...]) -> Member:
        label = "repeated " if field.label == Field.LABEL_REPEATED else ""
        if field.proto3_optional:
            label = "optional "
        elif field.HasField("oneof_index"):
            label = f"one of `{message.oneof_decl[field.oneof_index].name}`: "
        name = field.type_name or Field.Type.Name(field.type).removeprefix("TYPE_").lower()
        return Member(field.name, self._comments[path], self._short(name), field.number, label)


def read(root: Path, pattern: str) -> list[Definition]:
    files = sorted(str(path.relative_to(root)) for path in root.glob(pattern))
    command = ["protoc", "-I.", "--include_source_info", "-o/dev/stdout", *files]
    parsed = descriptor_pb2.FileDescriptorSet.FromString(subprocess.check_output(command, cwd=root))
    return [each for file in parsed.file for each in ProtoFile(file).definitions()]


def lacks_of(member: Member) -> Iterator[str]:
    if not member.comment:
        if not member.name.endswith("_UNSPECIFIED"):
            yield "a comment"
    elif member.types == ("bytes",) and not LENGTH.search(member.comment):
        yield 'its length, as in "16 bytes"'
    elif any(map(NUMBER.search, member.types)):
        named = [unit for suffix, unit in UNIT_BY_SUFFIX.items() if member.name.endswith(suffix)]
        if not (named[0] in member.comment.lower() if named else UNIT.search(member.comment)):
            yield "its unit"
        if not RANGE.search(member.comment):
            yield 'its range, as in "0 or more" or "1 to 32"'


def findings(definitions: list[Definition]) -> list[str]:
    return [
        f"{definition.name}.{member.name} lacks {lack}"
        for definition in definitions
        for member in definition.members
        for lack in lacks_of(member)
    ]


def escaped(comment: str) -> str:
    return re.sub(r"[|<*]|__", lambda found: "\\" + "\\".join(found[0]), comment)


def markdown(definitions: list[Definition]) -> str:
    known = {each.name for each in definitions if each.members}
    columns = {
        "service": ["method", "request", "response"],
        "message": ["field", "number", "type"],
        "enum": ["value", "number"],
    }

    def link(name: str) -> str:
        return f"[{name}](#{name.replace('.', '').lower()})" if name in known else name

    def section(definition: Definition) -> str:
        rows = [[*columns[definition.kind], ""], ["---"] * (len(columns[definition.kind]) + 1)]
        for member in definition.members:
            number = [] if member.number is None else [str(member.number)]
            types = [member.label + link(name) for name in member.types]
            rows.append([f"`{member.name}`", *number, *types, escaped(member.comment)])
        words = escaped(definition.comment)
        if definition.kind == "service":
            words = f"{words} In [{definition.file}](../../{definition.file}).".strip()
        table = "\n".join(f"| {' | '.join(row)} |" for row in rows)
        return "\n\n".join(filter(None, [f"### {definition.name}", words, table]))

    services = [each for each in definitions if each.kind == "service"]
    messages = [each for each in definitions if each.kind != "service" and each.members]
    parts = ["## Services", ", ".join(link(each.name) for each in services) + "."]
    parts += [*map(section, services), "## Messages", "Those without fields are left out."]
    return "\n\n".join([*parts, *map(section, messages)]) + "\n"
