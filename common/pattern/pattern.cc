// SPDX-License-Identifier: Apache-2.0
#include "common/pattern/pattern.h"

#include <algorithm>
#include <cstring>
#include <optional>
#include <span>

namespace weir::pattern {
namespace {

constexpr size_t kBytesPerStep = StepBudget::kBytesPerStep;
constexpr size_t kStepsPerAddress = 16;

char LowerAscii(char letter) {
  return letter >= 'A' && letter <= 'Z' ? static_cast<char>(letter - 'A' + 'a') : letter;
}

bool IsInNetwork(std::string_view text, const security::HostPattern& network) {
  const auto host = text.contains('/') ? std::nullopt : security::HostPattern::Parse(text);
  return host && host->kind == network.kind && host->Network(network.prefix_bits) == network;
}

bool Holds(const Pattern::Leaf& leaf, const JsonValue& object, StepBudget& budget) {
  const FieldResult result =
      TestField(object, leaf.name, false, budget,
                [&](const JsonValue& each) { return leaf.values.Contains(each, budget); });
  return result == FieldResult::kAbsent ? leaf.accepts_absence : result == FieldResult::kMatches;
}

bool Holds(const Pattern::Nested& nested, const JsonValue& object, StepBudget& budget) {
  const FieldResult result =
      TestField(object, nested.name, true, budget,
                [&](const JsonValue& each) { return nested.pattern.Matches(each, budget); });
  if (result != FieldResult::kAbsent) return result == FieldResult::kMatches;
  // The fields of a missing object are missing too, which {"exists": false} accepts.
  return nested.pattern.Matches({.kind = JsonValue::Kind::kObject}, budget);
}

}  // namespace

bool Glob::Matches(std::string_view text) const {
  auto equals = [this](std::string_view a, std::string_view b) {
    return ignores_case ? std::ranges::equal(a, b, {}, LowerAscii, LowerAscii) : a == b;
  };
  const std::string& first = pieces.front();
  const std::string& last = pieces.back();
  if (pieces.size() == 1) return equals(text, first);
  if (text.size() < first.size() + last.size() || !equals(text.substr(0, first.size()), first) ||
      !equals(text.substr(text.size() - last.size()), last)) {
    return false;
  }
  text = text.substr(first.size(), text.size() - first.size() - last.size());
  for (const std::string& piece : std::span(pieces).subspan(1, pieces.size() - 2)) {
    if (text.size() < piece.size()) return false;
    // Unlike string_view::find, memmem takes linear time for any input.
    const void* found = memmem(text.data(), text.size(), piece.data(), piece.size());
    if (found == nullptr) return false;
    text = {static_cast<const char*>(found) + piece.size(), text.data() + text.size()};
  }
  return true;
}

size_t Glob::StepsFor(std::string_view text) const {
  const size_t ends = std::min(text.size(), pieces.front().size() + pieces.back().size());
  return pieces.size() + (pieces.size() > 2 ? text.size() : ends) / kBytesPerStep;
}

bool ValueSet::Contains(const JsonValue& value, StepBudget& budget) const {
  using std::ranges::any_of;
  if (!budget.Spend(1 + ranges.size() + complements.size())) return false;
  auto fits_glob = [&](const Glob& glob) {
    return budget.Spend(glob.StepsFor(value.text)) && glob.Matches(value.text);
  };
  auto is_in_network = [&](const security::HostPattern& network) {
    return budget.Spend(kStepsPerAddress + value.text.size() / kBytesPerStep) &&
           IsInNetwork(value.text, network);
  };
  auto is_in_range = [&](const NumericRange& range) { return range.Contains(value.number); };
  auto is_outside = [&](const ValueSet& excluded) { return !excluded.Contains(value, budget); };
  const bool is_string = value.kind == JsonValue::Kind::kString;
  return std::ranges::binary_search(literals, ScalarOf(value), {}, &Literal::scalar) ||
         (is_string && (any_of(globs, fits_glob) || any_of(networks, is_in_network))) ||
         (value.kind == JsonValue::Kind::kNumber && any_of(ranges, is_in_range)) ||
         any_of(complements, is_outside);
}

bool Pattern::Matches(const JsonValue& object, StepBudget& budget) const {
  auto holds = [&](const auto& test) { return Holds(test, object, budget); };
  auto matches = [&](const Pattern& each) { return each.Matches(object, budget); };
  return std::ranges::all_of(leaves, holds) && std::ranges::all_of(nested, holds) &&
         (alternatives.empty() || std::ranges::any_of(alternatives, matches));
}

bool Pattern::Mentions(std::string_view name) const {
  auto has_name = [&](const auto& test) { return test.name == name; };
  return std::ranges::any_of(leaves, has_name) || std::ranges::any_of(nested, has_name) ||
         std::ranges::any_of(alternatives,
                             [&](const Pattern& each) { return each.Mentions(name); });
}

void Pattern::CollectNames(Names& names) const {
  for (const Leaf& leaf : leaves) names.insert(leaf.name);
  for (const Nested& each : nested) {
    names.insert(each.name);
    each.pattern.CollectNames(names);
  }
  for (const Pattern& each : alternatives) each.CollectNames(names);
}

}  // namespace weir::pattern
