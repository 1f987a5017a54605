// SPDX-License-Identifier: Apache-2.0
// The phases of mirrored topics, and what their leaders report.
#include <limits>
#include <optional>

#include "controller/features/mirroring/core/mirrors_fixture.h"

namespace weir::decide {
namespace {

using metadata::MirrorPhase;
using testing::HasSubstr;
using testing::StartsWith;

class MirrorPhases : public MirrorsFixture {
 protected:
  MirrorPhases() { EXPECT_EQ(Sync({Source("a", {0, 0}), Source("b", {0})}), "OK"); }
};

TEST_F(MirrorPhases, APromotionPassesThroughEach) {
  ASSERT_EQ(SetPhase(Phase::PHASE_SEALING, {"a"}), "OK");
  ASSERT_EQ(FinishPromotion("a", 2), "OK");
  EXPECT_EQ(Mirrored("a").phase, MirrorPhase::kCopying);
  ASSERT_EQ(SetPhase(Phase::PHASE_PROMOTING, {"a"}), "OK");
  ASSERT_EQ(SetPhase(Phase::PHASE_SEALING, {"a"}), "OK");
  EXPECT_EQ(Mirrored("a", 1).first_local_epoch, LeaderEpoch(1000));
  ASSERT_EQ(SetPhase(Phase::PHASE_COPYING, {"a"}), "OK");
  EXPECT_THAT(FinishPromotion("a", 1), HasSubstr("each partition of topic a"));
  EXPECT_EQ(Mirrored("a").phase, MirrorPhase::kSealing);

  now_ = {2000};
  ASSERT_EQ(FinishPromotion("a", 2), "OK");
  EXPECT_FALSE(image().IsMirrored(Id("a")));
  EXPECT_EQ(Mirrored("a").phase_since, now_);
  EXPECT_EQ(Mirrored("a").caught_up_at, WallTime{499});
  EXPECT_FALSE(Mirrored("a").is_failover);
  const metadata::MirroredPartition expected{.first_local_epoch = LeaderEpoch(1000),
                                             .copied_end = Offset(101),
                                             .lost_offsets = -1,
                                             .aborted_transactions = 2};
  EXPECT_TRUE(Mirrored("a", 1) == expected);
  EXPECT_EQ(Mirrored("b").phase, MirrorPhase::kCopying);
  EXPECT_FALSE(mirror().is_finished);
  ASSERT_EQ(FailOver({"a"}), "OK");
  EXPECT_EQ(entries_, 0);
}

TEST_F(MirrorPhases, FinishingTakesEveryTopicOfTheMirrorAndCanBeUndone) {
  ASSERT_EQ(CreateMirror("other"), "OK");
  ASSERT_EQ(Sync({Source("theirs", {0})}, "other"), "OK");
  ASSERT_EQ(SetPhase(Phase::PHASE_PROMOTING, {}), "OK");
  EXPECT_TRUE(mirror().is_finished);
  EXPECT_EQ(Mirrored("b").phase, MirrorPhase::kPromoting);
  ASSERT_EQ(FailOver({"theirs"}), "OK");
  EXPECT_EQ(Mirrored("theirs").phase, MirrorPhase::kCopying);
  ASSERT_EQ(SetPhase(Phase::PHASE_COPYING, {"b"}), "OK");
  EXPECT_FALSE(mirror().is_finished);
  EXPECT_EQ(Mirrored("b").phase, MirrorPhase::kCopying);
  EXPECT_THAT(SetPhase(Phase::PHASE_PROMOTED, {"a"}), StartsWith("INVALID_REQUEST"));
}

TEST_F(MirrorPhases, ALateCancellationDoesNotReopenAFinishedMirror) {
  ASSERT_EQ(FailOver({}), "OK");
  ASSERT_EQ(SetPhase(Phase::PHASE_COPYING, {}), "OK");
  EXPECT_TRUE(mirror().is_finished);
}

TEST_F(MirrorPhases, OnlyAFailoverWorksOnAPausedMirror) {
  ASSERT_EQ(SetPaused(true), "OK");
  EXPECT_THAT(SetPhase(Phase::PHASE_PROMOTING, {"a"}), HasSubstr("weir mirror resume old"));
  ASSERT_EQ(FailOver({}), "OK");
  EXPECT_TRUE(Mirrored("a").is_failover);
  EXPECT_TRUE(mirror().is_paused);
  EXPECT_TRUE(mirror().is_finished);
  ASSERT_EQ(FinishPromotion("a", 2), "OK");
  EXPECT_EQ(Mirrored("a").phase, MirrorPhase::kPromoted);
}

TEST_F(MirrorPhases, SealingDropsAPendingTruncationInANewEpoch) {
  ASSERT_EQ(Skip("a", 5, 9), "OK");
  ASSERT_EQ(FailOver({"a"}), "OK");
  EXPECT_EQ(Mirrored("a", 0).truncate_to, std::nullopt);
  EXPECT_EQ(Epoch("a"), 1002);
  EXPECT_EQ(Mirrored("a", 0).first_local_epoch, LeaderEpoch(1002));
  EXPECT_EQ(Mirrored("a", 0).skipped_offsets, 4);
  EXPECT_EQ(Epoch("a", 1), 1000);
  ASSERT_EQ(Skip("a", 9, 20), "OK");
  EXPECT_EQ(entries_, 0);
}

TEST_F(MirrorPhases, AFailbackTruncatesBetweenTwoNewEpochs) {
  ASSERT_EQ(Hold({Source("a", {0, 0})}), "OK");
  EXPECT_THAT(Submit(Truncation("a", {7})), HasSubstr("each partition"));
  EXPECT_THAT(Submit(Truncation("a", {-1, 0})), StartsWith("INVALID_REQUEST"));
  Request request = Truncation("a", {7, std::nullopt});
  request.mutable_truncate()->mutable_partitions(1)->set_leader_epoch(1999);
  EXPECT_THAT(Submit(request), StartsWith("FENCED_LEADER_EPOCH: the leader of a/1 changed"));

  request = Truncation("a", {7, std::nullopt});
  ASSERT_EQ(Submit(request), "OK");
  EXPECT_EQ(Mirrored("a").phase, MirrorPhase::kCopying);
  EXPECT_EQ(Mirrored("a", 0).truncate_to, Offset(7));
  EXPECT_EQ(Epoch("a", 0), 2001);
  EXPECT_EQ(Epoch("a", 1), 2000);
  ASSERT_EQ(ReportTruncated("a"), "OK");
  EXPECT_EQ(Mirrored("a", 0).truncate_to, std::nullopt);
  EXPECT_EQ(Epoch("a", 0), 2002);
  ASSERT_EQ(Submit(request), "OK");
  EXPECT_EQ(entries_, 0);
  ASSERT_EQ(FailOver({"a"}), "OK");
  EXPECT_THAT(Submit(request), HasSubstr("failed over during the failback"));
}

TEST_F(MirrorPhases, AFailbackDoesNotTruncateTheBucket) {
  const PartitionId id = cluster_.Create("tiered");
  ASSERT_EQ(cluster_.Commit(id, cluster_.Successor(id, 0, 50)), ErrorCode::kNone);
  ASSERT_EQ(Hold({Source("tiered", {0})}), "OK");
  EXPECT_THAT(Submit(Truncation("tiered", {49})), HasSubstr("delete the topic here"));
  EXPECT_EQ(Submit(Truncation("tiered", {50})), "OK");
}

TEST_F(MirrorPhases, SkippedOffsetsCountOnce) {
  now_ = {2000};
  ASSERT_EQ(Skip("a", 5, 9), "OK");
  const metadata::MirroredPartition expected{Offset(5), false, Offset(5), Offset(9), now_, 4};
  EXPECT_TRUE(Mirrored("a", 0) == expected);
  EXPECT_EQ(Epoch("a"), 1001);
  ASSERT_EQ(Skip("a", 5, 12), "OK");
  EXPECT_EQ(entries_, 0);
  ASSERT_EQ(ReportTruncated("a"), "OK");
  ASSERT_EQ(Skip("a", 5, 12), "OK");
  EXPECT_EQ(Mirrored("a", 0).skipped_offsets, 7);
  ASSERT_EQ(ReportTruncated("a"), "OK");
  EXPECT_THAT(Skip("a", 30, 20), StartsWith("INVALID_REQUEST"));
  ASSERT_EQ(Skip("a", 20, 30), "OK");
  EXPECT_EQ(Mirrored("a", 0).skipped_offsets, 17);
}

TEST_F(MirrorPhases, AnExtensionMovesOnlyTheEndOfItsOwnGap) {
  const auto extend = [&](int64_t start, int64_t end) {
    Finding finding = FindingOf("a");
    finding.mutable_skip()->set_start(start);
    finding.mutable_skip()->set_end(end);
    finding.mutable_skip()->set_is_extension(true);
    return Report({finding});
  };
  now_ = {2000};
  ASSERT_EQ(Skip("a", 5, 9), "OK");
  ASSERT_EQ(ReportTruncated("a"), "OK");
  now_ = {3000};
  ASSERT_EQ(extend(5, 12), "OK");
  ASSERT_EQ(extend(2, 20), "OK");
  const metadata::MirroredPartition expected{{}, false, Offset(5), Offset(12), {2000}, 7};
  EXPECT_TRUE(Mirrored("a", 0) == expected);
  EXPECT_EQ(Epoch("a"), 1002);
}

TEST_F(MirrorPhases, AnEmptySourceIsRecordedOnceAndTruncatesNothing) {
  now_ = {2000};
  ASSERT_EQ(Skip("a", 0, 0), "OK");
  EXPECT_TRUE(Mirrored("a", 0) == metadata::MirroredPartition{.gap_at = now_});
  EXPECT_EQ(Epoch("a"), 1000);
  now_ = {3000};
  ASSERT_EQ(Skip("a", 0, 0), "OK");
  EXPECT_EQ(entries_, 0);
}

TEST_F(MirrorPhases, OnlyTheCurrentLeaderReportsADivergence) {
  Finding finding = FindingOf("a");
  finding.set_diverged(true);
  finding.set_leader_epoch(999);
  ASSERT_EQ(Report({finding}), "OK");
  EXPECT_EQ(entries_, 0);
  finding.set_leader_epoch(1000);
  ASSERT_EQ(Report({finding}), "OK");
  EXPECT_TRUE(Mirrored("a", 0).is_diverged);
}

TEST_F(MirrorPhases, ARefusedEpochHoldsUpNoOtherPartition) {
  Finding too_high = FindingOf("a");
  too_high.set_source_epoch(std::numeric_limits<int32_t>::max() - 1000);
  Finding close = FindingOf("b");
  close.set_source_epoch(501);
  ASSERT_EQ(Report({too_high, close}), "OK");
  EXPECT_EQ(Epoch("a"), 1000);
  EXPECT_EQ(Epoch("b"), 1501);
  EXPECT_THAT(Report({too_high}), HasSubstr("is above 2000000000"));
}

TEST_F(MirrorPhases, TheRecoveryPointNeitherFallsNorPassesThePresent) {
  now_ = {2000};
  const auto caught_up_after = [&](int64_t at_ms) {
    Request request = RequestFor();
    auto& topic = *request.mutable_caught_up()->add_topics();
    topic.set_topic_id(Id("a").ToBytes());
    topic.set_at_ms(at_ms);
    EXPECT_EQ(Submit(request), "OK");
    return Mirrored("a").caught_up_at.ms;
  };
  EXPECT_EQ(caught_up_after(1500), 1500);
  EXPECT_EQ(caught_up_after(1200), 1500);
  EXPECT_EQ(caught_up_after(9000), 2000);
}

}  // namespace
}  // namespace weir::decide
