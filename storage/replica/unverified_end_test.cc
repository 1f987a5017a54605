// SPDX-License-Identifier: Apache-2.0
#include "storage/replica/unverified_end.h"

#include <gtest/gtest.h>

#include <chrono>
#include <ranges>
#include <sstream>
#include <string>
#include <variant>

#include "storage/replica/replica.h"

namespace weir::replica {
namespace {

using enum LossEvidence;

constexpr NodeId kEligible{2};
constexpr NodeId kOther{3};
constexpr Offset kStart{10};
constexpr Offset kEnd{20};

Positions EndingAt(Offset end) { return {kStart, end, end, end, LeaderEpoch(3)}; }

FollowRequest LogOf(NodeId node, int more_records, int last_epoch = 3) {
  return {.node = node,
          .node_epoch = NodeEpoch(node.value()),
          .leader_epoch = LeaderEpoch(5),
          .offset = kEnd + more_records,
          .last_epoch = LeaderEpoch(last_epoch),
          .flushed = kEnd + more_records,
          .start = kStart};
}

// Node 1 has opened a log with offsets 10 to 19 of leader epoch 3, and is elected.
class Elected {
 public:
  explicit Elected(LossEvidence evidence, Offset saved_high_watermark = kStart, int lost_epoch = 3)
      : replica(NodeId(1), {}, EndingAt(kEnd), Instant(), saved_high_watermark,
                {evidence, LeaderEpoch(lost_epoch)}) {
    for (const int node : {1, 2, 3}) record.replicas[NodeId(node)] = {NodeEpoch(node), true};
    Apply();
  }
  void Apply() {
    ++record.partition_epoch;
    replica.Apply(record, Instant());
  }
  void SetMinimum(int min_isr) {
    record.min_isr = min_isr;
    record.eligible_leaders.clear();
    Apply();
  }
  bool YieldsTo(const FollowRequest& request) { return replica.YieldsTo(request, Instant()); }
  std::string Requests() {
    std::ostringstream out;
    for (const Effect& effect : replica.TakeEffects()) {
      if (const auto* resign = std::get_if<Resign>(&effect)) out << "resign " << resign->successor;
      if (const auto* ask = std::get_if<AskIsr>(&effect)) {
        out << "isr";
        for (const NodeId node : ask->isr | std::views::keys) out << ' ' << node;
      }
    }
    return out.str();
  }
  SuspectedLoss Loss() const { return replica.suspected_loss().value_or(SuspectedLoss()); }

