// SPDX-License-Identifier: Apache-2.0
#include "cli/schemas/schema_diff.h"

#include <gtest/gtest.h>

#include <algorithm>

#include "common/base/strings.h"

namespace weir::cli {
namespace {

std::vector<std::string> LetterLines(std::string_view letters) {
  std::vector<std::string> lines;
  for (const char letter : letters) lines.emplace_back(1, letter);
  return lines;
}

std::string DiffOf(std::string_view before, std::string_view after) {
  return Joined(UnifiedDiff(LetterLines(before), LetterLines(after)), "|");
}

TEST(SchemaDiff, HasTheHunksOfDiff) {
  EXPECT_EQ(DiffOf("", ""), "");
  EXPECT_EQ(DiffOf("abc", "abc"), "");
  EXPECT_EQ(DiffOf("", "ab"), "@@ -0,0 +1,2 @@|+a|+b");
  EXPECT_EQ(DiffOf("ab", ""), "@@ -1,2 +0,0 @@|-a|-b");
  EXPECT_EQ(DiffOf("abcdefghi", "abcdXfghi"), "@@ -2,7 +2,7 @@| b| c| d|-e|+X| f| g| h");
  EXPECT_EQ(DiffOf("XabcdefY", "abcdef"), "@@ -1,8 +1,6 @@|-X| a| b| c| d| e| f|-Y");
  EXPECT_EQ(DiffOf("XabcdefgY", "abcdefg"),
            "@@ -1,4 +1,3 @@|-X| a| b| c|@@ -6,4 +5,3 @@| e| f| g|-Y");
}

TEST(SchemaDiff, FindsTheFewestEdits) {
  const auto lines = UnifiedDiff(LetterLines("abcabba"), LetterLines("cbabac"));
  const auto is_edit = [](const std::string& line) { return line[0] == '+' || line[0] == '-'; };
  EXPECT_EQ(std::ranges::count_if(lines, is_edit), 5);
}

TEST(SchemaDiff, ReplacesEverythingBeyondItsLimit) {
  const auto lines =
      UnifiedDiff(LetterLines(std::string(1500, 'a')), LetterLines(std::string(1500, 'b')));
  EXPECT_EQ(lines.size(), 3001U);
  EXPECT_EQ(lines.front(), "@@ -1,1500 +1,1500 @@");
}

TEST(SchemaDiff, IgnoresTheLayoutOfJsonButNotItsReferences) {
  weir::admin::v1::Schema before;
  before.set_text(R"({"type":"enum","symbols":["B","A"],"name":"E"})");
  weir::admin::v1::Schema after;
  after.set_text("{ \"name\": \"E\",\n \"symbols\": [\"B\", \"A\"], \"type\": \"enum\" }");
  EXPECT_EQ(ComparableLines(before), ComparableLines(after));
  EXPECT_EQ(ComparableLines(before)[1], R"(  "name": "E",)");
  auto& reference = *after.add_references();
  reference.set_name("n");
  reference.set_subject("s");
  reference.set_version(2);
  EXPECT_EQ(UnifiedDiff(ComparableLines(before), ComparableLines(after)).back(),
            "+reference: n=s@2");
}

}  // namespace
}  // namespace weir::cli
