// SPDX-License-Identifier: Apache-2.0
#include "common/pattern/ordered_match.h"

#include <algorithm>
#include <map>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

namespace weir::pattern {
namespace {

// For sorting it among the others.
constexpr size_t kStepsPerTest = 8;

// Those at one path of the event that no earlier test has ruled out.
using Objects = std::span<const JsonValue* const>;
// Parts of a pattern that are about one path, and must all hold.
using Parts = std::vector<const Pattern*>;

// The ways in which some tests hold for some objects.
struct Ways {
  explicit Ways(size_t objects) : by_selecting(objects) {}

  bool any() const { return by_absence || std::ranges::count(by_selecting, true) > 0; }
  void Add(const Ways& more) {
    by_absence |= more.by_absence;
    for (size_t i = 0; i < by_selecting.size(); ++i) {
      if (more.by_selecting[i]) by_selecting[i] = true;
    }
  }

  // Only missing fields were needed, so no object is selected.
  bool by_absence = false;
  // For each object, whether they hold with a value from it.
  std::vector<bool> by_selecting;
};

// Of a leaf, or else of all the nested patterns that have this name.
struct MemberTest {
  std::string_view name;
  const Pattern::Leaf* leaf = nullptr;
  Parts nested;
};

class OrderedMatch {
 public:
  explicit OrderedMatch(StepBudget& budget) : budget_(budget) {}

  // An alternative has been chosen for each of the first `chosen` parts.
  Ways Match(Parts parts, size_t chosen, Objects objects) {
    while (chosen < parts.size() && parts[chosen]->alternatives.empty()) ++chosen;
    if (chosen == parts.size()) return ApplyAll(parts, objects);
    Ways ways(objects.size());
    parts.push_back(nullptr);
    for (const Pattern& alternative : parts[chosen]->alternatives) {
      if (!budget_.Spend(parts.size() + objects.size())) break;
      parts.back() = &alternative;
      ways.Add(Match(parts, chosen + 1, objects));
    }
    return ways;
  }

 private:
  // The keys sort as the dotted paths do.
  std::multimap<std::string, MemberTest> TestsOf(const Parts& parts) {
    std::multimap<std::string, MemberTest> tests;
    for (const Pattern* part : parts) {
      for (const Pattern::Leaf& leaf : part->leaves) {
        tests.emplace(leaf.name, MemberTest{.name = leaf.name, .leaf = &leaf});
      }
      for (const Pattern::Nested& nested : part->nested) {
        auto test = tests.find(nested.name + '.');
        if (test == tests.end() || test->second.leaf != nullptr) {
          test = tests.emplace(nested.name + '.', MemberTest{.name = nested.name});
        }
        test->second.nested.push_back(&nested.pattern);
      }
    }
    for (const auto& [key, test] : tests)
      budget_.Spend(kStepsPerTest + key.size() / StepBudget::kBytesPerStep);
    return tests;
  }

  Ways ApplyAll(const Parts& parts, Objects objects) {
    Ways ways(objects.size());
    ways.by_absence = true;
    for (const auto& [key, test] : TestsOf(parts)) {
      if (!budget_.Spend(objects.size())) return Ways(objects.size());
      ways = Continue(ways, test, objects);
      if (!ways.any()) break;
    }
    return ways;
  }

  Ways Continue(const Ways& before, const MemberTest& test, Objects objects) {
    Ways after = before.by_absence ? Apply(test, objects) : Ways(objects.size());
    const bool is_only_object_tested = before.by_absence && objects.size() == 1;
    for (size_t i = 0; i < objects.size(); ++i) {
      if (!before.by_selecting[i] || after.by_selecting[i]) continue;
      after.by_selecting[i] =
          is_only_object_tested ? after.by_absence : Apply(test, objects.subspan(i, 1)).any();
    }
    return after;
  }

  Ways Apply(const MemberTest& test, Objects objects) {
    return test.leaf != nullptr ? ApplyLeaf(*test.leaf, objects) : ApplyNested(test, objects);
  }

  Ways ApplyLeaf(const Pattern::Leaf& leaf, Objects objects) {
    const auto accepts = [&](const JsonValue& each) { return leaf.values.Contains(each, budget_); };
    Ways ways(objects.size());
    ways.by_absence = leaf.accepts_absence;
    for (size_t i = 0; i < objects.size(); ++i) {
      const FieldResult result = TestField(*objects[i], leaf.name, false, budget_, accepts);
      ways.by_selecting[i] = result == FieldResult::kMatches;
      ways.by_absence &= result == FieldResult::kAbsent;
    }
    return ways;
  }

  Ways ApplyNested(const MemberTest& test, Objects objects) {
    Ways ways(objects.size());
    std::vector<const JsonValue*> children;
    std::vector<size_t> parents;
    for (size_t i = 0; i < objects.size(); ++i) {
      const size_t before = children.size();
      const auto collect = [&](const JsonValue& child) {
        children.push_back(&child);
        return false;
      };
      const FieldResult result = TestField(*objects[i], test.name, true, budget_, collect);
      // Nothing holds for a value that is not JSON.
      if (result == FieldResult::kDiffers && children.size() == before) return ways;
      parents.resize(children.size(), i);
    }
    const Ways inner = Match(test.nested, 0, children);
    ways.by_absence = inner.by_absence;
    for (size_t i = 0; i < children.size(); ++i) {
      if (inner.by_selecting[i]) ways.by_selecting[parents[i]] = true;
    }
    return ways;
  }

  StepBudget& budget_;
};

}  // namespace

bool NeedsOrderedMatch(const Pattern& pattern) {
  using std::ranges::any_of;
  const auto has_inner = [](const Pattern& each) {
    return !each.nested.empty() || !each.alternatives.empty();
  };
  std::set<std::string_view> names;
  for (const Pattern::Nested& each : pattern.nested) {
    if (!names.insert(each.name).second) return true;
  }
  // An alternative may then be about the same array as its neighbours.
  if (!pattern.nested.empty() && any_of(pattern.alternatives, has_inner)) return true;
  return any_of(pattern.leaves, &Pattern::Leaf::accepts_absence) ||
         any_of(pattern.nested, NeedsOrderedMatch, &Pattern::Nested::pattern) ||
         any_of(pattern.alternatives, NeedsOrderedMatch);
}

bool MatchesInOrder(const Pattern& pattern, const JsonValue& event, StepBudget& budget) {
  const JsonValue* const root = &event;
  return OrderedMatch(budget).Match({&pattern}, 0, {&root, 1}).any();
}

}  // namespace weir::pattern
