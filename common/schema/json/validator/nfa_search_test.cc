// SPDX-License-Identifier: Apache-2.0
#include "common/schema/json/validator/nfa_search.h"

#include <gtest/gtest.h>

#include <array>
#include <random>
#include <string>

#include "common/schema/json/validator/backtracker.h"

namespace weir::schema::json {
namespace {

class NfaAgainstPcre : public testing::Test {
 protected:
  template <size_t N>
  std::string Draw(const std::array<const char*, N>& choices) {
    return choices[random_() % N];
  }

  std::string DrawPattern(int depth) {
    static constexpr std::array kCharacters = {
        "a",   "b",   "A",   "é",      ".",      "[^a]",  "[\\]-b]", "\\w", "\\W", "\\s",
        "\\S", "\\n", "\\{", "\\p{L}", "\\P{L}", "\\x61", "\\u00c9", "[^]", "\\0", "😀"};
    static constexpr std::array kAssertions = {"^", "$", "\\b", "\\B", "(?i)", "|", "|"};
    static constexpr std::array kGroups = {"(", "(?:", "(?i:", "(?=", "(?!", "(?<=", "(?<!"};
    static constexpr std::array kQuantifiers = {"",   "",    "",     "*",     "+",      "?",
                                                "*?", "{2}", "{2,}", "{0,2}", "{1,30}?"};
    std::string pattern;
    for (auto terms = 1 + (random_() % 3); terms > 0; --terms) {
      const auto kind = random_() % (depth > 0 ? 6 : 4);
      if (kind == 0) {
        pattern += Draw(kAssertions);
        continue;
      }
      pattern += kind < 4 ? Draw(kCharacters) : Draw(kGroups);
      if (kind >= 4) pattern += DrawPattern(depth - 1) + ")";
      pattern += Draw(kQuantifiers);
    }
    return pattern;
  }

  std::string DrawText(size_t length) {
    static constexpr std::array kLetters = {"a", "a", "b", "A", "é", "É", " ", "\n", "{", "😀"};
    std::string text;
    while (length-- > 0) text += Draw(kLetters);
    return text;
  }

  // Returns whether PCRE2 has reached a verdict.
  static bool ExpectSameVerdict(const std::string& source, const std::string& text) {
    const TranslatedPattern pattern = TranslateEcmaPattern(source);
    const auto pcre = Backtracker::Compile(pattern);
    StepBudget budget(100'000);
    const std::optional<bool> expected = pcre ? pcre->Search(text, budget) : std::nullopt;
    if (!expected) return false;
    budget = StepBudget(10'000'000);
    EXPECT_EQ(SearchWithNfa(pattern, text, budget), expected) << source << " in " << text;
    return true;
  }

  std::mt19937 random_{7};
};

TEST_F(NfaAgainstPcre, AgreesOnRandomPatterns) {
  int compared = 0;
  for (int i = 0; i < 5000; ++i) {
    const std::string inner = DrawPattern(2);
    const std::string source = i % 2 == 0 ? inner : "^(?:" + inner + ")$";
    compared += ExpectSameVerdict(source, DrawText(random_() % 6)) ? 1 : 0;
  }
  EXPECT_GT(compared, 3000);
}

// These lookarounds run at every position and read far, so they get a table.
TEST_F(NfaAgainstPcre, AgreesOnLookaroundsThatReadFar) {
  int compared = 0;
  for (int i = 0; i < 300; ++i) {
    const std::string inner = DrawPattern(1);
    const std::string source = "(?=[^]*$(?<=!)|" + inner + ")[^]{3}$";
    compared += ExpectSameVerdict(source, DrawText(100)) ? 1 : 0;
  }
  EXPECT_GT(compared, 150);
}

TEST(NfaSearch, LeavesBackreferencesAndPossessiveQuantifiersToPcre) {
  for (const char* source : {"(a)\\1", "a*+a"}) {
    StepBudget budget(10'000);
    EXPECT_EQ(SearchWithNfa(TranslateEcmaPattern(source), "aa", budget), std::nullopt) << source;
    EXPECT_FALSE(budget.is_exhausted());
  }
}

TEST(NfaSearch, StopsAtItsBudgetAndAtItsNumberOfStates) {
  const std::string text(100'000, 'a');
  StepBudget budget(1'000'000);
  EXPECT_EQ(SearchWithNfa(TranslateEcmaPattern("a{5000}b"), text, budget), std::nullopt);
  EXPECT_GT(budget.left(), -1000);
  budget = StepBudget(1'000'000);
  EXPECT_EQ(SearchWithNfa(TranslateEcmaPattern("(a{60000}){9}"), text, budget), std::nullopt);
  EXPECT_GT(budget.left(), 500'000);
}

}  // namespace
}  // namespace weir::schema::json
