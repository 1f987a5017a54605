// SPDX-License-Identifier: Apache-2.0
// Protobuf schemas, in proto2 or proto3. Pure.
#pragma once

#include <span>
#include <string_view>

#include "common/schema/problem.h"
#include "common/schema/schema.h"

namespace weir::schema {

// `text` is the source of one .proto file, or its FileDescriptorProto in base64. An import is the
// nearest reference with that path as its name, direct or not, or else a built-in file.
Checked<SchemaPtr> ParseProtobuf(std::string_view text, std::span<const Reference> references);

// For format=serialized of a file that does not link: its FileDescriptorProto in base64, with type
// names as they are written, and without custom options.
Checked<std::string> SerializeUnlinked(std::string_view text);

}  // namespace weir::schema
