// SPDX-License-Identifier: Apache-2.0
#include "storage/features/queues/share/core/dead_letter_plan.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <vector>

#include "storage/features/queues/share/core/progress_fixture.h"

namespace weir::share {
namespace {

Run RejectedRun(int64_t first, int64_t end) {
  return {Offset(first), Offset(end), RecordState::kRejected, 1};
}

DeadLetterPlan PlanFrom(ProducerEpoch position, const std::vector<Run>& runs) {
  const PartitionId target{TopicId::FromBytes("0123456789abcdef").value(), PartitionIndex(3)};
  return {target, {ProducerId(7), position}, runs};
}

// Each of its pages has one rejected record.
SharePartition StateWithRejectedPages(int64_t count) {
  SharePartition state(DefaultConfig(), {.frontier = BeginOf(PageIndex(count))});
  for (PageIndex page; page.value() < count; ++page) {
    const Run run = RejectedRun(BeginOf(page).value(), BeginOf(page).value() + 1);
    EXPECT_TRUE(state.Restore(EncodePage(page, {&run, 1})));
  }
  return state;
}

TEST(DeadLetterPlan, GivesEachRecordTheSamePositionAfterALoad) {
  const auto plan = PlanFrom(ProducerEpoch(10), {RejectedRun(4, 6), RejectedRun(9, 12)});
  const auto loaded = DeadLetterPlan::Decode(plan.Encode(), Offset(12)).value();
  EXPECT_EQ(loaded.target(), plan.target());
  EXPECT_EQ(loaded.producer(), ProducerId(7));
  EXPECT_EQ(loaded.PositionOf(Offset(4)), ProducerEpoch(10));
  EXPECT_EQ(loaded.PositionOf(Offset(9)), ProducerEpoch(12));
  EXPECT_EQ(loaded.PositionOf(Offset::Max()), ProducerEpoch(15));
}

TEST(DeadLetterPlan, LeavesOutWhatATruncationHasRemoved) {
  const auto plan = PlanFrom({}, {RejectedRun(4, 6), RejectedRun(9, 12)});
  EXPECT_EQ(DeadLetterPlan::Decode(plan.Encode(), Offset(5)).value().Encode(),
            PlanFrom({}, {RejectedRun(4, 5)}).Encode());
}

TEST(DeadLetterPlan, EndsAtTheLastPosition) {
  const auto plan = PlanFrom({}, {RejectedRun(0, 40'000), RejectedRun(50'000, 50'001)});
  EXPECT_EQ(plan.PositionOf(Offset::Max()), DeadLetterPlan::kLastPosition);
}

TEST(DeadLetterPlan, TakesNoRecordThatIsRejectedBetweenItsOwn) {
  SharePartition state = StateWithRejectedPages(3);
  const std::vector<share::Run> dead = state.DeadLetters(3);
  const auto plan = PlanFrom({}, {dead.front(), dead.back()});
  state.Archive(dead.front());
  EXPECT_EQ(plan.RemainingIn(state), std::vector{dead.back()});
}

TEST(DeadLetterPlan, StaysStoredUntilItsRecordsAreDurablyArchived) {
  constexpr size_t kPages = DirtyPages::kWritePages + 1;
  SharePartition state = StateWithRejectedPages(kPages);
  state.SetDeadLetterPlan("first");
  state.Committed(state.TakeWrite().version);
  for (const auto& run : state.DeadLetters(kPages)) state.Archive(run);
  state.SetDeadLetterPlan("second");
  for (const char* stored : {"first", "second"}) {
    EXPECT_FALSE(state.is_dead_letter_plan_durable());
    const StateWrite write = state.TakeWrite();
    EXPECT_EQ(write.summary.dead_letter_plan, stored);
    state.Committed(write.version);
  }
  EXPECT_TRUE(state.is_dead_letter_plan_durable());
}

}  // namespace
}  // namespace weir::share
