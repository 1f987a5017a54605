// SPDX-License-Identifier: Apache-2.0
// Lets a request give a record's key or value as text or as JSON, in place of base64. Pure.
#pragma once

#include <google/protobuf/descriptor.h>

#include <string>
#include <string_view>

#include "common/base/error_code.h"

namespace weir::gateway {

// Whether the message is a record or a header: its field `value` holds bytes.
bool HasReadableBytes(const google::protobuf::Descriptor& type);

// Replaces each key_text, key_json, value_text and value_json in a valid JSON document by key or
// value in base64. JSON keeps the bytes with which it was written.
Answer<std::string> EncodeReadableBytes(std::string_view json);

}  // namespace weir::gateway
