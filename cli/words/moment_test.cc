// SPDX-License-Identifier: Apache-2.0
#include "cli/words/moment.h"

#include <gtest/gtest.h>

namespace weir::cli {
namespace {

constexpr WallTime kNow{1'000'000'000};

TEST(Moment, IsReadInAllItsForms) {
  const std::pair<const char*, int64_t> kForms[] = {{"0", 0},
                                                    {"1714571100250", 1714571100250},
                                                    {"1970-01-02", 86'400'000},
                                                    {"2024-05-01T13:45:00Z", 1714571100000},
                                                    {"2024-05-01T13:45Z", 1714571100000},
                                                    {"2024-05-01T13:45:00.250Z", 1714571100250},
                                                    {"2024-05-01T15:45:00+02:00", 1714571100000},
                                                    {"2024-05-01T09:15:00-04:30", 1714571100000},
                                                    {"2024-05-01T13:45:00.25Z", 1714571100250},
                                                    {"2024-05-01 13:45:00+00:00", 1714571100000},
                                                    {"2024-05-01T15:45:00+0200", 1714571100000},
                                                    {"2024-05-01T13:45:00.250", 1714571100250},
                                                    {" 2024-05-01T13:45Z\r", 1714571100000},
                                                    {"-1.5h", kNow.ms - 5'400'000},
                                                    {"-1h30m", kNow.ms - 5'400'000},
                                                    {"-1w", kNow.ms - 604'800'000},
                                                    {"@1714571100", 1714571100000},
                                                    {"@0", 0},
                                                    {"1970-01-01T00:00:01.002003+00:00", 1002},
                                                    {"86400000", 86'400'000},
                                                    {"-1s", kNow.ms - 1000},
                                                    {"-5ms", kNow.ms - 5},
                                                    {"-90m", kNow.ms - 5'400'000},
                                                    {"-2h", kNow.ms - 7'200'000},
                                                    {"-1d", kNow.ms - 86'400'000}};
  for (const auto& [text, ms] : kForms) {
    auto moment = ParseMoment(text, kNow);
    ASSERT_TRUE(moment) << text;
    EXPECT_EQ(moment->ms, ms) << text;
  }
}

TEST(Moment, IsRefusedWithWordsThatSayWhatWouldBeRight) {
  for (const char* text :
       {"", "-", "yesterday", "-5", "-5x", "2024-13-01", "2024-02-30", "2024-05-01T",
        "2024-05-01T25:00:00Z", "12x", "--5m", "2024-05-01T13:45:00Zx", "99999999999999999999",
        "-99999999999999999d", "@", "@x", "@-5", "@1714571100000", "@99999999999999999"}) {
    auto moment = ParseMoment(text, kNow);
    ASSERT_FALSE(moment) << text;
    EXPECT_NE(moment.error().message.find("-90m"), std::string::npos);
  }
}

TEST(Moment, NeedsAZoneUnlessItHasKafkasForm) {
  for (const char* text : {"2024-05-01T13:45:00", "2024-05-01 13:45", "2024-05-01 13:45:00.250"}) {
    const auto moment = ParseMoment(text, kNow);
    ASSERT_FALSE(moment) << text;
    EXPECT_TRUE(moment.error().message.contains("has no time zone")) << text;
  }
}

TEST(Moment, IsNotGuessedFromANumberOfAnotherUnit) {
  auto seconds = ParseMoment("1714571100", kNow);
  ASSERT_FALSE(seconds);
  EXPECT_FALSE(ParseMoment("20300101", {}));
  EXPECT_NE(seconds.error().message.find("write @1714571100"), std::string::npos);
  for (const char* text : {"100000000", "99999999999", "1714571100000000", "1714571100000000000"}) {
    EXPECT_FALSE(ParseMoment(text, kNow)) << text;
  }
}

TEST(Moment, IsWrittenAsItIsRead) {
  for (int64_t ms : {int64_t{0}, int64_t{1714571100250}, int64_t{951'782'400'001}}) {
    const std::string text = FormatMoment(WallTime{ms});
    auto moment = ParseMoment(text, kNow);
    ASSERT_TRUE(moment) << text;
    EXPECT_EQ(moment->ms, ms);
  }
  EXPECT_EQ(FormatMoment(WallTime{1714571100250}), "2024-05-01T13:45:00.250Z");
}

}  // namespace
}  // namespace weir::cli
