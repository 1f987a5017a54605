// SPDX-License-Identifier: Apache-2.0
// What a .proto file promises, as lines of text. A change that breaks a peer takes a line away.
#pragma once

#include <google/protobuf/descriptor.h>

#include <set>
#include <string>

namespace weir::wire {

using Lines = std::set<std::string>;

// Methods, fields and values, by name, number and type.
Lines LinesOf(const google::protobuf::FileDescriptor& file);

}  // namespace weir::wire
