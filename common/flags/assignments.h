// SPDX-License-Identifier: Apache-2.0
// Values for flags as people write them into a file or the environment. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/error.h"

namespace weir::flags {

struct Assignment {
  // As it is defined.
  std::string flag;
  // Nothing: the name stood alone, which turns a switch on.
  std::optional<std::string> value;
  // For messages: "storage.conf, line 3", "WEIR_RACK".
  std::string place;
};

using Names = std::vector<std::string>;

// What to write instead, if `typed` is a name of Kafka's.
std::optional<std::string> KafkaHint(std::string_view typed, const Names& known);

// That `typed` is no flag, and which may be meant.
std::string NoSuchFlag(std::string_view typed, const Names& known);

// "WEIR_RACK" for "rack".
std::string VariableOf(std::string_view flag);

// One a line, in their order: name=value or name: value; with dashes, quotes and comments or
// without.
Result<std::vector<Assignment>> ParseFile(const std::string& path, std::string_view text,
                                          const Names& known);

struct FromEnvironment {
  std::vector<Assignment> assignments;
  // They begin with WEIR_ and resemble no flag: scripts have variables of their own.
  Names ignored;
};
// `variables`: NAME=value. One that is nearly a flag is refused.
Result<FromEnvironment> ParseEnvironment(const Names& variables, const Names& known);

}  // namespace weir::flags
