// SPDX-License-Identifier: Apache-2.0
#include "common/input/json_size.h"

#include <gtest/gtest.h>

#include <string>

namespace weir::input {
namespace {

std::string ExcessOf(std::string_view text) {
  const auto checked = CheckJsonSize(text, {.values_max = 5, .depth_max = 2, .members_max = 2});
  return checked ? "" : checked.error().message;
}

TEST(JsonSize, RefusesOnlyWhatIsBeyondALimit) {
  EXPECT_EQ(ExcessOf(R"({"a": [1, 2, 3], "b": 4})"), "");
  EXPECT_EQ(ExcessOf("[1, 2, 3, 4, 5, 6]"), "has too many JSON values: the limit is 5");
  EXPECT_EQ(ExcessOf("[[[1]]]"), "is nested too deeply: the limit is 2");
  EXPECT_EQ(ExcessOf(R"({"a": 1, "b": 2, "c": 3})"),
            "has an object with too many members: the limit is 2");
}

TEST(JsonSize, CountsNothingInStrings) {
  EXPECT_EQ(ExcessOf(R"(["\"[[[,,,,,,:::", "\\", "[[["])"), "");
  EXPECT_EQ(ExcessOf(R"(]]:"[[[\)"), "");
}

}  // namespace
}  // namespace weir::input
