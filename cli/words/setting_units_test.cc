// SPDX-License-Identifier: Apache-2.0
#include "cli/words/setting_units.h"

#include <gtest/gtest.h>

namespace weir::cli {
namespace {

TEST(SettingUnits, ConvertsToTheSettingsOwnUnit) {
  for (const auto& [typed, value] : {std::pair("retention.ms=7d", "604800000"),
                                     {"retention.ms=2 weeks", "1209600000"},
                                     {"retention.ms=5ms", "5"},
                                     {"retention.ms=forever", "-1"},
                                     {"log.retention.hours=2d", "48"},
                                     {"log.retention.hours= 168 ", "168"},
                                     {"retention.ms = 7d\r", "604800000"},
                                     {"retention.ms=1d 12h", "129600000"},
                                     {"retention.bytes=1.5 GB", "1500000000"},
                                     {"segment.bytes=1GiB", "1073741824"},
                                     {"cleanup.policy=compact", "compact"}}) {
    EXPECT_EQ(ParseConfig(typed).value().second, value);
  }
}

TEST(SettingUnits, RefusesWhatIsAmbiguousOrInexact) {
  for (const char* typed :
       {"retention.ms=6M", "retention.ms=-1d", "log.retention.hours=90m", "segment.ms=forever",
        "retention.ms=1 5d", "retention.bytes=1 5GB", "log.retention.hours=100ms"})
    EXPECT_FALSE(ParseConfig(typed)) << typed;
}

}  // namespace
}  // namespace weir::cli
