// SPDX-License-Identifier: Apache-2.0
// Event patterns in their normal form, in which spacing and the order of keys make no difference.
// The cluster checks their syntax. Pure.
#pragma once

#include <string>
#include <string_view>

#include "cli/manifest/format/object.h"
#include "cli/manifest/format/yaml_tree.h"

namespace weir::cli::manifest {

Result<Json> NormalPattern(std::string_view json);
// A map, or JSON in a string.
Result<Json> NormalPattern(const YamlNode& node);

// An element of Object::rules.
Value RuleOf(const std::string& target, const Json& pattern, int line = 0);

}  // namespace weir::cli::manifest
