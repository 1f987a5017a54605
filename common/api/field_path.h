// SPDX-License-Identifier: Apache-2.0
// A field of a message by its name, through those that it lies in: "directories.state". Pure.
#pragma once

#include <google/protobuf/descriptor.h>

#include <string_view>
#include <vector>

#include "common/base/error_code.h"

namespace weir::api {

// The outermost first; never empty.
using FieldPath = std::vector<const google::protobuf::FieldDescriptor*>;

// Names may be spelt as in the .proto file, or as in JSON. A refusal lists those that there are.
Answer<FieldPath> PathIn(const google::protobuf::Descriptor* type, std::string_view text);

}  // namespace weir::api