  Assignment record{.leader = NodeId(1),
                    .leader_epoch = LeaderEpoch(5),
                    .replicas = {},
                    .isr = {NodeId(1)},
                    .min_isr = 2,
                    .eligible_leaders = {kEligible}};
  Replica replica;
};

TEST(UnverifiedEnd, AdmitsALongerLogToTheIsrAndResignsWithoutServingInBetween) {
  Elected t(kNone);
  EXPECT_TRUE(t.replica.serves());
  EXPECT_TRUE(t.YieldsTo(LogOf(kEligible, 1, 4)));
  EXPECT_TRUE(t.YieldsTo(LogOf(kEligible, 1, 4)));
  EXPECT_EQ(t.Requests(), "isr 1 2");
  EXPECT_FALSE(t.replica.serves());
  t.record.isr.insert(kEligible);
  t.record.eligible_leaders.clear();
  t.Apply();
  EXPECT_EQ(t.Requests(), "resign 2");
  EXPECT_FALSE(t.replica.serves());
  EXPECT_TRUE(t.YieldsTo(LogOf(kEligible, 1, 4)));
  EXPECT_EQ(t.Requests(), "resign 2");
}

TEST(UnverifiedEnd, ServesAgainIfTheSuccessorIsRefused) {
  Elected t(kNone);
  ASSERT_TRUE(t.YieldsTo(LogOf(kEligible, 1)));
  t.replica.IsrRefused(t.record.partition_epoch, ErrorCode::kIneligibleReplica, Instant());
  EXPECT_TRUE(t.replica.serves());
}

TEST(UnverifiedEnd, KeepsTheRecordsOfAFollowerThatCannotLeadYet) {
  Elected t(kNone);
  t.record.replicas[kEligible].active = false;
  t.Apply();
  EXPECT_TRUE(t.YieldsTo(LogOf(kEligible, 1)));
  EXPECT_EQ(t.Requests(), "");
  EXPECT_TRUE(t.replica.serves());
}

TEST(UnverifiedEnd, DoesNotYieldToAnOlderEpochOrToCorruptBatches) {
  EXPECT_FALSE(Elected(kWeak).YieldsTo(LogOf(kEligible, 1, 2)));
  FollowRequest request = LogOf(kEligible, 1);
  request.corrupt_end = kEnd;
  EXPECT_TRUE(Elected(kStrong).YieldsTo(request));
  request.corrupt_end = kEnd + 1;
  EXPECT_FALSE(Elected(kStrong).YieldsTo(request));
}

TEST(UnverifiedEnd, AdmitsASuccessorOnceItHasAdoptedTheLogStartOffset) {
  Elected t(kNone);
  FollowRequest request = LogOf(kEligible, 1);
  request.start = Offset(0);
  ASSERT_TRUE(t.YieldsTo(request));
  EXPECT_EQ(t.Requests(), "");
  EXPECT_FALSE(t.replica.serves());
  ASSERT_TRUE(t.YieldsTo(LogOf(kEligible, 1)));
  EXPECT_EQ(t.Requests(), "isr 1 2");
}

TEST(UnverifiedEnd, WaitsTenSecondsForASuccessorThatKeepsItsLogStartOffset) {
  Elected t(kWeak);
  FollowRequest request = LogOf(kEligible, 1);
  request.start = Offset(0);
  ASSERT_TRUE(t.YieldsTo(request));
  ASSERT_TRUE(t.replica.YieldsTo(request, Instant() + std::chrono::seconds(9)));
  EXPECT_EQ(t.Requests(), "");
  const Instant due = Instant() + std::chrono::seconds(10);
  EXPECT_EQ(t.replica.NextDeadline(), due);
  t.replica.Tick(due);
  EXPECT_EQ(t.Requests(), "isr 1 2");
}

TEST(UnverifiedEnd, WaitsForASuccessorThatFailsBeforeItIsReady) {
  for (const bool has_restarted : {false, true}) {
    Elected t(kWeak);
    FollowRequest request = LogOf(kEligible, 1);
    request.start = Offset(0);
    ASSERT_TRUE(t.YieldsTo(request));
    t.record.replicas[kEligible] = {NodeEpoch(has_restarted ? 9 : 2), has_restarted};
    t.Apply();
    EXPECT_FALSE(t.YieldsTo(LogOf(kOther, 0)));
    EXPECT_FALSE(t.replica.serves());
    EXPECT_EQ(t.Loss().from, kEnd);
  }
}

TEST(UnverifiedEnd, ServesWithoutAFailedSuccessorOnceTheMinimumIsOne) {
  Elected t(kWeak);
  FollowRequest request = LogOf(kEligible, 1);
  request.start = Offset(0);
  ASSERT_TRUE(t.YieldsTo(request));
  t.record.replicas[kEligible].active = t.record.replicas[kOther].active = false;
  t.SetMinimum(1);
  t.SetMinimum(2);
  EXPECT_TRUE(t.replica.serves());
  EXPECT_TRUE(t.Loss().given_up_at);
}

TEST(UnverifiedEnd, YieldsToAnIneligibleFollowerOnlyIfThatContinuesTheTruncatedLog) {
  EXPECT_TRUE(Elected(kWeak).YieldsTo(LogOf(kOther, 1)));
  EXPECT_FALSE(Elected(kNone).YieldsTo(LogOf(kOther, 1)));
  FollowRequest later = LogOf(kOther, 1, 4);
  later.previous_epoch = LeaderEpoch(3);
  later.previous_epoch_end = kEnd;
  EXPECT_TRUE(Elected(kWeak).YieldsTo(later));
  later.previous_epoch_end = Offset(19);
  EXPECT_FALSE(Elected(kWeak).YieldsTo(later));
}

TEST(UnverifiedEnd, WaitsUntilAnEligibleReplicaConfirmsIt) {
  Elected t(kStrong);
  EXPECT_TRUE(t.YieldsTo(LogOf(kOther, 1)));
  EXPECT_EQ(t.Requests(), "");
  EXPECT_FALSE(t.replica.serves());
  EXPECT_FALSE(t.YieldsTo(LogOf(kEligible, 0)));
  EXPECT_TRUE(t.replica.serves());
  // The lost batch may have been acknowledged with acks=1.
  EXPECT_TRUE(t.Loss().given_up_at);
}

TEST(UnverifiedEnd, ChoosesTheLongestLogWithoutAnEligibleReplicaAndReportsTheRest) {
  Elected t(kStrong);
  t.SetMinimum(3);
  EXPECT_TRUE(t.YieldsTo(LogOf(kEligible, 1)));
  EXPECT_TRUE(t.YieldsTo(LogOf(kOther, 2)));
  EXPECT_EQ(t.Requests(), "isr 1 3");
  EXPECT_EQ(t.Loss().from, kEnd);
  EXPECT_TRUE(t.Loss().given_up_at);
}

TEST(UnverifiedEnd, PrefersALaterEpochToMoreRecords) {
  Elected t(kStrong);
  t.SetMinimum(1);
  FollowRequest later = LogOf(kOther, 1, 4);
  later.previous_epoch = LeaderEpoch(3);
  later.previous_epoch_end = kEnd;
  EXPECT_TRUE(t.YieldsTo(LogOf(kEligible, 5)));
  EXPECT_TRUE(t.YieldsTo(later));
  EXPECT_EQ(t.Requests(), "isr 1 3");
}

TEST(UnverifiedEnd, IgnoresRecordsThatTheLostBatchHadReplaced) {
  EXPECT_FALSE(Elected(kWeak, kStart, /*lost_epoch=*/4).YieldsTo(LogOf(kOther, 5)));
}

TEST(UnverifiedEnd, RecognizesAContinuationByTheEpochOfTheLostBatch) {
  FollowRequest request = LogOf(kOther, 2, 5);
  request.previous_epoch = LeaderEpoch(4);
  request.previous_epoch_end = kEnd + 1;
  EXPECT_TRUE(Elected(kWeak, kStart, /*lost_epoch=*/4).YieldsTo(request));
  EXPECT_FALSE(Elected(kWeak).YieldsTo(request));
}

TEST(UnverifiedEnd, IsNotConfirmedByAReplicaThatHasLostRecordsToo) {
  Elected beyond(kNone, /*saved_high_watermark=*/kEnd + 1);
  EXPECT_FALSE(beyond.YieldsTo(LogOf(kEligible, 0)));
  EXPECT_FALSE(beyond.replica.serves());
  Elected t(kStrong);
  FollowRequest request = LogOf(kEligible, 0);
  request.is_loss_in_doubt = true;
  EXPECT_FALSE(t.YieldsTo(request));
  EXPECT_TRUE(t.YieldsTo(LogOf(kOther, 1)));
  EXPECT_EQ(t.Requests(), "isr 1 3");
}

TEST(UnverifiedEnd, KeepsItsSuccessorWhenTheAdmissionEndsAReassignment) {
  Elected t(kNone);
  ASSERT_TRUE(t.YieldsTo(LogOf(kEligible, 1)));
  ASSERT_EQ(t.Requests(), "isr 1 2");
  t.record.isr.insert(kEligible);
  t.record.eligible_leaders.clear();
  t.record.replicas.erase(kOther);
  ++t.record.leader_epoch;
  t.Apply();
  EXPECT_EQ(t.Requests(), "resign 2");
  FollowRequest request = LogOf(kEligible, 1);
  request.leader_epoch = t.record.leader_epoch;
  EXPECT_TRUE(t.YieldsTo(request));
}

TEST(UnverifiedEnd, WaitsTenSecondsForActiveNodesWithAMinimumOfOne) {
  Elected t(kStrong);
  t.SetMinimum(1);
  EXPECT_FALSE(t.replica.serves());
  ASSERT_EQ(t.replica.NextDeadline(), Instant() + std::chrono::seconds(10));
  t.replica.Tick(t.replica.NextDeadline());
  EXPECT_TRUE(t.replica.serves());
  EXPECT_EQ(t.Loss().from, kEnd);
}

TEST(UnverifiedEnd, KeepsItsEvidenceWhenTheLogRestartsAtTheRemoteEnd) {
  Elected t(kStrong);
  t.record.leader = kNoNode;
  t.record.remote = RemoteEnd{kEnd + 1, LeaderEpoch(3)};
  t.Apply();
  t.replica.RestartAtRemoteEnd();
  t.replica.Cut({kEnd + 1, kEnd + 1, kEnd + 1, kEnd + 1}, Instant());
  t.record.leader = NodeId(1);
  t.Apply();
  EXPECT_FALSE(t.replica.serves());
  EXPECT_TRUE(t.YieldsTo(LogOf(kEligible, 2)));
}

TEST(UnverifiedEnd, DoesNotYieldOnceItHasAppended) {
  Elected t(kWeak);
  t.replica.LocalMoved(EndingAt(kEnd + 1), Instant());
  EXPECT_FALSE(t.YieldsTo(LogOf(kEligible, 2)));
}

}  // namespace
}  // namespace weir::replica
