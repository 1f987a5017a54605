// SPDX-License-Identifier: Apache-2.0
#include "cli/words/start_word.h"

#include <gtest/gtest.h>

namespace weir::cli {
namespace {

using Start = client::ConsumerConfig::Start;

TEST(StartWord, IsAnOffsetOrAWord) {
  EXPECT_EQ(*ParseStart("0"), (StartWord{.from = Start::kOffset, .offset = Offset(0)}));
  EXPECT_EQ(*ParseStart("0100"), (StartWord{.from = Start::kOffset, .offset = Offset(100)}));
  EXPECT_EQ(*ParseStart("beginning"), (StartWord{.from = Start::kEarliest}));
  EXPECT_EQ(*ParseStart("end"), (StartWord{.from = Start::kLatest}));
  EXPECT_EQ(*ParseStart("-10"), (StartWord{.from = Start::kOffset, .last = 10}));
  EXPECT_EQ(*ParseStart("-0"), (StartWord{.from = Start::kLatest}));
}

TEST(StartWord, IsRefusedWithWhatWouldBeRight) {
  for (const char* text :
       {"", "-", "--5", "latest", "1.5", "10x", "0x10", "99999999999999999999"}) {
    auto start = ParseStart(text);
    ASSERT_FALSE(start) << text;
    EXPECT_NE(start.error().message.find("beginning or end"), std::string::npos);
  }
}

}  // namespace
}  // namespace weir::cli
