// SPDX-License-Identifier: Apache-2.0
#include "common/base/strings.h"

#include <gtest/gtest.h>

#include <optional>
#include <string>
#include <string_view>

namespace weir {
namespace {

using std::string_literals::operator""s;

constexpr std::string_view kBytes("\x00\x0a\x7f\x80\xff", 5);

TEST(Hex, HasTwoDigitsForEachByte) {
  EXPECT_EQ(LowerHex(kBytes), "000a7f80ff");
  EXPECT_EQ(UpperHex(kBytes), "000A7F80FF");
  EXPECT_EQ(LowerHex(""), "");
}

TEST(Hex, IsDecodedFromPairsOfDigitsInEitherCase) {
  EXPECT_EQ(FromHex("000a7F80fF"), kBytes);
  EXPECT_EQ(FromHex(""), "");
  for (const char* bad : {"0", "abc", "0g", "g0", "-1", "+1", " 1", "0x10"}) {
    EXPECT_FALSE(FromHex(bad)) << bad;
  }
}

TEST(Base64, RoundTripsAndRejectsEveryOtherSpelling) {
  EXPECT_EQ(EncodeBase64("fo"), "Zm8=");
  EXPECT_EQ(EncodeBase64Url("\xfb\xff"), "-_8");
  for (const std::string& bytes : {""s, "f"s, "fo"s, "foo"s, "\0\0"s, "\xfb\xff"s}) {
    EXPECT_EQ(DecodeBase64(EncodeBase64(bytes)), bytes);
    EXPECT_EQ(DecodeBase64Url(EncodeBase64Url(bytes)), bytes);
  }
  for (const char* text : {"Zm8", "Zm9=", "Z===", "====", "    ", " Zm8=   ", "Zg==Zg==", "-_8="}) {
    EXPECT_EQ(DecodeBase64(text), std::nullopt) << text;
  }
  for (const char* text : {"Zm8=", "+/8", "Z"}) EXPECT_FALSE(DecodeBase64Url(text)) << text;
}

TEST(Strings, AreTrimmedOfTheGivenCharactersOnly) {
  EXPECT_EQ(Trimmed(" \t\va b\r\n"), "\va b");
  EXPECT_EQ(Trimmed("  "), "");
  EXPECT_EQ(TrimmedLeft("-- a-", "-"), " a-");
  EXPECT_EQ(TrimmedRight("-a --", "-"), "-a ");
}

TEST(Strings, KeepEmptyFieldsWhenSplitAndJoined) {
  EXPECT_EQ(Joined(SplitAt(",a,,b,", ','), "|"), "|a||b|");
  EXPECT_TRUE(SplitAt("", ',').empty());
}

TEST(Strings, EndInAFieldThatIsNotTerminated) {
  std::string_view rest = "a,b";
  EXPECT_EQ(TakeTerminated(rest, ','), "a");
  EXPECT_EQ(TakeTerminated(rest, ','), std::nullopt);
  EXPECT_EQ(TakeField(rest, ','), "b");
  EXPECT_EQ(rest, "");
}

}  // namespace
}  // namespace weir
