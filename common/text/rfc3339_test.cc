// SPDX-License-Identifier: Apache-2.0
#include "common/text/rfc3339.h"

#include <gtest/gtest.h>

#include <utility>

namespace weir {
namespace {

TEST(Rfc3339, IsReadAsCommonToolsPrintIt) {
  for (const auto& [text, nanos] : {std::pair("2024-05-01T13:45:00Z", 0),
                                    {"2024-05-01t13:45:00z", 0},
                                    {"2024-05-01T13:45Z", 0},
                                    {"2024-05-01T13:44:60Z", 0},
                                    {"2024-05-01T13:45:00.2Z", 200'000'000},
                                    {"2024-05-01T13:45:00.25-00:00", 250'000'000},
                                    {"2024-05-01T13:45:00.1234567891Z", 123'456'789},
                                    {"2024-05-01T13:45:00,000000001+00:00", 1},
                                    {"2024-05-01 13:45:00+00:00", 0},
                                    {"2024-05-01 15:45:00 +0200", 0},
                                    {"2024-05-01 15:45:00+02", 0},
                                    {"2024-05-01T09:15:00-0430", 0}}) {
    const auto time = ParseRfc3339(text);
    ASSERT_TRUE(time) << text;
    EXPECT_EQ(time->seconds, 1714571100) << text;
    EXPECT_EQ(time->nanos, nanos) << text;
  }
}

TEST(Rfc3339, CountsNanosecondsForwardBefore1970) {
  const UnixTime time = ParseRfc3339("1969-12-31T23:59:59.25Z").value();
  EXPECT_EQ(time.seconds, -1);
  EXPECT_EQ(time.nanos, 250'000'000);
}

TEST(Rfc3339, IsWrittenInUtcWithMilliseconds) {
  EXPECT_EQ(FormatUtc({1'714'571'100'050}), "2024-05-01T13:45:00.050Z");
  EXPECT_EQ(FormatUtc({-1}), "1969-12-31T23:59:59.999Z");
}

TEST(Rfc3339, NeedsARealDateATimeAndAZone) {
  for (const char* text :
       {"", "infinite-future", "2024-05-01", "2024-05-01T13:45:00", "24-05-01T13:45:00Z",
        "-024-05-01T13:45:00Z", "2024-02-30T13:45:00Z", "2024-05-01T24:00:00Z",
        "2024-05-01T13:45:00+25:00", "2024-05-01T13:45:00 02:00", "2024-05-01T13:45:00Zx"}) {
    EXPECT_FALSE(ParseRfc3339(text)) << text;
  }
  EXPECT_FALSE(ParseRfc3339(std::string_view("2024-05-01T13:45Z\0x", 19)));
}

}  // namespace
}  // namespace weir
