// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/connection/stranger.h"

#include <gtest/gtest.h>

#include <string>

namespace weir::kafka {
namespace {

using std::string_literals::operator""s;

TEST(Stranger, IsToldByItsFirstBytes) {
  EXPECT_NE(WordsForStranger("\x16\x03\x01\x02\0\x01\0\x01"s).find("TLS"), std::string::npos);
  EXPECT_NE(WordsForStranger("GET / HT").find("HTTP"), std::string::npos);
  EXPECT_NE(WordsForStranger("OPTIONS ").find("HTTP"), std::string::npos);
  EXPECT_NE(WordsForStranger("PRI * HT").find("gRPC"), std::string::npos);
  EXPECT_EQ(WordsForStranger("\0\0\0\x20\0\x12\0\x03"s), "");
}

TEST(Stranger, IsNamedInOneShortLine) {
  EXPECT_EQ(NameOfClient("zähler-1"), "zähler-1");
  EXPECT_EQ(NameOfClient("a\nE1225 b\x1b"), "a?E1225 b?");
  EXPECT_EQ(NameOfClient(std::string(30'000, 'a')), std::string(255, 'a') + "...");
}

}  // namespace
}  // namespace weir::kafka
