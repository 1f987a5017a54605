// SPDX-License-Identifier: Apache-2.0
// YAML documents as trees that know their lines, with aliases and merge keys resolved. Scalars stay
// text, so that `no` and `007` are names. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <expected>
#include <string>
#include <string_view>
#include <vector>

#include "cli/manifest/format/object.h"

namespace weir::cli::manifest {

struct YamlNode {
  enum class Shape : uint8_t { kNull, kScalar, kList, kMap };

  Shape shape = Shape::kNull;
  // From 1. For a member of a map, it is the line of the key.
  int line = 0;
  std::string key;
  std::string text;
  // The scalar has no quotes, so a pattern may take it for a number.
  bool is_plain = false;
  std::vector<YamlNode> children;

  // Null if this map has no such member.
  const YamlNode* Find(std::string_view member) const;
};

// What the files of one command may expand to. A small file can hold aliases of aliases.
inline constexpr size_t kExpandedBytesMax = size_t{256} << 20;

// Empty documents are left out. The error quotes no value. It adds the memory of each node that it
// builds or copies to `expanded_bytes`, and fails when that passes the limit.
std::expected<std::vector<YamlNode>, Diagnostic> ParseYaml(const std::string& file,
                                                           std::string_view content,
                                                           size_t& expanded_bytes);

}  // namespace weir::cli::manifest
