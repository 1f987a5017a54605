// SPDX-License-Identifier: Apache-2.0
#include "common/text/utf8.h"

#include <gtest/gtest.h>

#include <string>

#include "common/text/json_string.h"

namespace weir {
namespace {

TEST(Utf8, EndsBeforeAMalformedCharacterAtAnyPosition) {
  for (const char* bad : {"\x80", "\xC0\x80", "\xE0\x9F\xBF", "\xED\xA0\x80", "\xF0\x8F\xBF\xBF",
                          "\xF4\x90\x80\x80", "\xE2\x82", "\xFF"}) {
    for (size_t before = 0; before < 20; ++before) {
      const std::string text = std::string(before, 'a') + bad + std::string(before % 3, 'a');
      EXPECT_FALSE(IsUtf8(text));
      EXPECT_EQ(Utf8PrefixLength(text), before);
    }
  }
}

TEST(Utf8, TakesCharactersOfEveryLength) {
  std::string_view text = "a\u00e9\u20ac\U0010FFFF";
  EXPECT_TRUE(IsUtf8(text));
  for (const char32_t code : {U'a', U'\u00e9', U'\u20ac', U'\U0010FFFF'}) {
    EXPECT_EQ(TakeCodePoint(text), code);
  }
  EXPECT_TRUE(text.empty());
}

TEST(JsonString, HasJacksonsEscapes) {
  std::string json;
  AppendJsonString("twelve bytes\"\\\b\f\n\r\t\x1F/\u00e9", json);
  EXPECT_EQ(json, R"("twelve bytes\"\\\b\f\n\r\t\u001F/é")");
}

}  // namespace
}  // namespace weir
