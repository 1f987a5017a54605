// SPDX-License-Identifier: Apache-2.0
#include "storage/features/routes/core/plan.h"

#include <algorithm>
#include <set>
#include <utility>

namespace weir::route {

std::vector<std::string> TargetNames(const metadata::Route& route) {
  std::set<std::string> names;
  for (const metadata::RouteRule& rule : route.rules) names.insert(rule.target);
  if (!route.invalid_target.empty()) names.insert(route.invalid_target);
  return {names.begin(), names.end()};
}

std::expected<Plan, pattern::PatternError> Plan::Compile(const metadata::Route& route) {
  const std::vector<std::string> names = TargetNames(route);
  const auto number_of = [&names](const std::string& name) {
    return static_cast<size_t>(std::ranges::lower_bound(names, name) - names.begin());
  };
  std::vector<std::string> patterns;
  std::vector<size_t> targets;
  for (const metadata::RouteRule& rule : route.rules) {
    patterns.push_back(rule.pattern);
    targets.push_back(number_of(rule.target));
  }
  auto rules =
      pattern::RuleSet::Compile(patterns, static_cast<pattern::Version>(route.pattern_version));
  if (!rules) return std::unexpected(std::move(rules.error()));
  Plan plan{.rules = std::move(*rules),
            .target_of_rule = std::move(targets),
            .version = static_cast<pattern::Version>(route.pattern_version)};
  if (!route.invalid_target.empty()) plan.invalid_target = number_of(route.invalid_target);
  return plan;
}

}  // namespace weir::route
