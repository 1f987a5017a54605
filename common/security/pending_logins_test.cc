// SPDX-License-Identifier: Apache-2.0
#include "common/security/pending_logins.h"

#include <gtest/gtest.h>

#include <string>

namespace weir::security {
namespace {

constexpr size_t kPendingLimit = 6;
constexpr Instant kStart{};
constexpr Instant kLater = kStart + PendingLogins::kStalledAfter;

class PendingLoginsTest : public testing::Test {
 protected:
  // One connection for each letter, which is its address; they are numbered from 1.
  void Fill(const std::string& addresses) {
    for (const char address : addresses) ASSERT_TRUE(Add({address}, kStart).is_admitted);
  }
  PendingLogins::Admission Add(const std::string& address, Instant now) {
    return pending_.Add(++last_, address, kPendingLimit, now);
  }

  PendingLogins pending_;
  uint32_t last_ = 0;
};

TEST_F(PendingLoginsTest, GivesOneAddressHalfOfThePlaces) {
  Fill("aaa");
  EXPECT_FALSE(Add("a", kStart).is_admitted);
  EXPECT_TRUE(Add("b", kStart).is_admitted);
  pending_.Remove(2);
  EXPECT_TRUE(Add("a", kStart).is_admitted);
}

TEST_F(PendingLoginsTest, DisplacesTheBusiestAddressAtOnce) {
  Fill("abbbcc");
  EXPECT_EQ(Add("d", kStart).displaced, 2U);
  EXPECT_EQ(pending_.size(), kPendingLimit);
}

TEST_F(PendingLoginsTest, AmongEqualsDisplacesOnlyAConnectionThatHasStalled) {
  Fill("abcdef");
  EXPECT_FALSE(Add("g", kStart).is_admitted);
  pending_.Touch(1, kLater);
  EXPECT_EQ(Add("g", kLater).displaced, 2U);
}

TEST_F(PendingLoginsTest, LetsAClientDisplaceStalledStrangersOfItsOwnAddress) {
  Fill("baaa");
  EXPECT_EQ(Add("a", kLater).displaced, 2U);
}

}  // namespace
}  // namespace weir::security
