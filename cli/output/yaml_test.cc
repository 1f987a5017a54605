// SPDX-License-Identifier: Apache-2.0
#include "cli/output/yaml.h"

#include <gtest/gtest.h>

namespace weir::cli {
namespace {

TEST(Yaml, KeepsTextThatLooksLikeSomethingElse) {
  for (const std::string text :
       {"no", "Off", "1.0", "007", "null", "~", "", "2026-05-01", "1:30", ".inf", "a: b", "a #b"}) {
    EXPECT_EQ(YamlOf(text), '"' + text + '"');
  }
}

TEST(Yaml, HasTheValuesOfJson) {
  const Json value = Json::parse(
      R"([{"topic": "orders", "isr": [1, -2], "on": true, "lag": null, "share": 1e-7, "b": []}])");
  EXPECT_EQ(
      YamlOf(value),
      "- topic: orders\n  isr: [1, -2]\n  \"on\": true\n  lag: null\n  share: 1.0e-07\n  b: []");
}

}  // namespace
}  // namespace weir::cli
