// SPDX-License-Identifier: Apache-2.0
// One event pattern as a tree, and whether an event matches it. Pure.
#pragma once

#include <algorithm>
#include <limits>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "common/pattern/json.h"
#include "common/security/host_pattern.h"

namespace weir::pattern {

// A JSON value that is neither an array nor an object, in a form that can be compared.
using Scalar = std::tuple<JsonValue::Kind, long double, std::string_view>;

inline Scalar ScalarOf(const JsonValue& value) { return {value.kind, value.number, value.text}; }

struct Literal {
  JsonValue::Kind kind = JsonValue::Kind::kNull;
  long double number = 0;
  std::string text = {};

  Scalar scalar() const { return {kind, number, text}; }
};

// Bounds the work for one event, which is at worst the product of its size and the patterns'. It
// counts steps and not time, so every node reaches the same result.
class StepBudget {
 public:
  static constexpr size_t kSteps = 10'000'000;
  static constexpr size_t kBytesPerStep = 16;

  // False once it is exhausted. What a match returns is then meaningless.
  bool Spend(size_t steps) { return (spent_ += steps) <= kSteps; }
  bool is_exhausted() const { return spent_ > kSteps; }

 private:
  size_t spent_ = 0;
};

// Pieces of text with anything between them. A prefix is {"abc", ""}, and a suffix {"", "abc"}.
struct Glob {
  // Invariant: not empty, and at most two if it ignores case.
  std::vector<std::string> pieces;
  bool ignores_case = false;

  bool Matches(std::string_view text) const;
  size_t StepsFor(std::string_view text) const;
};

struct NumericRange {
  long double min = -std::numeric_limits<long double>::infinity();
  long double max = std::numeric_limits<long double>::infinity();
  bool includes_min = false;
  bool includes_max = false;

  bool Contains(long double number) const {
    return (includes_min ? number >= min : number > min) &&
           (includes_max ? number <= max : number < max);
  }
};

// The union of its parts.
struct ValueSet {
  // Sorted by scalar().
  std::vector<Literal> literals;
  std::vector<Glob> globs;
  std::vector<NumericRange> ranges;
  std::vector<security::HostPattern> networks;
  // Each adds all values that it does not contain. An empty one is {"exists": true}.
  std::vector<ValueSet> complements;

  bool Contains(const JsonValue& value, StepBudget& budget) const;
  bool has_only_literals() const {
    return globs.empty() && ranges.empty() && networks.empty() && complements.empty();
  }
};

// What an object must satisfy: all of its tests, and one alternative if it has any.
struct Pattern {
  struct Leaf {
    std::string name;
    ValueSet values;
    bool accepts_absence = false;
  };
  struct Nested;

  std::vector<Leaf> leaves;
  // Dotted names that begin alike repeat a name here, which only MatchesInOrder understands.
  std::vector<Nested> nested;
  // From "$or". They are evaluated in place, so combinations of them are never enumerated.
  std::vector<Pattern> alternatives;

  // By Version::kFirst. See ordered_match.h for the later one.
  bool Matches(const JsonValue& object, StepBudget& budget) const;
  // Whether it tests the member with this name.
  bool Mentions(std::string_view name) const;
  // Adds those that it tests at any depth.
  void CollectNames(Names& names) const;
};

enum class FieldResult { kAbsent, kMatches, kDiffers };

// Applies `matches` to each value of the member `name` that is an object, or to each that is not.
template <class Predicate>
FieldResult TestField(const JsonValue& object, std::string_view name, bool wants_object,
                      StepBudget& budget, const Predicate& matches) {
  if (!budget.Spend(1)) return FieldResult::kDiffers;
  FieldResult result = FieldResult::kAbsent;
  auto test = [&](const JsonValue& element) {
    if ((element.kind == JsonValue::Kind::kObject) != wants_object) return false;
    result = FieldResult::kDiffers;
    return matches(element);
  };
  for (const JsonValue& member : object) {
    budget.Spend(1 + std::min(name.size(), member.name.size()) / StepBudget::kBytesPerStep);
    if (member.name != name) continue;
    if (member.kind == JsonValue::Kind::kInvalid) return FieldResult::kDiffers;
    if (member.kind == JsonValue::Kind::kArray) budget.Spend(member.descendants);
    if (AnyElement(member, test)) return FieldResult::kMatches;
  }
  return result;
}

struct Pattern::Nested {
  std::string name;
  Pattern pattern;
};

}  // namespace weir::pattern
