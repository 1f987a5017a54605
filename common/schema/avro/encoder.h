// SPDX-License-Identifier: Apache-2.0
// Writes JSON in Avro's binary encoding. It reverses DecodePayload, and also accepts Avro's own
// JSON encoding. Pure.
#pragma once

#include <string>
#include <string_view>

#include "common/schema/avro/node.h"
#include "common/schema/problem.h"

namespace weir::schema::avro {

// A missing field takes its default. A union takes the branch that the first of these rules gives:
//  1. The branch that the tag of union_tags.h names, or else the first that decodes to the same
//  JSON again.
//  2. The branch that an object with one member names, as in {"string": "text"}.
//  3. The first branch that accepts the value at all, with float last because it rounds most.
Checked<std::string> EncodePayload(const Node& root, std::string_view json);

}  // namespace weir::schema::avro
