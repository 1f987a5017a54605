// SPDX-License-Identifier: Apache-2.0
#include "storage/replica/unverified_end.h"

#include <gtest/gtest-spi.h>
#include <gtest/gtest.h>

#include <chrono>
#include <functional>
#include <initializer_list>
#include <ranges>
#include <sstream>
#include <string>
#include <string_view>
#include <variant>

#include "common/base/planted_bug.h"
#include "storage/replica/replica.h"

namespace weir::replica {
namespace {

constexpr NodeId kElected{1};
constexpr NodeId kEligible{2};
constexpr NodeId kOther{3};
constexpr Offset kStart{10};
constexpr Offset kEnd{20};

// Runs `test`, and expects it to fail with each of `bugs`.
void RunAndFind(std::initializer_list<std::string_view> bugs, const std::function<void()>& test) {
  test();
  if (!kHasPlantedBugs) return;
  for (const std::string_view bug : bugs) {
    testing::TestPartResultArray failures;
    planted_bug = bug;
    {
      const testing::ScopedFakeTestPartResultReporter reporter(&failures);
      test();
    }
    planted_bug = {};
    EXPECT_GT(failures.size(), 0) << "the test does not find \"" << bug << '"';
  }
}

Positions EndingAt(Offset end) { return {kStart, end, end, end, LeaderEpoch(3)}; }

// Of a follower that has crashed too.
FollowRequest LogOf(NodeId node, int more_records, int last_epoch = 3) {
  return {.node = node,
          .node_epoch = NodeEpoch(node.value()),
          .leader_epoch = LeaderEpoch(5),
          .offset = kEnd + more_records,
          .last_epoch = LeaderEpoch(last_epoch),
          .flushed = kEnd + more_records,
          .start = kStart,
          .is_unsure = true};
}

FollowRequest Sure(FollowRequest request) {
  request.is_unsure = false;
  return request;
}

// Its records of epoch 4 follow those of epoch 3, which end at `from`.
FollowRequest LaterLogOf(NodeId node, int more_records, Offset from) {
  FollowRequest request = LogOf(node, more_records, 4);
  request.previous_epoch = LeaderEpoch(3);
  request.previous_epoch_end = from;
  return request;
}

struct Opening {
  bool has_crashed = true;
  Offset saved_high_watermark = kStart;
  NodeId leader = kElected;
};

// Node 1 has opened a log with offsets 10 to 19 of leader epoch 3, and is elected.
class Elected {
 public:
  explicit Elected(Opening opening = {})
      : replica(kElected, {}, EndingAt(kEnd), Instant(), opening.saved_high_watermark,
                opening.has_crashed) {
    for (const int node : {1, 2, 3}) record.replicas[NodeId(node)] = {NodeEpoch(node), true};
    record.leader = opening.leader;
    record.isr = {opening.leader};
    record.eligible_leaders = {opening.leader == kElected ? kEligible : kElected};
    Apply();
  }
  void Apply() {
    ++record.partition_epoch;
    replica.Apply(record, now);
  }
  void SetActive(NodeId node, bool is_active) {
    record.replicas[node].active = is_active;
    Apply();
  }
  void SetMinimum(int min_isr) {
    record.min_isr = min_isr;
    record.eligible_leaders.clear();
    Apply();
  }
  void Admit(NodeId node) {
    record.isr.insert(node);
    record.eligible_leaders.clear();
    Apply();
  }
  void Wait(int seconds) {
    const Instant until = now + std::chrono::seconds(seconds);
    while (replica.NextDeadline() <= until) replica.Tick(replica.NextDeadline());
    now = until;
  }
  bool YieldsTo(const FollowRequest& request) {
    return replica.YieldsTo(request, now, corrupt_from);
  }
  FollowAnswer Follow(const FollowRequest& request) {
    if (YieldsTo(request)) return Refused{ErrorCode::kLeaderNotAvailable};
    LeaderEpochs epochs;
    epochs.Assign(LeaderEpoch(3), kStart);
    return replica.FollowerFollows(request, epochs, now);
  }
  // As a follower.
  void BeAccepted() {
    replica.StreamOpened(now);
    for (const Effect& effect : replica.TakeEffects()) {
      if (const auto* follow = std::get_if<FollowFrom>(&effect)) {
        replica.LeaderHighWatermark(record.leader_epoch, follow->follow_id, kStart);
      }
    }
  }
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
  std::string Report() const {
    const auto loss = replica.suspected_loss();
    if (!loss) return "";
    return (loss->given_up_at ? "lost from " : "waits at ") + std::to_string(loss->from.value());
  }

