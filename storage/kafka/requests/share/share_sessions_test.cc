// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/requests/share/share_sessions.h"

#include <gtest/gtest.h>

#include <chrono>
#include <initializer_list>
#include <limits>
#include <string>
#include <vector>

namespace weir::kafka {
namespace {

class ShareSessionsTest : public testing::Test {
 protected:
  static std::vector<PartitionId> Ids(std::initializer_list<int32_t> indexes) {
    std::vector<PartitionId> ids;
    for (const int32_t index : indexes) {
      ids.push_back({TopicId(Uuid::FromRandom(1, 2)), PartitionIndex(index)});
    }
    return ids;
  }
  static ErrorCode CodeOf(const Answer<ShareSessions::Session*>& answer) {
    return answer ? ErrorCode::kNone : answer.error().code;
  }
  ShareSessions::Key KeyOf(const std::string& member) const { return {this, "workers", member}; }

  static constexpr size_t kSessionsMax = 100;
  ShareSessions sessions_{7, {.partitions = 4, .bytes = 4096}};
  const ShareSessions::Key key_ = KeyOf("a");
};

TEST_F(ShareSessionsTest, AcceptsEachEpochOnceAndInOrder) {
  EXPECT_EQ(CodeOf(sessions_.Continue(key_, 1)), ErrorCode::kShareSessionNotFound);
  EXPECT_EQ(CodeOf(sessions_.Continue(key_, -1)), ErrorCode::kShareSessionNotFound);
  ASSERT_TRUE(sessions_.Open(key_, Ids({0}), kSessionsMax));
  for (const int32_t wrong : {0, 2, -2}) {
    EXPECT_EQ(CodeOf(sessions_.Continue(key_, wrong)), ErrorCode::kInvalidShareSessionEpoch);
  }
  EXPECT_TRUE(sessions_.Continue(key_, 1));
  EXPECT_EQ(CodeOf(sessions_.Continue(key_, 1)), ErrorCode::kInvalidShareSessionEpoch);
  EXPECT_TRUE(sessions_.Continue(key_, 2));
  EXPECT_TRUE(sessions_.Continue(key_, -1));
}

TEST_F(ShareSessionsTest, WrapsFromTheLargestEpochToOne) {
  constexpr int32_t kLargest = std::numeric_limits<int32_t>::max();
  sessions_.Open(key_, {}, kSessionsMax).value()->next_epoch = kLargest;
  EXPECT_TRUE(sessions_.Continue(key_, kLargest));
  EXPECT_TRUE(sessions_.Continue(key_, 1));
}

TEST_F(ShareSessionsTest, AddsAndThenForgetsPartitions) {
  const auto* session = sessions_.Open(key_, Ids({2, 0, 2}), kSessionsMax).value();
  EXPECT_EQ(session->partitions, Ids({0, 2}));
  ASSERT_TRUE(sessions_.Continue(key_, 1, Ids({3, 1}), Ids({9, 3, 0})));
  EXPECT_EQ(session->partitions, Ids({1, 2}));
}

TEST_F(ShareSessionsTest, NotesOnlyPartitionsThatAreNew) {
  auto* session = sessions_.Open(key_, Ids({0, 1}), kSessionsMax).value();
  EXPECT_TRUE(session->has_new_partitions);
  session->has_new_partitions = false;
  ASSERT_TRUE(sessions_.Continue(key_, 1, Ids({0}), Ids({1})));
  EXPECT_FALSE(session->has_new_partitions);
  ASSERT_TRUE(sessions_.Continue(key_, 2, Ids({1})));
  EXPECT_TRUE(session->has_new_partitions);
}

TEST_F(ShareSessionsTest, KeepsTheHolderWhenItIsOpenedAgain) {
  const std::string holder = sessions_.Open(key_, Ids({0}), 1).value()->holder.id;
  ASSERT_TRUE(sessions_.Continue(key_, 1));
  const auto* session = sessions_.Open(key_, Ids({1}), 1).value();
  EXPECT_EQ(session->holder.id, holder);
  EXPECT_EQ(session->partitions, Ids({1}));
  EXPECT_TRUE(sessions_.Continue(key_, 1));
}

TEST_F(ShareSessionsTest, GivesAMemberAnotherHolderOnAnotherConnection) {
  const ShareSessions::Key elsewhere{&sessions_, key_.group, key_.member};
  const std::string holder = sessions_.Open(key_, {}, kSessionsMax).value()->holder.id;
  EXPECT_EQ(CodeOf(sessions_.Continue(elsewhere, 1)), ErrorCode::kShareSessionNotFound);
  EXPECT_NE(sessions_.Open(elsewhere, {}, kSessionsMax).value()->holder.id, holder);
  EXPECT_TRUE(sessions_.Continue(key_, 1));
}

TEST_F(ShareSessionsTest, RefusesASessionBeyondTheLimitUntilOneCloses) {
  ASSERT_TRUE(sessions_.Open(key_, Ids({3}), 1));
  EXPECT_EQ(CodeOf(sessions_.Open(KeyOf("b"), {}, 1)), ErrorCode::kShareSessionLimitReached);
  EXPECT_EQ(sessions_.Close(key_).value_or(ShareSessions::Session()).partitions, Ids({3}));
  EXPECT_FALSE(sessions_.Close(key_));
  EXPECT_TRUE(sessions_.Open(KeyOf("b"), {}, 1));
}

TEST_F(ShareSessionsTest, ChangesNothingWhenASessionWouldHaveTooManyPartitions) {
  EXPECT_FALSE(sessions_.Open(key_, Ids({0, 1, 2, 3, 4}), kSessionsMax));
  EXPECT_EQ(sessions_.size(), 0U);
  const auto* session = sessions_.Open(key_, Ids({0, 1, 2}), kSessionsMax).value();
  EXPECT_EQ(CodeOf(sessions_.Continue(key_, 1, Ids({3, 4}))), ErrorCode::kShareSessionLimitReached);
  EXPECT_EQ(session->partitions, Ids({0, 1, 2}));
  EXPECT_TRUE(sessions_.Continue(key_, 1, Ids({3, 4}), Ids({0})));
}

TEST_F(ShareSessionsTest, BoundsItsMemoryAndGetsAllOfItBack) {
  const auto fill = [&] {
    size_t count = 0;
    while (sessions_.Open(KeyOf(std::to_string(count)), Ids({0, 1}), kSessionsMax)) ++count;
    return count;
  };
  const size_t count = fill();
  EXPECT_GT(count, 1U);
  EXPECT_LT(count, kSessionsMax);
  for (int round = 0; round < 50; ++round) {
    for (size_t i = 0; i < count; ++i) {
      ASSERT_TRUE(sessions_.Continue(KeyOf(std::to_string(i)), 1, Ids({2, 3})));
      ASSERT_TRUE(sessions_.Close(KeyOf(std::to_string(i))));
    }
    ASSERT_EQ(fill(), count);
  }
  EXPECT_FALSE(sessions_.Open({this, std::string(4096, 'g'), "a"}, {}, kSessionsMax));
}

TEST(HeldRecords, ShortenWaitsUntilTheyAreAcknowledgedOrExpire) {
  using std::chrono::milliseconds;
  constexpr Duration kWait = milliseconds(500);
  constexpr Duration kLock = milliseconds(1000);
  const Instant start;
  HeldRecords held;
  EXPECT_EQ(held.CapWait(kWait, start), kWait);
  held.OnDelivered(10, start, kLock);
  held.OnAcknowledged(9);
  EXPECT_EQ(held.CapWait(kWait, start), milliseconds(2));
  EXPECT_EQ(held.CapWait(kWait, start + milliseconds(64)), milliseconds(64));
  EXPECT_EQ(held.CapWait(kWait, start + kLock), kWait);

  const Instant later = start + 2 * kLock;
  held.OnDelivered(5, later, kLock);
  held.OnAcknowledged(5);
  EXPECT_EQ(held.CapWait(kWait, later), kWait);
}

}  // namespace
}  // namespace weir::kafka
