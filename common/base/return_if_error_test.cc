// SPDX-License-Identifier: Apache-2.0
#include "common/base/return_if_error.h"

#include <gtest/gtest.h>

#include <expected>
#include <memory>
#include <string>

namespace weir {
namespace {

std::expected<std::unique_ptr<int>, std::string> Positive(int number) {
  if (number <= 0) return std::unexpected(std::to_string(number) + " is not positive");
  return std::make_unique<int>(number);
}

std::expected<int, std::string> Sum(int left, int right) {
  ASSIGN_OR_RETURN(const auto declared, Positive(left));
  std::unique_ptr<int> assigned;
  ASSIGN_OR_RETURN(assigned, Positive(right));
  return *declared + *assigned;
}

TEST(AssignOrReturn, MovesTheValueOrReturnsTheFirstError) {
  EXPECT_EQ(Sum(1, 2).value(), 3);
  EXPECT_EQ(Sum(1, -2).error(), "-2 is not positive");
  EXPECT_EQ(Sum(-1, -2).error(), "-1 is not positive");
}

}  // namespace
}  // namespace weir
