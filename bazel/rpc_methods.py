#!/usr/bin/python3 -BI
# SPDX-License-Identifier: Apache-2.0
"""A protoc plugin that adds the methods of Weir's services to a .pb.h (proto/rpc/method.h)."""

import sys
from typing import Any

from google.protobuf.compiler import plugin_pb2


def declare_method(service_path: str, method: Any) -> str:
    kind = "StreamMethod" if method.client_streaming or method.server_streaming else "Method"
    types = f"{method.input_type}, {method.output_type}".replace(".", "::")
    name = f"/{service_path}/{method.name}"
    return f'  static constexpr ::weir::rpc::{kind}<{types}> k{method.name}{{{{"{name}"}}}};\n'


def declare_service(package: str, service: Any) -> str:
    methods = "".join(declare_method(f"{package}.{service.name}", each) for each in service.method)
    return f"struct {service.name} {{\n{methods}}};\n"


def main() -> None:
    request = plugin_pb2.CodeGeneratorRequest.FromString(sys.stdin.buffer.read())
    response = plugin_pb2.CodeGeneratorResponse()
    response.supported_features = plugin_pb2.CodeGeneratorResponse.FEATURE_PROTO3_OPTIONAL
    for file in request.proto_file:
        is_ours = file.package.startswith("weir.")
        if not (is_ours and file.service and file.name in request.file_to_generate):
            continue
        header = file.name.removesuffix(".proto") + ".pb.h"
        services = "".join(declare_service(file.package, each) for each in file.service)
        include = '#include "proto/rpc/method.h"\n'
        response.file.add(name=header, insertion_point="includes", content=include)
        response.file.add(name=header, insertion_point="namespace_scope", content=services)
    sys.stdout.buffer.write(response.SerializeToString())


if __name__ == "__main__":
    main()