  Assignment record{.leader_epoch = LeaderEpoch(5), .replicas = {}, .isr = {}, .min_isr = 2};
  Instant now;
  Offset corrupt_from = Offset::Max();
  Replica replica;
};

TEST(UnverifiedEnd, AnUnsureLeaderNeitherServesNorTruncatesNorAdmits) {
  RunAndFind({"unsure: a crash is no reason to compare", "unsure: the leader appends",
              "unsure: followers are truncated"},
             [] {
               Elected t;
               EXPECT_FALSE(t.replica.serves());
               EXPECT_FALSE(t.replica.SharesLeadersLog());
               EXPECT_TRUE(std::holds_alternative<Refused>(t.Follow(LogOf(kOther, 5, 2))));
               EXPECT_TRUE(std::holds_alternative<Refused>(t.Follow(Sure(LogOf(kOther, 0)))));
               EXPECT_EQ(t.Requests(), "");
             });
}

TEST(UnverifiedEnd, ASavedHighWatermarkAboveTheEndMakesItUnsure) {
  RunAndFind({"unsure: a short log is sure"}, [] {
    const Elected t({.has_crashed = false, .saved_high_watermark = kEnd + 1});
    EXPECT_FALSE(t.replica.serves());
    EXPECT_EQ(t.replica.high_watermark_to_save(), kEnd + 1);
  });
}

TEST(UnverifiedEnd, TheOnlyReplicaAndACacheTopicAreSureAtOnce) {
  Elected alone;
  alone.record.replicas = {{kElected, {NodeEpoch(1), true}}};
  alone.record.eligible_leaders.clear();
  alone.Apply();
  EXPECT_TRUE(alone.replica.serves());
  EXPECT_EQ(alone.replica.high_watermark(), kEnd);
  Elected cached;
  cached.record.flush = false;
  cached.Apply();
  EXPECT_TRUE(cached.replica.serves());
}

TEST(UnverifiedEnd, ASureEligibleFollowerWithNoMoreConfirmsAtOnce) {
  Elected t;
  EXPECT_EQ(t.Follow(Sure(LogOf(kEligible, -1))), FollowAnswer(Accepted{}));
  EXPECT_TRUE(t.replica.serves());
}

TEST(UnverifiedEnd, AfterAnOrdinaryCrashItServesOnceAllAreHeardAndReportsNothing) {
  RunAndFind({"unsure: an unsure follower confirms", "unsure: active nodes are not awaited",
              "unsure: every crash is reported as a loss"},
             [] {
               Elected t;
               EXPECT_FALSE(t.YieldsTo(LogOf(kEligible, 0)));
               EXPECT_FALSE(t.replica.serves());
               EXPECT_EQ(t.Report(), "");
               EXPECT_FALSE(t.YieldsTo(LogOf(kOther, -3)));
               EXPECT_TRUE(t.replica.serves());
               EXPECT_EQ(t.Report(), "");
             });
}

TEST(UnverifiedEnd, WaitsTenSecondsForAnActiveNode) {
  Elected t;
  t.YieldsTo(LogOf(kEligible, 0));
  t.Wait(9);
  EXPECT_FALSE(t.replica.serves());
  t.Wait(1);
  EXPECT_TRUE(t.replica.serves());
}

TEST(UnverifiedEnd, WaitsForAnEligibleReplicaUntilTheMinimumIsOne) {
  RunAndFind({"unsure: no eligible replica is awaited", "unsure: any new minimum ends the wait"},
             [] {
               Elected t;
               t.SetActive(kEligible, false);
               t.YieldsTo(Sure(LogOf(kOther, 0)));
               t.Wait(3600);
               EXPECT_EQ(t.Report(), "waits at 20");
               t.SetMinimum(3);
               t.SetMinimum(2);
               EXPECT_FALSE(t.replica.serves());
               t.SetMinimum(1);
               EXPECT_TRUE(t.replica.serves());
               EXPECT_EQ(t.Report(), "");
             });
}

TEST(UnverifiedEnd, RemovesAnInSyncReplicaThatNeverFollows) {
  Elected t;
  t.Admit(kEligible);
  t.SetMinimum(1);
  t.Wait(10);
  ASSERT_EQ(t.Requests(), "isr 1");
  t.record.isr = {kElected};
  t.Apply();
  EXPECT_TRUE(t.replica.serves());
}

TEST(UnverifiedEnd, PrefersAnEligibleReplicaThatReachesItsSavedHighWatermark) {
  Elected t({.saved_high_watermark = kEnd + 2});
  t.record.eligible_leaders.insert(kOther);
  t.SetActive(kOther, false);
  t.YieldsTo(Sure(LogOf(kEligible, 1)));
  t.Wait(3600);
  EXPECT_EQ(t.Requests(), "");
  t.SetActive(kOther, true);
  t.YieldsTo(LogOf(kOther, 2));
  EXPECT_EQ(t.Requests(), "isr 1 3");
  t.Admit(kOther);
  EXPECT_EQ(t.Requests(), "resign 3");
  t.record.leader = kOther;
  ++t.record.leader_epoch;
  t.Apply();
  EXPECT_EQ(t.Report(), "");
}

TEST(UnverifiedEnd, ReportsALossIfNoReplicaReachesItsSavedHighWatermark) {
  Elected t({.saved_high_watermark = kEnd + 2});
  t.YieldsTo(LogOf(kEligible, 0));
  t.YieldsTo(LogOf(kOther, 0));
  EXPECT_TRUE(t.replica.serves());
  EXPECT_EQ(t.Report(), "lost from 20");
  Elected partly({.saved_high_watermark = kEnd + 2});
  partly.YieldsTo(LogOf(kEligible, 1));
  partly.YieldsTo(LogOf(kOther, 0));
  partly.Admit(kEligible);
  EXPECT_EQ(partly.Report(), "lost from 21");
}

TEST(UnverifiedEnd, AdmitsItsSuccessorAndResignsWithoutServingInBetween) {
  Elected t;
  t.YieldsTo(LogOf(kOther, 0));
  EXPECT_TRUE(t.YieldsTo(LogOf(kEligible, 1)));
  EXPECT_TRUE(t.YieldsTo(LogOf(kEligible, 1)));
  EXPECT_EQ(t.Requests(), "isr 1 2");
  // The admission also ends a reassignment.
  t.record.replicas.erase(kOther);
  ++t.record.leader_epoch;
  t.Admit(kEligible);
  EXPECT_EQ(t.Requests(), "resign 2");
  EXPECT_FALSE(t.replica.serves());
}

TEST(UnverifiedEnd, WaitsUntilAnEligibleReplicaWithMoreCanLead) {
  Elected t;
  t.record.eligible_leaders.insert(kOther);
  t.SetActive(kEligible, false);
  EXPECT_TRUE(t.YieldsTo(LogOf(kEligible, 1)));
  t.YieldsTo(LogOf(kOther, 0));
  t.Wait(3600);
  EXPECT_FALSE(t.replica.serves());
  t.SetActive(kEligible, true);
  EXPECT_EQ(t.Requests(), "isr 1 2");
}

TEST(UnverifiedEnd, ComparesTheLastEpochBeforeTheOffset) {
  RunAndFind({"unsure: logs are compared by offset alone"}, [] {
    EXPECT_FALSE(Elected().YieldsTo(LogOf(kEligible, 1, 2)));
    EXPECT_TRUE(Elected().YieldsTo(LogOf(kEligible, -1, 4)));
  });
}

TEST(UnverifiedEnd, GivesWayToAnIneligibleLogOnlyIfThatContinuesItsOwn) {
  RunAndFind({"unsure: a divergent log takes over"}, [] {
    EXPECT_TRUE(Elected().YieldsTo(LogOf(kOther, 1)));
    EXPECT_TRUE(Elected().YieldsTo(LaterLogOf(kOther, 1, kEnd)));
    EXPECT_FALSE(Elected().YieldsTo(LaterLogOf(kOther, 1, Offset(19))));
  });
}

// Node 3 led epoch 4 without the last records of epoch 3, which were committed later.
TEST(UnverifiedEnd, PrefersAnEligibleLogToALaterEpoch) {
  RunAndFind({"unsure: the latest epoch always wins"}, [] {
    Elected t;
    t.YieldsTo(LaterLogOf(kOther, 1, kEnd));
    t.YieldsTo(LogOf(kEligible, 5));
    EXPECT_EQ(t.Requests(), "isr 1 2");
  });
}

TEST(UnverifiedEnd, GivesWayToCorruptBatchesOnlyUntilItHasFollowed) {
  RunAndFind({"unsure: leadership bounces"}, [] {
    FollowRequest request = LogOf(kEligible, 3);
    request.corrupt_end = kEnd + 2;
    EXPECT_TRUE(Elected().YieldsTo(request));
    Elected t({.leader = kEligible});
    t.BeAccepted();
    t.record.leader = kElected;
    t.record.isr = {kElected};
    t.record.eligible_leaders = {kEligible};
    request.leader_epoch = ++t.record.leader_epoch;
    t.Apply();
    ASSERT_FALSE(t.replica.is_sure());
    EXPECT_FALSE(t.YieldsTo(request));
  });
}

TEST(UnverifiedEnd, WaitsTenSecondsForASuccessorToAdoptItsLogStartOffset) {
  for (const bool adopts : {true, false}) {
    Elected t;
    t.YieldsTo(LogOf(kOther, 0));
    FollowRequest request = LogOf(kEligible, 1);
    request.start = Offset(0);
    t.YieldsTo(request);
    t.Wait(9);
    t.YieldsTo(request);
    EXPECT_EQ(t.Requests(), "");
    if (adopts) t.YieldsTo(LogOf(kEligible, 1));
    if (!adopts) t.Wait(1);
    EXPECT_EQ(t.Requests(), "isr 1 2");
  }
}

TEST(UnverifiedEnd, AFollowerBecomesSureByJoiningTheIsr) {
  RunAndFind({"unsure: any follower is sure"}, [] {
    Elected t({.leader = kEligible});
    t.BeAccepted();
    t.Apply();
    EXPECT_FALSE(t.replica.is_sure());
    t.replica.StreamEnded(t.now);
    t.Admit(kElected);
    EXPECT_TRUE(t.replica.is_sure());
  });
}

TEST(UnverifiedEnd, ALeaderThatGivesWayIsNotSureForStayingInTheIsr) {
  Elected t;
  t.Admit(kEligible);
  t.record.leader = kEligible;
  ++t.record.leader_epoch;
  t.Apply();
  t.BeAccepted();
  t.Apply();
  EXPECT_FALSE(t.replica.is_sure());
}

TEST(UnverifiedEnd, StaysUnsureWhenTheLogRestartsAtTheRemoteEnd) {
  Elected t;
  t.record.leader = kNoNode;
  t.record.remote = RemoteEnd{kEnd + 1, LeaderEpoch(3)};
  t.Apply();
  t.replica.RestartAtRemoteEnd();
  t.replica.Cut({kEnd + 1, kEnd + 1, kEnd + 1, kEnd + 1}, Instant());
  t.record.leader = kElected;
  t.Apply();
  EXPECT_FALSE(t.replica.serves());
  EXPECT_FALSE(t.YieldsTo(LogOf(kEligible, 1)));
  EXPECT_TRUE(t.YieldsTo(LogOf(kEligible, 2)));
}

TEST(UnverifiedEnd, ASureLeaderGivesWayToAnEligibleLogUntilItAppends) {
  Elected t({.has_crashed = false});
  EXPECT_FALSE(t.YieldsTo(LogOf(kOther, 1)));
  EXPECT_TRUE(t.replica.serves());
  EXPECT_TRUE(t.YieldsTo(LogOf(kEligible, 2)));
  EXPECT_FALSE(t.replica.serves());
  t.replica.IsrRefused(t.record.partition_epoch, ErrorCode::kIneligibleReplica, t.now);
  EXPECT_TRUE(t.replica.serves());
  t.replica.LocalMoved(EndingAt(kEnd + 1), t.now);
  EXPECT_FALSE(t.YieldsTo(LogOf(kEligible, 2)));
}

// The leader's offsets from 15 on are corrupt. A follower that cannot fetch repeats its request.
class CorruptLeader : public Elected {
 public:
  CorruptLeader() : Elected({.has_crashed = false}) { corrupt_from = Offset(15); }
  void FollowFrom(NodeId node, int offset) {
    for (int i = 0; i < 2; ++i) Follow(Sure(LogOf(node, offset - 20)));
  }
};

TEST(CorruptRange, TheLeaderGivesWayToAnEligibleFollowerThatHasAllBeforeIt) {
  RunAndFind({"corrupt range: the successor lags", "corrupt range: any follower takes over"}, [] {
    CorruptLeader t;
    t.FollowFrom(kOther, 15);
    t.FollowFrom(kEligible, 14);
    EXPECT_TRUE(t.replica.serves());
    t.FollowFrom(kEligible, 15);
    EXPECT_FALSE(t.replica.serves());
    EXPECT_EQ(t.Requests(), "isr 1 2");
    t.Admit(kEligible);
    EXPECT_EQ(t.Requests(), "resign 2");
  });
}

TEST(CorruptRange, TheLeaderStaysWhileAnActiveNodeMayHaveACopy) {
  RunAndFind({"corrupt range: an intact copy is not awaited"}, [] {
    CorruptLeader t;
    t.FollowFrom(kEligible, 15);
    EXPECT_TRUE(t.replica.serves());
    t.FollowFrom(kOther, 16);
    t.FollowFrom(kEligible, 15);
    EXPECT_TRUE(t.replica.serves());
    t.SetActive(kOther, false);
    EXPECT_FALSE(t.replica.serves());
  });
}

TEST(CorruptRange, TheLeaderStaysIfAllCopiesAreCorrupt) {
  CorruptLeader t;
  for (const NodeId node : {kEligible, kOther}) {
    FollowRequest request = Sure(LogOf(node, 0));
    request.corrupt_end = Offset(16);
    for (int i = 0; i < 2; ++i) EXPECT_EQ(t.Follow(request), FollowAnswer(Accepted{}));
  }
  EXPECT_TRUE(t.replica.serves());
}

}  // namespace
}  // namespace weir::replica
