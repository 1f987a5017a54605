// SPDX-License-Identifier: Apache-2.0
#include "cli/lines/record_source.h"

#include <gtest/gtest.h>

#include <fstream>
#include <sstream>
#include <vector>

namespace weir::cli {
namespace {

using Records = std::vector<InputRecord>;

// All records; what else the source said goes to `troubles`.
Records All(const std::string& text, InputShape shape, std::vector<Error>* troubles = nullptr) {
  std::istringstream in(text);
  RecordSource source(in, std::move(shape));
  Records records;
  while (!source.over()) {
    auto record = source.Next();
    if (!record) {
      if (troubles != nullptr) troubles->push_back(record.error());
    } else if (*record) {
      records.push_back(**record);
    }
  }
  return records;
}

TEST(RecordSource, TakesEachLineAsAValue) {
  EXPECT_EQ(All("a\n\nb", {}),
            (Records{{std::nullopt, "a", 1}, {std::nullopt, "", 2}, {std::nullopt, "b", 3}}));
  EXPECT_EQ(All("", {}), Records());
}

TEST(RecordSource, SkipsBlankLinesBetweenParsedValuesUnlessTheyAreNull) {
  EXPECT_EQ(All("\n1\r\n \r\n\n", {.skips_blank_lines = true}), (Records{{std::nullopt, "1", 2}}));
  EXPECT_EQ(All("\n", {.empty_is_null = true, .skips_blank_lines = true}),
            (Records{{std::nullopt, std::nullopt, 1}}));
}

TEST(RecordSource, TakesTheWholeInputAsASingleRecord) {
  const std::string text = "\xff\xfe:\r\n\n" + std::string(100'000, 'x') + "\n";
  EXPECT_EQ(All(text, {.single_record = true}), (Records{{std::nullopt, text, 1}}));
  EXPECT_EQ(All("", {.single_record = true}), (Records{{std::nullopt, "", 1}}));
  EXPECT_EQ(All("k\n:a\nb", {.key_separator = ":", .single_record = true}),
            (Records{{"k\n", "a\nb", 1}}));
}

TEST(RecordSource, SplitsALineAtTheFirstSeparator) {
  EXPECT_EQ(All("k::v::w\n", {.key_separator = "::"}), (Records{{"k", "v::w", 1}}));
}

TEST(RecordSource, GoesOnBehindALineWithoutAKey) {
  std::vector<Error> troubles;
  EXPECT_EQ(All("k:v\nnothing\nl:w\n", {.key_separator = ":"}, &troubles),
            (Records{{"k", "v", 1}, {"l", "w", 3}}));
  ASSERT_EQ(troubles.size(), 1u);
  EXPECT_EQ(troubles[0].kind, Error::Kind::kInvalid);
  EXPECT_EQ(troubles[0].message, "line 2 has no key: there is no ':' in it");
}

TEST(RecordSource, TakesNoEmptyLineForALineWithoutAKey) {
  std::vector<Error> troubles;
  EXPECT_EQ(All("k:v\n\nl:w\n\n", {.key_separator = ":"}, &troubles),
            (Records{{"k", "v", 1}, {"l", "w", 3}}));
  EXPECT_TRUE(troubles.empty());
}

TEST(RecordSource, TellsWhatIsEmptyFromWhatIsNotThere) {
  const std::string text = "k:\n:v\n";
  EXPECT_EQ(All(text, {.key_separator = ":"}), (Records{{"k", "", 1}, {"", "v", 2}}));
  EXPECT_EQ(All(text, {.key_separator = ":", .empty_is_null = true}),
            (Records{{"k", std::nullopt, 1}, {std::nullopt, "v", 2}}));
}

TEST(RecordSource, ReadsTextAsWindowsSavesIt) {
  const std::string text = "\xef\xbb\xbfk:v\r\nl:w\r\n\r\n";
  EXPECT_EQ(All(text, {.key_separator = ":"}), (Records{{"k", "v", 1}, {"l", "w", 2}}));
  EXPECT_EQ(All("Package: a\r\nX: 1\r\n\r\nPackage: b\r\n", {.stanza_field = "Package"}),
            (Records{{"a", "Package: a\nX: 1", 1}, {"b", "Package: b", 4}}));
}

TEST(RecordSource, ReadsLinesThatEndWithACarriageReturnAlone) {
  const Records three = {{"k", "v", 1}, {"l", "w", 2}, {"m", "x", 4}};
  for (const char* text : {"k:v\rl:w\r\rm:x\r", "k:v\rl:w\r\rm:x", "k:v\rl:w\r\n\nm:x\n"}) {
    EXPECT_EQ(All(text, {.key_separator = ":"}), three) << text;
  }
  EXPECT_EQ(All("a\r", {}), (Records{{std::nullopt, "a", 1}}));
  EXPECT_EQ(All("Package: a\rX: 1\r\rPackage: b\r", {.stanza_field = "Package"}),
            (Records{{"a", "Package: a\nX: 1", 1}, {"b", "Package: b", 4}}));
}

TEST(RecordSource, KeepsACarriageReturnWithinOtherLines) {
  EXPECT_EQ(All("a\r\nb\rc\n", {}), (Records{{std::nullopt, "a", 1}, {std::nullopt, "b\rc", 2}}));
}

TEST(RecordSource, TakesALineOfBlanksAsAnEmptyOne) {
  std::vector<Error> troubles;
  EXPECT_EQ(All("k:v\n \t\nl:w\n  ", {.key_separator = ":"}, &troubles),
            (Records{{"k", "v", 1}, {"l", "w", 3}}));
  EXPECT_EQ(All("Package: a\n \nPackage: b\n\n\t\n", {.stanza_field = "Package"}, &troubles),
            (Records{{"a", "Package: a", 1}, {"b", "Package: b", 3}}));
  EXPECT_TRUE(troubles.empty());
  EXPECT_EQ(All(" \n", {}), (Records{{std::nullopt, " ", 1}})) << "without keys it is a value";
}

TEST(RecordSource, LeavesEachByteOfBinaryInput) {
  const std::string text("\xef\xbb\xbfk\r\n\xff\xfe\0\r\n\r", 12);
  EXPECT_EQ(All(text, {.binary = true}), (Records{{std::nullopt, "\xef\xbb\xbfk\r", 1},
                                                  {std::nullopt, std::string("\xff\xfe\0\r", 4), 2},
                                                  {std::nullopt, "\r", 3}}));
  EXPECT_EQ(All("\xff\xfe", {.binary = true}), (Records{{std::nullopt, "\xff\xfe", 1}}));
}

TEST(RecordSource, DecodesUtf16UpToALineThatIsMalformed) {
  const std::string text("\xff\xfe\n\x01\r\0\n\0z\0\r\0\n\0y\0\0\xd8", 18);
  std::vector<Error> troubles;
  EXPECT_EQ(All(text, {}, &troubles), (Records{{std::nullopt, "Ċ", 1}, {std::nullopt, "z", 2}}));
  ASSERT_EQ(troubles.size(), 1u);
  EXPECT_NE(troubles[0].kind, Error::Kind::kInvalid);
  EXPECT_TRUE(troubles[0].message.contains("UTF-16, but line 3 is not"));
}

TEST(RecordSource, LeavesBytesThatAreNotUtf8) {
  EXPECT_EQ(All("caf\xe9\r\n", {}), (Records{{std::nullopt, "caf\xe9", 1}}));
}

TEST(RecordSource, SaysWhyTheInputCannotBeRead) {
  std::ifstream folder("/");
  RecordSource source(folder, {});
  auto record = source.Next();
  ASSERT_FALSE(record);
  EXPECT_EQ(record.error().message, "the input cannot be read: Is a directory");
  EXPECT_TRUE(source.over());
}

TEST(RecordSource, SplitsStanzasAtEmptyLines) {
  std::string text =
      "\n\nPackage: vim\nDescription: an editor\n .\n with modes\n\n\n"
      "Version: 1\nPackage:  ed  \n";
  EXPECT_EQ(All(text, {.stanza_field = "Package"}),
            (Records{{"vim", "Package: vim\nDescription: an editor\n .\n with modes", 3},
                     {"ed", "Version: 1\nPackage:  ed  ", 9}}));
}

TEST(RecordSource, SaysWhichStanzaHasNoKey) {
  std::vector<Error> troubles;
  auto records =
      All("Package: a\n\nPackages: b\nOther: c\n", {.stanza_field = "Package"}, &troubles);
  EXPECT_EQ(records.size(), 1u);
  ASSERT_EQ(troubles.size(), 1u);
  EXPECT_EQ(troubles[0].message, "the stanza that begins in line 3 has no field Package");
}

}  // namespace
}  // namespace weir::cli
