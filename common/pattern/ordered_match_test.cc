// SPDX-License-Identifier: Apache-2.0
// Compares the matcher with a plain model of EventBridge: events and patterns are lists of dotted
// paths, and each combination of alternatives is a rule of its own.
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <random>
#include <span>
#include <string>
#include <vector>

#include "common/pattern/rule_set.h"

namespace weir::pattern {
namespace {

// The index of the element, by the number of its array.
using Elements = std::map<int, int>;

struct FlatValue {
  std::string path;
  int number = 0;
  Elements elements;
};

struct FlatTest {
  std::string path;
  int number = -1;
  bool accepts_absence = false;
};
using FlatRule = std::vector<FlatTest>;

bool ModelMatches(std::span<const FlatTest> tests, const std::vector<FlatValue>& event,
                  const Elements& selected) {
  if (tests.empty()) return true;
  bool is_absent = true;
  for (const FlatValue& value : event) {
    Elements both = selected;
    const auto agrees = [&](const auto& each) { return *both.insert(each).first == each; };
    if (value.path != tests[0].path || !std::ranges::all_of(value.elements, agrees)) continue;
    is_absent = false;
    if (value.number == tests[0].number && ModelMatches(tests.subspan(1), event, both)) return true;
  }
  return is_absent && tests[0].accepts_absence && ModelMatches(tests.subspan(1), event, selected);
}

// Writes JSON and its flat form together. Leaves are called a, a-, n and z, and objects a and m.
class RandomCase {
 public:
  explicit RandomCase(unsigned seed) : random_(seed) {}

  std::string EventAt(const std::string& path, int depth, const Elements& in,
                      std::vector<FlatValue>& flat) {
    std::string json = R"({"other":0)";
    for (const std::string name : {"z", "a-", "n"}) {
      if (Below(3) == 0) continue;
      flat.push_back({path + name, Below(2), in});
      json += ",\"" + name + "\":" + std::to_string(flat.back().number);
    }
    for (const std::string name : {"m", "a"}) {
      if (depth > 0 && Below(4) > 0) json += EventMember(path, name, depth - 1, in, flat);
    }
    return json + "}";
  }

  std::string PatternAt(const std::string& path, int depth, std::vector<FlatRule>& rules) {
    std::string json;
    for (const std::string name : {"z", "a", "a-", "n", "m.n", "a.z"}) {
      if (Below(5) == 0) json += Leaf(path, name, rules);
    }
    if (depth > 0 && Below(2) == 0) {
      const std::string name = Below(2) == 0 && !json.contains(R"("a":)") ? "a" : "m";
      json += ",\"" + name + "\":" + PatternAt(path + name + ".", depth - 1, rules);
    }
    if (depth > 0 && Below(4) == 0) {
      std::vector<FlatRule> others = rules;
      json += R"(,"$or":[)" + PatternAt(path, depth - 1, rules);
      json += "," + PatternAt(path, depth - 1, others) + "]";
      rules.insert(rules.end(), others.begin(), others.end());
    }
    if (json.empty()) json = Leaf(path, Below(2) == 0 ? "n" : "z", rules);
    return "{" + json.substr(1) + "}";
  }

 private:
  int Below(unsigned count) { return static_cast<int>(random_() % count); }

  std::string EventMember(const std::string& path, const std::string& name, int depth,
                          const Elements& in, std::vector<FlatValue>& flat) {
    const int form = Below(4);
    if (form == 0) return ",\"" + name + "\":" + EventAt(path + name + ".", depth, in, flat);
    if (form == 1) {
      flat.push_back({path + name + ".n", 1, in});
      flat.push_back({path + name + ".z", 0, in});
      return ",\"" + name + ".n\":1,\"" + name + "\":{\"z\":0}";
    }
    const int array = arrays_++;
    std::string json = ",\"" + name + "\":[[]";
    Elements inside = in;
    for (int i = 0; i < form; ++i) {
      inside[array] = i;
      json += "," + EventAt(path + name + ".", depth, inside, flat);
    }
    return json + "]";
  }

  std::string Leaf(const std::string& path, const std::string& name, std::vector<FlatRule>& rules) {
    const FlatTest test{path + name, Below(3) - 1, Below(4) == 0};
    for (FlatRule& rule : rules) {
      rule.push_back({test.path, test.number, test.accepts_absence || test.number < 0});
    }
    const char* absence = rules[0].back().accepts_absence ? R"(,{"exists":false})" : "";
    return ",\"" + name + "\":[" + std::to_string(test.number) + absence + "]";
  }

  std::mt19937 random_;
  int arrays_ = 0;
};

TEST(OrderedMatch, AgreesWithAModelOfEventBridge) {
  std::map<bool, int> results;
  for (unsigned seed = 1; seed <= 600; ++seed) {
    RandomCase random(seed);
    std::vector<FlatRule> rules(1);
    const std::vector<std::string> pattern = {R"({"value":)" + random.PatternAt("", 2, rules) +
                                              "}"};
    const auto repeats_path = [](FlatRule& rule) {
      std::ranges::sort(rule, {}, &FlatTest::path);
      return std::ranges::adjacent_find(rule, {}, &FlatTest::path) != rule.end();
    };
    if (std::ranges::any_of(rules, repeats_path)) continue;
    Matcher matcher(RuleSet::Compile(pattern).value());
    for (int i = 0; i < 30; ++i) {
      std::vector<FlatValue> flat;
      const std::string value = random.EventAt("", 2, {}, flat);
      const bool expected = std::ranges::any_of(
          rules, [&](const FlatRule& rule) { return ModelMatches(rule, flat, {}); });
      ASSERT_EQ(!matcher.Evaluate({.value = value}).rules.empty(), expected)
          << "seed " << seed << ": " << pattern[0] << " on " << value;
      ++results[expected];
    }
  }
  EXPECT_GT(results[true], 1000);
  EXPECT_GT(results[false], 1000);
}

}  // namespace
}  // namespace weir::pattern
