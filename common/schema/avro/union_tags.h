// SPDX-License-Identifier: Apache-2.0
// Decides where JSON names the branch of a union, as in {"long": 7} or a record's member "@type":
// only where the value alone could belong to another branch. Pure.
#pragma once

#include <cstddef>
#include <string_view>

#include "common/schema/avro/node.h"

namespace weir::schema::avro {

// Fills Node::tagged_branches. The kinds of all branches must be known.
void ChooseTaggedBranches(Node& node);

// `json` is the value of that branch of an ambiguous union.
bool NeedsTag(const Node& node, size_t branch, std::string_view json);

}  // namespace weir::schema::avro
