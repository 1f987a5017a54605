// SPDX-License-Identifier: Apache-2.0
#include <gtest/gtest.h>

namespace weir {
namespace {

// Both sources of the target have this name, so each is a unit of its own.
constexpr char kName[] = "SecondUnit";

TEST(SecondUnit, IsLinked) {
  EXPECT_STREQ(testing::UnitTest::GetInstance()->current_test_suite()->name(), kName);
}

}  // namespace
}  // namespace weir
