// SPDX-License-Identifier: Apache-2.0
#include "common/text/hex.h"

#include <gtest/gtest.h>

namespace weir {
namespace {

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

}  // namespace
}  // namespace weir
