// SPDX-License-Identifier: Apache-2.0
#include "cli/words/quantity.h"

#include <gtest/gtest.h>

namespace weir::cli {
namespace {

TEST(Quantity, ReadsAndWritesDurations) {
  EXPECT_EQ(FormatDuration(*ParseDuration("1.254ms")), "1.25 ms");
  EXPECT_EQ(FormatDuration(*ParseDuration("0.9999")), "1 s");
  EXPECT_EQ(FormatDuration(*ParseDuration("2h")), "7200 s");
  for (const char* text : {"", "s", "0", "-1s", "nan", "1e99", "5 parsecs", "1 5s", "1m30", "30s1m",
                           "1m1m", "1M", "infs", "31d"})
    EXPECT_FALSE(ParseDuration(text)) << text;
}

TEST(Quantity, ReadsEveryDurationInOneWay) {
  for (const char* text : {"90", "90s", "90 seconds", "1.5min", "1m30s", "1m 30s", " 90s\r"})
    EXPECT_EQ(ParseDuration(text).value_or(Duration()), std::chrono::seconds(90)) << text;
  for (const char* text : {"0", "0s", "0ms"}) EXPECT_EQ(ParseWait(text).value(), Duration::zero());
  EXPECT_FALSE(ParseWait(""));
}

TEST(ParseBytes, RefusesWhatIsAmbiguous) {
  for (const char* text : {"100Mb", "1Gb/s", "1Gib", "1.000", "0.4", "0.0001KB", "1 0MB", "1,5MB"})
    EXPECT_FALSE(ParseBytes(text)) << text;
}

TEST(ParseBytes, TakesWhatPeopleWrite) {
  EXPECT_EQ(ParseBytes("1000").value_or(-1), 1000);
  EXPECT_EQ(ParseBytes("3MB").value_or(-1), 3000000);
  EXPECT_EQ(ParseBytes("3MB/s").value_or(-1), 3000000);
  EXPECT_EQ(ParseBytes("64KiB").value_or(-1), 65536);
  EXPECT_EQ(ParseBytes("2TB").value_or(-1), 2000000000000);
  EXPECT_EQ(ParseBytes("1TiB").value_or(-1), 1099511627776);
  EXPECT_EQ(ParseBytes(" 64 kib\r").value_or(-1), 65536);
  EXPECT_EQ(ParseBytes("1048576.0").value_or(-1), 1048576);
  EXPECT_EQ(ParseBytes("3mb").value_or(-1), 3000000);
  EXPECT_EQ(ParseBytes("1.5M").value_or(-1), 1500000);
}

TEST(ParseBytes, RefusesTheRestAndSaysWhatWouldBeRight) {
  for (const char* text : {"", "MB", "-3MB", "3 apples", "nan", "1e30", "inf"}) {
    EXPECT_FALSE(ParseBytes(text)) << text;
  }
  EXPECT_EQ(ParseBytes("x").error().message,
            "'x' is no amount of bytes: write 500KB, 3MB or 64KiB");
}

TEST(FormatBytes, IsShort) {
  EXPECT_EQ(FormatBytes(0), "0 B");
  EXPECT_EQ(FormatBytes(999), "999 B");
  EXPECT_EQ(FormatBytes(62345678), "62.3 MB");
}

TEST(ParseEndpoints, SplitsAtCommas) {
  auto endpoints = ParseEndpoints("a:1,[::1]:9092");
  ASSERT_TRUE(endpoints);
  EXPECT_EQ(*endpoints, (std::vector<std::string>{"a:1", "[::1]:9092"}));
}

TEST(ParseEndpoints, TakesAValueFromAnEnvFile) {
  EXPECT_EQ(ParseEndpoints("\"a:1, b:2\"\r").value(), (std::vector<std::string>{"a:1", "b:2"}));
  EXPECT_FALSE(ParseEndpoints("a:1 b:2"));
}

TEST(ParseEndpoints, RefusesWhatHasNoPort) {
  for (const char* text : {"", ",", "host", "host:", ":1", "host:0", "host:65536", "host:1x"}) {
    EXPECT_FALSE(ParseEndpoints(text)) << text;
  }
}

TEST(ParseSetting, SplitsAtTheFirstEqualsSign) {
  auto setting = ParseSetting("a.b=c=d");
  ASSERT_TRUE(setting);
  EXPECT_EQ(setting->first, "a.b");
  EXPECT_EQ(setting->second, "c=d");
  EXPECT_FALSE(ParseSetting("=x"));
  EXPECT_FALSE(ParseSetting("x"));
}

}  // namespace
}  // namespace weir::cli
