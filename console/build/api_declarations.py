#!/usr/bin/python3 -B
# SPDX-License-Identifier: Apache-2.0
"""Prints TypeScript declarations for the JSON form of the services in the given protos."""

import subprocess
import sys
from collections.abc import Iterator
from typing import Any

from google.protobuf import descriptor_pb2

Field = descriptor_pb2.FieldDescriptorProto
ADMIN_PACKAGE = ".weir.admin.v1."
# Everything else that is no message is a string in JSON, 64-bit integers included.
NUMBERS = {Field.TYPE_INT32, Field.TYPE_UINT32, Field.TYPE_SINT32, Field.TYPE_FIXED32}
NUMBERS |= {Field.TYPE_DOUBLE, Field.TYPE_FLOAT}


def type_name(full_name: str) -> str:
    """Group.Member of the admin API is Group_Member, and another package's Acl is metadata_Acl."""
    if full_name == ".google.protobuf.FieldMask":
        return "string"
    short = full_name.removeprefix(ADMIN_PACKAGE).removeprefix(".weir.")
    return short.replace(".v1.", ".").replace(".", "_")


def field_type(field: Any, maps: dict[str, Any]) -> str:
    if entry := maps.get(field.type_name):
        return f"Record<string, {field_type(entry.field[1], {})}>"
    if field.type_name:
        item = type_name(field.type_name)
    elif field.type == Field.TYPE_BOOL:
        item = "boolean"
    else:
        item = "number" if field.type in NUMBERS else "string"
    return f"{item}[]" if field.label == Field.LABEL_REPEATED else item


def declare(scope: str, messages: Any, enums: Any) -> Iterator[str]:
    for enum in enums:
        values = " | ".join(f'"{value.name}"' for value in enum.value)
        yield f"export type {type_name(f'{scope}.{enum.name}')} = {values};"
    for message in messages:
        name = f"{scope}.{message.name}"
        maps = {f"{name}.{m.name}": m for m in message.nested_type if m.options.map_entry}
        yield from declare(name, message.nested_type, message.enum_type)
        yield f"export interface {type_name(name)} {{"
        for field in message.field:
            is_message = field.type == Field.TYPE_MESSAGE and field.label != Field.LABEL_REPEATED
            optional = "?" if is_message or field.HasField("oneof_index") else ""
            yield f"  {field.name}{optional}: {field_type(field, maps)};"
        yield "}"


def main() -> None:
    protoc = ["/usr/bin/protoc", "-I.", "-I/usr/include", "--include_imports", "-o/dev/stdout"]
    encoded = subprocess.check_output([*protoc, *sys.argv[1:]])
    files = descriptor_pb2.FileDescriptorSet.FromString(encoded).file
    for file in files:
        if file.package.startswith("weir."):
            print(*declare(f".{file.package}", file.message_type, file.enum_type), sep="\n")
    print("export interface Methods {")
    for service in (service for file in files for service in file.service):
        for method in service.method:
            request, response = type_name(method.input_type), type_name(method.output_type)
            print(f'  "{service.name}/{method.name}": [{request}, {response}];')
    print("}")


if __name__ == "__main__":
    main()
