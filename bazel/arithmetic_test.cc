// SPDX-License-Identifier: Apache-2.0
// What C++ leaves to the platform, and weir.bzl makes the same on all of them.
#include <gtest/gtest.h>

#include <type_traits>

namespace weir {
namespace {

double MultiplyAndAdd(double a, double b, double c) { return a * b + c; }

TEST(Arithmetic, CharIsSigned) { EXPECT_TRUE(std::is_signed_v<char>); }

TEST(Arithmetic, AProductIsRoundedBeforeItIsAdded) {
  // The exact product is 1 - 2^-60, which rounds to 1.
  EXPECT_EQ(MultiplyAndAdd(1 + 0x1p-30, 1 - 0x1p-30, -1), 0.0);
}

}  // namespace
}  // namespace weir
