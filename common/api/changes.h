// SPDX-License-Identifier: Apache-2.0
// Which calls change something. The HTTP API refuses these on GET and in read-only mode, and the
// audit log records most of them. Pure.
#pragma once

#include <google/protobuf/descriptor.h>
#include <google/protobuf/message.h>

#include <string_view>

namespace weir::api {

// `path` is "/package.Service/Method". Null if this program has no such method.
const google::protobuf::MethodDescriptor* FindMethod(std::string_view path);

// True for the admin methods whose request has the field request_id or validate_only, and for a few
// others that changes.cc names.
bool IsChange(const google::protobuf::MethodDescriptor& method);
// The changes, except for receiving from a queue and acknowledging.
bool IsAuditedChange(const google::protobuf::MethodDescriptor& method);

bool IsDryRun(const google::protobuf::Message& request);

}  // namespace weir::api
