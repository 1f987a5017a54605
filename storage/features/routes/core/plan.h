// SPDX-License-Identifier: Apache-2.0
// A route's rules, compiled, with their targets numbered. Immutable, so any thread may use it.
// Pure.
#pragma once

#include <cstddef>
#include <expected>
#include <optional>
#include <string>
#include <vector>

#include "common/metadata/route.h"
#include "common/pattern/rule_set.h"

namespace weir::route {

// The distinct targets, including that for invalid records, in the order of their names. A
// target's number is its position here.
std::vector<std::string> TargetNames(const metadata::Route& route);

struct Plan {
  static std::expected<Plan, pattern::PatternError> Compile(const metadata::Route& route);

  pattern::RuleSet rules;
  std::vector<size_t> target_of_rule;
  std::optional<size_t> invalid_target;
  pattern::Version version = pattern::Version::kFirst;
};

}  // namespace weir::route
