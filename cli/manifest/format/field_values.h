// SPDX-License-Identifier: Apache-2.0
// Reads the value of one key of a manifest. Pure. An error completes a sentence that begins with
// the key, and quotes nothing that may be a secret.
#pragma once

#include <string>
#include <vector>

#include "cli/manifest/format/keys.h"
#include "cli/manifest/format/yaml_tree.h"

namespace weir::cli::manifest {

// It may be empty if it has quotes.
Result<std::string> ScalarIn(const YamlNode& node);
Result<std::string> TextIn(const YamlNode& node);
// The items of a list, or a single value as a list of one.
std::vector<const YamlNode*> ItemsIn(const YamlNode& node);
Result<std::vector<std::string>> TextsIn(const YamlNode& node);
// Refuses "a, b" and "a b" outside a list, which would otherwise pass for one name.
Result<void> CheckNames(const YamlNode& node);

// For the forms that go into Object::fields. Certificates are returned as they are written.
Result<Value> ValueIn(const YamlNode& node, Key::Form form);

}  // namespace weir::cli::manifest
