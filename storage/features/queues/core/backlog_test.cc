// SPDX-License-Identifier: Apache-2.0
#include "storage/features/queues/core/backlog.h"

#include <gtest/gtest.h>

namespace weir::queues {
namespace {

using coordinator::share::Progress;

class QueueBacklog : public testing::Test {
 protected:
  QueueBacklog() {
    reports_.lags.ranges[id_] = {Offset(10), Offset(100)};
    reports_.viewed.insert(id_);
  }

  admin::v1::Backlog Measure(std::optional<Progress> progress) const {
    return BacklogOf(queue_, {"jobs", id_, progress}, reports_, WallTime{60'000});
  }

  const PartitionId id_{TopicId(Uuid::FromRandom(1, 2)), PartitionIndex(0)};
  const Progress progress_{.start_offset = Offset(20),
                           .frontier = Offset(90),
                           .unfinished_count = 5,
                           .delayed_count = 3,
                           .dead_letter_count = 7};
  StoredQueue queue_{.group = "workers"};
  LeaderReports reports_;
};

TEST_F(QueueBacklog, ComesFromStoredProgressWhileNoLeaderHasLoadedIt) {
  reports_.timestamps[{id_, Offset(20)}] = WallTime{15'000};
  const admin::v1::Backlog backlog = Measure(progress_);
  EXPECT_EQ(backlog.depth(), 15);
  EXPECT_EQ(backlog.in_flight(), 0);
  EXPECT_EQ(backlog.delayed(), 3);
  EXPECT_EQ(backlog.dead_letter_count(), 7);
  EXPECT_EQ(backlog.oldest_age_ms(), 45'000);
}

TEST_F(QueueBacklog, PrefersWhatTheLeaderKnows) {
  admin::v1::Backlog& view = reports_.views[{"workers", id_}];
  view.set_in_flight(4);
  view.set_delayed(1);
  EXPECT_EQ(Measure(progress_).in_flight(), 4);
  EXPECT_EQ(Measure(progress_).delayed(), 1);
}

TEST_F(QueueBacklog, IgnoresWhatRetentionHasDeleted) {
  reports_.lags.ranges[id_].log_start = Offset(98);
  reports_.timestamps[{id_, Offset(98)}] = WallTime{59'000};
  EXPECT_EQ(Measure(progress_).depth(), 2);
  EXPECT_EQ(Measure(progress_).oldest_age_ms(), 1000);
}

TEST_F(QueueBacklog, OfAPartitionThatWasNotBegunFollowsTheOffsetReset) {
  EXPECT_EQ(Measure(std::nullopt).depth(), 0);
  EXPECT_EQ(Measure(std::nullopt).oldest_age_ms(), 0);
  queue_.begins_at_end = false;
  EXPECT_EQ(Measure(std::nullopt).depth(), 90);
}

TEST_F(QueueBacklog, HasNoAgeIfOnlyTransactionMarkersAreLeft) {
  EXPECT_EQ(Measure(progress_).oldest_age_ms(), kUnknown);
  reports_.timestamps[{id_, Offset(20)}] = std::nullopt;
  EXPECT_EQ(Measure(progress_).oldest_age_ms(), 0);
}

TEST_F(QueueBacklog, IsUnknownInTotalIfOneLeaderIsUnavailable) {
  reports_.timestamps[{id_, Offset(20)}] = WallTime{15'000};
  const admin::v1::Backlog known = Measure(progress_);
  reports_ = {};
  admin::v1::Backlog total;
  for (const admin::v1::Backlog& part : {known, Measure(progress_), known}) AddBacklog(part, total);
  EXPECT_EQ(total.depth(), kUnknown);
  EXPECT_EQ(total.in_flight(), kUnknown);
  EXPECT_EQ(total.oldest_age_ms(), kUnknown);
  EXPECT_EQ(total.dead_letter_count(), 21);
}

}  // namespace
}  // namespace weir::queues
