// SPDX-License-Identifier: Apache-2.0
// Describes the HTTP API in OpenAPI 3.0, from the descriptors of its methods. Pure.
#pragma once

#include <google/protobuf/descriptor.h>

#include <span>
#include <string>

namespace weir::gateway {

std::string OpenApiOf(std::span<const google::protobuf::MethodDescriptor* const> methods);

}  // namespace weir::gateway
