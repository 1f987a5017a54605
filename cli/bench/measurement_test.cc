// SPDX-License-Identifier: Apache-2.0
#include "cli/bench/measurement.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <random>

#include "cli/bench/report.h"
#include "cli/bench/schedule.h"

namespace weir::cli {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

TEST(Latencies, AreWithinAHundredthOfTheSortedOnes) {
  std::mt19937_64 chance(1);
  Latencies latencies;
  std::vector<Duration> all(10000);
  for (Duration& each : all) {
    const uint64_t shift = 24 + chance() % 40;
    each = Duration(chance() >> shift);
    latencies.Add(each);
  }
  std::ranges::sort(all);
  for (int permille = 1; permille <= 1000; ++permille) {
    const Duration exact = all[static_cast<size_t>(permille) * 10 - 1];
    ASSERT_GE(latencies.Permille(permille), exact) << permille;
    ASSERT_LE(latencies.Permille(permille), exact + exact / 100) << permille;
  }
  EXPECT_EQ(latencies.Permille(1000), all.back());
}

TEST(Latencies, FallIntoBandsExactly) {
  Latencies latencies;
  latencies.Add(milliseconds(1));
  latencies.Add(milliseconds(1) + Duration(1));
  latencies.Add(milliseconds(10));
  EXPECT_EQ(latencies.Bands(), (std::vector<Latencies::Band>{{milliseconds(1), 1},
                                                             {milliseconds(2), 1},
                                                             {milliseconds(5), 0},
                                                             {milliseconds(10), 1}}));
}

// A cluster that answers at once, but takes nothing from the fourth second to the sixth.
Measurement Stalled(const Schedule& schedule) {
  Measurement measured;
  Duration now{};
  while (const auto due = schedule.DueAt(measured.records, now, seconds(1))) {
    now = std::max(now, *due);
    if (now >= seconds(4) && now < seconds(6)) now = seconds(6);
    measured.Add(now, now - *due, 1, 100);
  }
  return measured;
}

TEST(Schedule, CountsAStallForAllThatItHeldUp) {
  const Json report = ReportOf(Stalled({.rate = 100, .duration = seconds(10)}));
  EXPECT_EQ(report["records"], 1000);
  EXPECT_EQ(report["records_per_second"], 100);
  EXPECT_EQ(report["latency_ms"]["p50"], 0);
  EXPECT_EQ(report["latency_ms"]["p90"], 1000);
  EXPECT_EQ(report["latency_ms"]["max"], 2000);
}

TEST(Schedule, EndsAtTheFirstLimit) {
  EXPECT_EQ(Stalled({.rate = 100, .records = 7, .duration = seconds(10)}).records, 7);
  EXPECT_EQ(Stalled({.rate = 100, .duration = seconds(5)}).records, 401);
  const Schedule unpaced{.duration = seconds(2)};
  EXPECT_EQ(unpaced.DueAt(5, seconds(1), seconds(9)), seconds(1));
  EXPECT_EQ(unpaced.DueAt(5, seconds(2), seconds(9)), std::nullopt);
}

TEST(Report, ShowsAStallWhereItWas) {
  const std::string text = PlottedReport(Stalled({.rate = 100, .duration = seconds(10)}), "", {});
  EXPECT_TRUE(text.contains("│▃▃▃▃▃▃▃▃▃▃▃▃▃▃▃▃▃▃▃▃          █▃▃▃▃▃▃▃▃▃▃▃▃▃▃▃▃▃▃\n")) << text;
  EXPECT_TRUE(text.contains("<= 2 s │█████ ")) << text;
}

TEST(Report, ClaimsNoLatencyOfNothing) {
  EXPECT_TRUE(ReportOf({})["latency_ms"]["p99"].is_null());
  EXPECT_EQ(PlottedReport({}, "", {}), "");
}

}  // namespace
}  // namespace weir::cli
