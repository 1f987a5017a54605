// SPDX-License-Identifier: Apache-2.0
// Turns proto3 JSON, or what DecodeMessage writes, into a payload. Like Protobuf's serializers it
// writes fields in the order of their numbers and leaves out implicit defaults, so a key gets the
// bytes, and thus the partition, that an application would give it. Pure.
#pragma once

#include <string>
#include <string_view>

#include "common/schema/problem.h"
#include "common/schema/protobuf/payload/type_table.h"

namespace weir::schema::protobuf {

Checked<std::string> EncodeMessage(const TypeTable& table, const MessageType& type,
                                   std::string_view json);

// The member "@type" of the outermost object. Empty if there is none.
std::string MessageNamedIn(const TypeTable& table, std::string_view json);

}  // namespace weir::schema::protobuf
