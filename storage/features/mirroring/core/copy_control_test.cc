// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/core/copy_control.h"

#include <gtest/gtest.h>

#include <chrono>
#include <string>
#include <vector>

namespace weir::mirror {
namespace {

using enum metadata::MirrorPhase;
using std::chrono::seconds;

CopyAssignment InPhase(metadata::MirrorPhase phase, int epoch = 1) {
  return {.leader_epoch = LeaderEpoch(epoch), .topic = {.phase = phase}};
}

TEST(CopyControl, FollowsItsAssignment) {
  struct Row {
    CopyAssignment assignment;
    bool copies = false;
    bool seals = false;
    std::string problem = "none";
  };
  const std::vector<Row> rows = {
      {InPhase(kCopying), true},
      {InPhase(kPromoting), true},
      {InPhase(kHeld), false, false, "a failback"},
      {InPhase(kSealing), false, true, "fewer replicas"},
      {InPhase(kPromoted)},
      {{.is_paused = true}},
      {{.stored = {.truncate_to = Offset(3)}}, false, false, "it waits"},
      {{.stored = {.is_diverged = true}}, false, false, "the source has lost"},
      {{.topic = {.phase = kSealing}, .stored = {.is_diverged = true}, .is_paused = true},
       false,
       true,
       "fewer replicas"}};
  for (const Row& row : rows) {
    SCOPED_TRACE(&row - rows.data());
    CopyControl control({});
    control.Assign(row.assignment);
    EXPECT_EQ(control.ready_at() != Instant::Never(), row.copies);
    EXPECT_EQ(control.must_seal(), row.seals);
    const auto problem = control.CurrentProblem(/*is_under_min_isr=*/true);
    EXPECT_TRUE(problem.value_or(Problem{.message = "none"}).message.starts_with(row.problem));
  }
}

TEST(CopyControl, WaitsForItsFollowers) {
  CopyControl control({});
  control.Assign(InPhase(kCopying));
  control.Appended(Offset(5), CopyControl::kUncommittedBytesMax, {});
  EXPECT_FALSE(control.awaits_followers());
  control.Appended(Offset(6), 1, {});
  control.Committed(Offset(4));
  EXPECT_EQ(control.ready_at(), Instant::Never());
  control.Committed(Offset(5));
  EXPECT_EQ(control.ready_at(), Instant());
}

TEST(CopyControl, RetriesRarelyWhatNeedsAnOperator) {
  for (const auto& [cause, delay] :
       {std::pair(Causes::CAUSE_LOCAL, 2), std::pair(Causes::CAUSE_EXPIRED, 15)}) {
    CopyControl control({});
    control.Assign(InPhase(kCopying));
    control.Fail({cause, ""}, Instant());
    control.Fail({cause, ""}, Instant() + seconds(100));
    EXPECT_EQ(control.ready_at(), Instant() + seconds(100 + delay));
  }
}

TEST(CopyControl, ReportsADivergenceUntilItIsStored) {
  CopyControl control({});
  CopyAssignment assignment = InPhase(kCopying);
  control.Assign(assignment);
  control.Diverge();
  control.Assign(assignment);
  EXPECT_FALSE(control.is_copying());
  EXPECT_TRUE(control.must_report_divergence());
  assignment.stored.is_diverged = true;
  control.Assign(assignment);
  EXPECT_FALSE(control.must_report_divergence());
  control.Assign(InPhase(kCopying, 2));
  EXPECT_TRUE(control.is_copying());
}

TEST(CopyControl, IsSealedOnlyByWhatItsOwnEpochHasCommitted) {
  CopyControl control({});
  control.Assign(InPhase(kSealing));
  control.Sealed(Offset(8));
  EXPECT_FALSE(control.BeginCount(Offset(7)));
  EXPECT_TRUE(control.BeginCount(Offset(8)));
  EXPECT_FALSE(control.BeginCount(Offset(8)));
  control.Assign(InPhase(kSealing, 2));
  control.EndCount(LeaderEpoch(1), 3);
  EXPECT_EQ(control.aborted_count(), std::nullopt);
  ASSERT_TRUE(control.must_seal());
  control.Sealed(Offset(9));
  ASSERT_TRUE(control.BeginCount(Offset(9)));
  control.EndCount(LeaderEpoch(2), std::nullopt);
  ASSERT_TRUE(control.BeginCount(Offset(9)));
  control.EndCount(LeaderEpoch(2), 3);
  EXPECT_EQ(control.aborted_count(), 3);
}

}  // namespace
}  // namespace weir::mirror
