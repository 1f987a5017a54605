// SPDX-License-Identifier: Apache-2.0
#include "common/telemetry/sheet.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>

namespace weir::telemetry {
namespace {

using testing::HasSubstr;

TEST(Sheet, AddsUpWhatHasTheSameLabels) {
  Sheet sheet;
  for (const char* topic : {"b", "a", "b"})
    sheet.Counter("x_total", "Help.", 123'456'789'012, {{"topic", topic}});
  EXPECT_EQ(sheet.Text(),
            "# HELP x_total Help.\n# TYPE x_total counter\nx_total{topic=\"a\"} "
            "123456789012\nx_total{topic=\"b\"} 246913578024\n");
}

TEST(Sheet, CarriesAnyNameThatAClientChooses) {
  Sheet sheet;
  for (const char* group : {"a\"\n\\", "\xff", "größe"})
    sheet.Gauge("x", "Help.", 1, {{"g", group}});
  EXPECT_THAT(sheet.Text(),
              testing::EndsWith("x{g=\"%FF\"} 1\nx{g=\"a\\\"\\n\\\\\"} 1\nx{g=\"größe\"} 1\n"));
}

TEST(Sheet, HasBucketsThatIncludeTheirBounds) {
  Histogram took;
  for (int us : {500, 1000, 1001, 20'000'000}) took.Observe(std::chrono::microseconds(us));
  Sheet sheet;
  sheet.Latency("x", "Help.", took);
  sheet.Latency("y", "Help.", took, {{"a", "b"}});
  for (const char* line : {"x_bucket{le=\"0.0005\"} 1\n", "x_bucket{le=\"0.001\"} 2\n",
                           "x_bucket{le=\"10\"} 3\n", "x_bucket{le=\"+Inf\"} 4\n", "x_count 4\n",
                           "le=\"0.00025\"} 0\ny_bucket{a=\"b\",le=\"0.001\"} 2\n"}) {
    EXPECT_THAT(sheet.Text(), HasSubstr(line));
  }
}

}  // namespace
}  // namespace weir::telemetry
