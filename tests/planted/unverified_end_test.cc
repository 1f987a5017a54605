// SPDX-License-Identifier: Apache-2.0
// A replica reports, and the controller's function elects.
#include <gtest/gtest-spi.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <functional>
#include <initializer_list>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "common/base/concat.h"
#include "common/base/planted_bug.h"
#include "common/metadata/apply.h"
#include "common/metadata/features.h"
#include "common/metadata/image.h"
#include "common/metadata/records.h"
#include "controller/decide/decisions.h"
#include "controller/decide/log_reports.h"
#include "storage/replica/replica.h"
#include "tests/cluster/election_model.h"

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
  request.earlier_epochs = {{LeaderEpoch(3), from}};
  return request;
}

struct Opening {
  bool has_crashed = true;
  Offset saved_high_watermark = kStart;
  NodeId leader = kElected;
  bool may_lack_end = false;
};

// Node 1 has opened a log with offsets 10 to 19 of leader epoch 3, and is elected.
class Elected {
 public:
  explicit Elected(Opening opening = {})
      : replica(kElected, {}, EndingAt(kEnd), Instant(), opening.saved_high_watermark,
                opening.has_crashed) {
    faults.may_lack_end = opening.may_lack_end;
    for (const int node : {1, 2, 3}) record.replicas[NodeId(node)] = {NodeEpoch(node), true};
    record.leader = opening.leader;
    record.isr = {opening.leader};
    record.eligible_leaders = {opening.leader == kElected ? kEligible : kElected};
    Apply();
  }
  void Apply() {
    ++record.partition_epoch;
    replica.Apply(record, now);
    Settle();
  }
  // Passes reports to the controller, and its decisions back.
  void Settle() {
    for (replica.ReviewLogs(faults); replica.has_effects(); replica.ReviewLogs(faults)) {
      for (const Effect& effect : replica.TakeEffects()) {
        if (const auto* ask = std::get_if<AskIsr>(&effect)) asked = *ask;
        if (const auto* follow = std::get_if<FollowFrom>(&effect)) follow_id = follow->follow_id;
        if (const auto* sent = std::get_if<ReportLogs>(&effect)) {
          reports.push_back(*sent);
          if (has_controller) Decide(*sent);
        }
      }
    }
  }
  void Decide(const ReportLogs& sent) {
    const cluster::Verdict verdict = cluster::ElectByReport(record, sent.report);
    for (const metadata::SuspectedLoss& loss : verdict.losses) {
      losses += Concat(loss.from, "..", loss.to ? Concat(*loss.to) : "");
    }
    if (verdict.has_elected) {
      ++record.partition_epoch;
      replica.Apply(record, now);
    }
    replica.HearVerdict(sent.report_id, verdict.is_confirmed, now);
  }
  void SetActive(NodeId node, bool is_active) {
    record.replicas[node].active = is_active;
    Apply();
  }
  void SetMinimumToOne() {
    record.min_isr = 1;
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
    for (Settle(); replica.NextDeadline() <= until; Settle()) replica.Tick(replica.NextDeadline());
    now = until;
  }
  bool Hear(const FollowRequest& request) {
    const bool yields = replica.YieldsTo(request, now);
    Settle();
    return yields;
  }
  FollowAnswer Follow(const FollowRequest& request) {
    if (Hear(request)) return Refused{ErrorCode::kLeaderNotAvailable};
    LeaderEpochs epochs;
    epochs.Assign(LeaderEpoch(3), kStart);
    return replica.FollowerFollows(request, epochs, now);
  }
  // Who leads once both followers have been heard.
  NodeId LeaderAfter(const FollowRequest& eligible, const FollowRequest& other = LogOf(kOther, 0)) {
    Hear(other);
    Hear(eligible);
    return record.leader;
  }
  // As a follower.
  void BeAccepted(std::optional<Offset> committed_end) {
    replica.StreamOpened(now);
    Settle();
    replica.LeaderHighWatermark(record.leader_epoch, follow_id, kStart);
    if (committed_end) replica.LeaderCommittedEnd(record.leader_epoch, follow_id, *committed_end);
  }

  Assignment record{.leader_epoch = LeaderEpoch(5), .replicas = {}, .isr = {}, .min_isr = 2};
  Instant now;
  LogFaults faults;
  bool has_controller = true;
  std::vector<ReportLogs> reports;
  std::optional<AskIsr> asked;
  int64_t follow_id = 0;
  std::string losses;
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
               EXPECT_FALSE(t.asked);
             });
}

TEST(UnverifiedEnd, ASavedHighWatermarkAboveTheEndMakesItUnsure) {
  RunAndFind({"unsure: a short log is sure"}, [] {
    const Elected t({.has_crashed = false, .saved_high_watermark = kEnd + 1});
    EXPECT_FALSE(t.replica.serves());
    EXPECT_EQ(t.replica.high_watermark_to_save(), kEnd + 1);
  });
}

// Node 1 is the only replica.
Elected Alone(Opening opening) {
  Elected t(opening);
  t.record.replicas = {{kElected, {NodeEpoch(1), true}}};
  t.record.eligible_leaders.clear();
  t.Apply();
  return t;
}

TEST(UnverifiedEnd, TheOnlyReplicaWaitsForNoOtherReplica) {
  const Elected alone = Alone({});
  EXPECT_TRUE(alone.replica.serves());
  EXPECT_EQ(alone.replica.high_watermark(), kEnd);
  EXPECT_EQ(alone.losses, "");
}

TEST(UnverifiedEnd, TheOnlyReplicaHasItsLossRecorded) {
  RunAndFind({"unsure: a lost end is not recorded"}, [] {
    EXPECT_EQ(Alone({.may_lack_end = true}).losses, "20..");
    EXPECT_EQ(Alone({.saved_high_watermark = kEnd + 2}).losses, "20..22");
  });
}

TEST(UnverifiedEnd, ASureEligibleFollowerWithNoMoreConfirmsAtOnce) {
  Elected t({.may_lack_end = true});
  EXPECT_EQ(t.Follow(Sure(LogOf(kEligible, -1))), FollowAnswer(Accepted{}));
  EXPECT_TRUE(t.replica.serves());
  EXPECT_EQ(t.losses, "");
}

TEST(UnverifiedEnd, AfterAnOrdinaryCrashItServesOnceAllAreHeardAndRecordsNothing) {
  RunAndFind({"unsure: an unsure follower confirms", "unsure: active nodes are not awaited",
              "unsure: every crash is reported as a loss"},
             [] {
               Elected t;
               EXPECT_FALSE(t.Hear(LogOf(kEligible, 0)));
               EXPECT_FALSE(t.replica.serves());
               EXPECT_FALSE(t.Hear(LogOf(kOther, -3)));
               EXPECT_TRUE(t.replica.serves());
               EXPECT_EQ(t.losses, "");
             });
}

TEST(UnverifiedEnd, WaitsTenSecondsForAnActiveNode) {
  Elected t;
  t.Wait(2);
  t.Hear(LogOf(kEligible, 0));
  t.Wait(9);
  EXPECT_FALSE(t.replica.serves());
  t.Wait(1);
  EXPECT_TRUE(t.replica.serves());
}

TEST(UnverifiedEnd, WaitsForAnEligibleReplicaUntilTheMinimumIsOne) {
  RunAndFind({"unsure: no eligible replica is awaited"}, [] {
    Elected t;
    t.SetActive(kEligible, false);
    t.Hear(Sure(LogOf(kOther, 0)));
    EXPECT_FALSE(t.replica.IsWaitLong());
    t.Wait(3600);
    EXPECT_TRUE(t.replica.IsWaitLong());
    t.SetMinimumToOne();
    EXPECT_TRUE(t.replica.serves());
    EXPECT_EQ(t.losses, "");
  });
}

TEST(UnverifiedEnd, ALogThatMayLackItsEndProvesNothing) {
  RunAndFind({"unsure: a log that may lack its end is enough"}, [] {
    Elected t({.may_lack_end = true});
    t.record.eligible_leaders.insert(kOther);
    t.SetActive(kOther, false);
    FollowRequest request = LogOf(kEligible, 0);
    request.may_lack_end = true;
    t.Hear(request);
    t.Wait(3600);
    EXPECT_FALSE(t.replica.serves());
    request.node = kOther;
    request.node_epoch = NodeEpoch(3);
    t.Hear(request);
    EXPECT_TRUE(t.replica.serves());
    EXPECT_EQ(t.losses, "20..");
  });
}

TEST(UnverifiedEnd, RemovesAnInSyncReplicaThatNeverFollows) {
  Elected t;
  t.Admit(kEligible);
  t.SetMinimumToOne();
  t.Wait(10);
  EXPECT_EQ(t.asked.value_or(AskIsr()).isr.size(), 1U);
  t.record.isr = {kElected};
  t.Apply();
  EXPECT_TRUE(t.replica.serves());
}

TEST(UnverifiedEnd, PrefersAnEligibleReplicaThatReachesItsSavedHighWatermark) {
  Elected t({.saved_high_watermark = kEnd + 2});
  t.record.eligible_leaders.insert(kOther);
  t.SetActive(kOther, false);
  t.Hear(Sure(LogOf(kEligible, 1)));
  t.Wait(3600);
  EXPECT_EQ(t.record.leader, kElected);
  t.SetActive(kOther, true);
  t.Hear(LogOf(kOther, 2));
  EXPECT_EQ(t.record.leader, kOther);
  EXPECT_EQ(t.losses, "");
}

TEST(UnverifiedEnd, RecordsALossIfNoReplicaReachesItsSavedHighWatermark) {
  Elected t({.saved_high_watermark = kEnd + 2});
  EXPECT_EQ(t.LeaderAfter(LogOf(kEligible, 0)), kElected);
  EXPECT_TRUE(t.replica.serves());
  EXPECT_EQ(t.losses, "20..22");
  Elected partly({.saved_high_watermark = kEnd + 2});
  EXPECT_EQ(partly.LeaderAfter(LogOf(kEligible, 1)), kEligible);
  EXPECT_EQ(partly.losses, "21..22");
}

TEST(UnverifiedEnd, TheSuccessorLeadsInOneStepAndTheLeaderStaysEligible) {
  Elected t;
  EXPECT_EQ(t.LeaderAfter(LogOf(kEligible, 1)), kEligible);
  EXPECT_FALSE(t.asked);
  EXPECT_EQ(t.record.leader_epoch, LeaderEpoch(6));
  EXPECT_EQ(t.record.isr, std::set{kEligible});
  EXPECT_EQ(t.record.eligible_leaders, std::set{kElected});
}

TEST(UnverifiedEnd, WaitsUntilAnEligibleReplicaWithMoreCanLead) {
  Elected t;
  t.record.eligible_leaders.insert(kOther);
  t.SetActive(kEligible, false);
  EXPECT_TRUE(t.Hear(LogOf(kEligible, 1)));
  t.Hear(LogOf(kOther, 0));
  t.Wait(3600);
  EXPECT_FALSE(t.replica.serves());
  t.SetActive(kEligible, true);
  EXPECT_EQ(t.record.leader, kEligible);
}

TEST(UnverifiedEnd, ComparesTheLastEpochBeforeTheOffset) {
  RunAndFind({"unsure: logs are compared by offset alone"}, [] {
    EXPECT_EQ(Elected().LeaderAfter(LogOf(kEligible, 1, 2)), kElected);
    EXPECT_EQ(Elected().LeaderAfter(LogOf(kEligible, -1, 4)), kEligible);
  });
}

TEST(UnverifiedEnd, GivesWayToAnIneligibleLogOnlyIfThatContinuesItsOwn) {
  RunAndFind({"unsure: a divergent log takes over"}, [] {
    const FollowRequest same = LogOf(kEligible, 0);
    EXPECT_EQ(Elected().LeaderAfter(same, LogOf(kOther, 1)), kOther);
    EXPECT_EQ(Elected().LeaderAfter(same, LaterLogOf(kOther, 1, kEnd)), kOther);
    EXPECT_EQ(Elected().LeaderAfter(same, LaterLogOf(kOther, 1, Offset(19))), kElected);
  });
}

TEST(UnverifiedEnd, GivesWayToALogThatContinuesItOverSeveralEpochs) {
  for (const auto& [end, leader] : {std::pair(kEnd, kOther), std::pair(Offset(19), kElected)}) {
    FollowRequest request = LogOf(kOther, 5, 5);
    request.earlier_epochs = {{LeaderEpoch(4), kEnd + 2}, {LeaderEpoch(3), end}};
    EXPECT_EQ(Elected().LeaderAfter(LogOf(kEligible, 0), request), leader);
  }
}

// Node 3 led epoch 4 without the last records of epoch 3, which were committed later.
TEST(UnverifiedEnd, PrefersAnEligibleLogToALaterEpoch) {
  RunAndFind({"unsure: the latest epoch always wins"}, [] {
    EXPECT_EQ(Elected().LeaderAfter(LogOf(kEligible, 5), LaterLogOf(kOther, 1, kEnd)), kEligible);
  });
}

TEST(UnverifiedEnd, GivesWayToCorruptBatchesOnlyUntilItHasFollowed) {
  RunAndFind({"unsure: leadership bounces"}, [] {
    FollowRequest request = LogOf(kEligible, 3);
    request.corrupt_end = kEnd + 2;
    EXPECT_EQ(Elected().LeaderAfter(request), kEligible);
    Elected t({.leader = kEligible});
    t.BeAccepted(kEnd + 3);
    t.record.leader = kElected;
    t.record.isr = {kElected};
    t.record.eligible_leaders = {kEligible};
    t.Apply();
    ASSERT_FALSE(t.replica.is_sure());
    EXPECT_EQ(t.LeaderAfter(request), kElected);
  });
}

TEST(UnverifiedEnd, WaitsTenSecondsForASuccessorToAdoptItsLogStartOffset) {
  for (const bool adopts : {true, false}) {
    Elected t;
    t.Wait(60);
    FollowRequest request = LogOf(kEligible, 1);
    request.start = Offset(0);
    t.LeaderAfter(request);
    t.Wait(9);
    EXPECT_TRUE(t.Hear(request));
    EXPECT_EQ(t.record.leader, kElected);
    if (adopts) t.Hear(LogOf(kEligible, 1));
    if (!adopts) t.Wait(1);
    EXPECT_EQ(t.record.leader, kEligible);
  }
}

// It has another batch than the leader at offset 18.
FollowRequest Conflicting(FollowRequest request, Conflict confirmed = {}) {
  confirmed.batch = {Offset(18), Offset(19), LeaderEpoch(3), 0xbad};
  request.comparison = {
      .agreed_end = Offset(18), .conflict = confirmed, .replaced = confirmed.batch};
  return request;
}

FollowRequest Agreeing(FollowRequest request) {
  request.comparison.agreed_end = std::min(request.offset, kEnd);
  return request;
}

TEST(ConflictingTails, TheLeaderGivesWayToABatchWithAnIdentifierOrASecondHolder) {
  RunAndFind({"tails: the leader is always right"}, [] {
    for (const bool is_identified : {true, false}) {
      Elected t;
      t.LeaderAfter(Conflicting(LogOf(kEligible, 0), {.is_confirmed_at_follower = is_identified}),
                    is_identified ? LogOf(kOther, -5) : Conflicting(LogOf(kOther, -1)));
      EXPECT_EQ(t.record.leader, kEligible);
      EXPECT_EQ(t.losses, "");
    }
  });
}

TEST(ConflictingTails, ALongerFollowerTruncatesABatchThatNothingConfirms) {
  RunAndFind({"tails: the follower is always right"}, [] {
    for (const bool is_identified : {true, false}) {
      Elected t;
      const FollowRequest request =
          Conflicting(LogOf(kEligible, 3), {.is_confirmed_at_leader = is_identified});
      t.LeaderAfter(request, is_identified ? LogOf(kOther, -5) : Agreeing(LogOf(kOther, 0)));
      EXPECT_TRUE(t.replica.serves());
      EXPECT_EQ(t.losses, "");
      EXPECT_EQ(t.Follow(Conflicting(LogOf(kEligible, 0))),
                FollowAnswer(Diverging{LeaderEpoch(3), Offset(18)}));
    }
  });
}

TEST(ConflictingTails, ATieIsReportedAsALoss) {
  Elected t;
  t.SetActive(kOther, false);
  t.Hear(Conflicting(LogOf(kEligible, 0)));
  EXPECT_TRUE(t.replica.serves());
  EXPECT_EQ(t.losses, "18..");
}

TEST(UnverifiedEnd, OnlyTheVerdictOnTheLatestFactsConfirms) {
  RunAndFind({"unsure: any verdict counts", "unsure: a late follower is overlooked"}, [] {
    Elected t;
    t.has_controller = false;
    t.Hear(LogOf(kEligible, 0));
    const int64_t first = t.reports.back().report_id;
    t.replica.SessionRenewed();
    t.Wait(60);
    ASSERT_EQ(t.reports.size(), 3U);
    t.replica.HearVerdict(first, /*is_confirmed=*/true, t.now);
    EXPECT_FALSE(t.replica.serves());
    t.Hear(LogOf(kOther, 1));
    t.replica.HearVerdict(t.reports.back().report_id, /*is_confirmed=*/true, t.now);
    EXPECT_FALSE(t.replica.serves());
  });
}

TEST(UnverifiedEnd, AFollowerIsSureOnceItHasAllThatMayBeCommitted) {
  RunAndFind({"unsure: any follower is sure"}, [] {
    Elected t({.leader = kEligible});
    t.Admit(kElected);
    t.BeAccepted(kEnd + 1);
    EXPECT_FALSE(t.replica.is_sure());
    t.replica.LocalMoved(EndingAt(kEnd + 1), t.now);
    EXPECT_TRUE(t.replica.is_sure());
  });
}

TEST(UnverifiedEnd, AnInSyncFollowerIsSureWithoutAnyNewRecord) {
  Elected t({.leader = kEligible});
  t.Admit(kElected);
  t.BeAccepted(kEnd);
  EXPECT_TRUE(t.replica.is_sure());
}

TEST(UnverifiedEnd, AFollowerOfTheLastReleaseBecomesSureByJoiningTheIsr) {
  Elected t({.leader = kEligible});
  t.BeAccepted(std::nullopt);
  t.Apply();
  EXPECT_FALSE(t.replica.is_sure());
  t.Admit(kElected);
  EXPECT_TRUE(t.replica.is_sure());
}

TEST(UnverifiedEnd, StaysUnsureWhenTheLogRestartsAtTheRemoteEnd) {
  for (const int more : {1, 2}) {
    Elected t({.saved_high_watermark = kEnd + 2});
    t.record.leader = kNoNode;
    t.record.remote = RemoteEnd{.end = kEnd + 1};
    t.Apply();
    t.replica.RestartAtRemoteEnd();
    t.replica.Cut({kEnd + 1, kEnd + 1, kEnd + 1, kEnd + 1}, t.now);
    t.record.leader = kElected;
    t.Apply();
    EXPECT_FALSE(t.replica.serves());
    EXPECT_EQ(t.Hear(LogOf(kEligible, more)), more == 2);
  }
}

TEST(UnverifiedEnd, ASureLeaderGivesWayToAnEligibleLogUntilItAppends) {
  Elected t({.has_crashed = false});
  EXPECT_FALSE(t.Hear(LogOf(kOther, 1)));
  EXPECT_TRUE(t.reports.empty());
  EXPECT_TRUE(t.Hear(LogOf(kEligible, 2)));
  EXPECT_EQ(t.record.leader, kEligible);
  Elected appended({.has_crashed = false});
  appended.replica.LocalMoved(EndingAt(kEnd + 1), t.now);
  EXPECT_FALSE(appended.Hear(LogOf(kEligible, 2)));
  EXPECT_TRUE(appended.replica.serves());
}

TEST(UnverifiedEnd, AMarkedFollowerDoesNotSuspendASureLeader) {
  Elected t({.has_crashed = false});
  t.record.replicas[kEligible].is_degraded = true;
  t.Hear(LogOf(kEligible, 2));
  EXPECT_TRUE(t.replica.serves());
  EXPECT_FALSE(t.Hear(LogOf(kEligible, 2)));
}

// The leader's offsets from 15 on are corrupt.
class CorruptLeader : public Elected {
 public:
  explicit CorruptLeader(Offset high_watermark = kStart)
      : Elected({.has_crashed = false, .saved_high_watermark = high_watermark}) {
    faults.corrupt_starts = {Offset(15)};
  }
  void FollowFrom(NodeId node, int offset, int corrupt_end = 0) {
    FollowRequest request = Sure(LogOf(node, offset - 20));
    request.corrupt_end = Offset(corrupt_end);
    EXPECT_EQ(Follow(request), FollowAnswer(Accepted{}));
  }
  NodeId LeaderIn(int seconds) {
    Wait(seconds);
    return record.leader;
  }
};

TEST(CorruptRange, TheLeaderGivesWayToAnEligibleFollowerThatHasAllBeforeIt) {
  RunAndFind({"corrupt range: the successor lags", "corrupt range: any follower takes over"}, [] {
    CorruptLeader t;
    t.FollowFrom(kOther, 15);
    t.FollowFrom(kEligible, 14);
    ASSERT_EQ(t.LeaderIn(2), kElected);
    t.FollowFrom(kEligible, 15);
    EXPECT_EQ(t.LeaderIn(1), kEligible);
  });
}

TEST(CorruptRange, AFollowerThatHasLostRecordsDoesNotShowItToBeUncommitted) {
  RunAndFind({"corrupt range: a short follower is believed"}, [] {
    CorruptLeader t;
    FollowRequest request = LogOf(kEligible, -5);
    request.is_unsure = request.may_lack_end = true;
    EXPECT_EQ(t.Follow(request), FollowAnswer(Accepted{}));
    t.FollowFrom(kOther, 14);
    EXPECT_EQ(t.LeaderIn(60), kElected);
  });
}

TEST(CorruptRange, AFollowerThatHasCrashedShowsItToBeUncommittedOnlyOnceAllAreHeard) {
  RunAndFind({"corrupt range: a short follower is believed"}, [] {
    CorruptLeader t;
    t.SetActive(kOther, false);
    FollowRequest request = LogOf(kEligible, -5);
    request.is_unsure = true;
    EXPECT_EQ(t.Follow(request), FollowAnswer(Accepted{}));
    ASSERT_EQ(t.LeaderIn(60), kElected);
    t.SetActive(kOther, true);
    t.FollowFrom(kOther, 14);
    EXPECT_EQ(t.LeaderIn(2), kEligible);
  });
}

TEST(CorruptRange, TheLeaderStaysWhileAnActiveNodeMayHaveACopy) {
  RunAndFind({"corrupt range: an intact copy is not awaited"}, [] {
    CorruptLeader t;
    t.FollowFrom(kEligible, 15);
    ASSERT_EQ(t.LeaderIn(2), kElected);
    t.FollowFrom(kOther, 16);
    EXPECT_EQ(t.LeaderIn(2), kElected);
    t.SetActive(kOther, false);
    EXPECT_EQ(t.LeaderIn(1), kEligible);
  });
}

TEST(CorruptRange, ALeaderThatCannotRepairItHandsOverAfterFiveSeconds) {
  CorruptLeader t(kEnd);
  t.FollowFrom(kEligible, 20, /*corrupt_end=*/16);
  t.FollowFrom(kOther, 20);
  for (const NodeId node : {kEligible, kOther}) t.Admit(node);
  EXPECT_EQ(t.LeaderIn(4), kElected);
  EXPECT_TRUE(t.replica.serves());
  EXPECT_EQ(t.LeaderIn(1), kOther);
  EXPECT_EQ(t.record.isr.size(), 3U);
}

TEST(CorruptRange, TheLeaderStaysWhileAllCopiesAreCorrupt) {
  RunAndFind({"corrupt range: leadership bounces"}, [] {
    CorruptLeader t(kEnd);
    for (const NodeId node : {kEligible, kOther}) {
      t.FollowFrom(node, 20, /*corrupt_end=*/16);
      t.Admit(node);
    }
    ASSERT_EQ(t.LeaderIn(60), kElected);
    t.replica.FollowerIsCorruptTo(kOther, Offset(0));
    EXPECT_EQ(t.LeaderIn(1), kOther);
  });
}

// The controller's metadata, in which node 1 leads and node 2 is eligible.
class Controller {
 public:
  Controller() {
    image_ = metadata::Apply(image_, metadata::ToFeatureRecord(metadata::kMetadataFeature,
                                                               metadata::kSuspectedLossLevel));
    image_.topics.Set(id_.topic, {id_.topic, "t", {}});
    image_.topic_ids.Set("t", id_.topic);
    metadata::Partition partition;
    for (const NodeId id : {kElected, kEligible, kOther}) {
      metadata::Node node;
      node.id = id;
      node.epoch = NodeEpoch(id.value());
      node.state = metadata::NodeState::kActive;
      node.directories = {DirectoryId(Uuid::FromRandom(2, static_cast<uint64_t>(id.value())))};
      partition.replicas.push_back({id, node.directories.front()});
      image_.nodes.Set(id, node);
    }
    partition.leader = kElected;
    partition.leader_epoch = LeaderEpoch(5);
    partition.isr = {kElected};
    image_.partitions.Set(id_, partition);
    SetMinimum("2");
    partition.eligible_leaders = {kEligible};
    image_.partitions.Set(id_, partition);
  }
  void SetMinimum(const std::string& value) {
    EXPECT_TRUE(Submit(decide::UpdateConfigs{.scope = metadata::ConfigScope::kTopic,
                                             .resource = "t",
                                             .set = {{"min.insync.replicas", value}}}));
  }
  bool Confirms(const metadata::LogReport& report, NodeEpoch node_epoch = NodeEpoch(1)) {
    const auto outcome = Submit(decide::LogReports{kElected, node_epoch, {{id_, report}}});
    return outcome && std::get<decide::LogsCompared>(*outcome).is_confirmed.at(0);
  }
  void StoreLoss(Offset from) { EXPECT_TRUE(Submit(decide::StoreSuspectedLosses{{{id_, from}}})); }
  const metadata::Partition& partition() const { return *image_.partitions.Find(id_); }
  int entries() const { return entries_; }

 private:
  Answer<decide::Outcome> Submit(const auto& command) {
    const decide::Decision decision = decide::Decide(image_, command, {});
    if (!decision.entry) return decision.answer;
    ++entries_;
    for (const auto& record : decision.entry->records()) image_ = metadata::Apply(image_, record);
    return decision.answer;
  }

  PartitionId id_{TopicId(Uuid::FromRandom(1, 1)), PartitionIndex(0)};
  metadata::Image image_;
  int entries_ = 0;
};

// Node 2 is sure, and has what node 1 has.
metadata::LogReport SameLogs() {
  return {
      .leader_epoch = LeaderEpoch(5),
      .leader = {.node = kElected, .end = kEnd, .last_epoch = LeaderEpoch(3), .is_unsure = true},
      .followers = {{kEligible, NodeEpoch(2), kStart, kEnd, LeaderEpoch(3)}},
      .awaits_confirmation = true};
}

TEST(LogReports, AConfirmationWritesNothingAndStaleReportsConfirmNobody) {
  Controller controller;
  const int entries = controller.entries();
  EXPECT_TRUE(controller.Confirms(SameLogs()));
  EXPECT_FALSE(controller.Confirms(SameLogs(), NodeEpoch(0)));
  std::vector<metadata::LogReport> stale(3, SameLogs());
  stale[0].leader_epoch = LeaderEpoch(4);
  stale[1].partition_epoch = PartitionEpoch(1);
  stale[2].followers[0].node_epoch = NodeEpoch(1);
  for (const metadata::LogReport& report : stale) EXPECT_FALSE(controller.Confirms(report));
  EXPECT_EQ(controller.entries(), entries);
}

TEST(LogReports, ARepeatedReportRecordsItsLossOnce) {
  Controller controller;
  metadata::LogReport report = SameLogs();
  report.saved_high_watermark = kEnd + 2;
  report.waited = std::chrono::seconds(10);
  for (int i = 0; i < 2; ++i) EXPECT_TRUE(controller.Confirms(report));
  EXPECT_EQ(controller.partition().suspected_losses,
            (std::vector<metadata::SuspectedLoss>{{kEnd, kEnd + 2}}));
}

TEST(LogReports, ALossFromBeforeTheUpgradeIsStoredOnce) {
  Controller controller;
  for (int i = 0; i < 2; ++i) controller.StoreLoss(kEnd);
  EXPECT_EQ(controller.partition().suspected_losses,
            (std::vector<metadata::SuspectedLoss>{{kEnd}}));
}

TEST(LogReports, ReplicasStayEligibleUntilTheIsrMeetsTheMinimum) {
  RunAndFind({"unsure: any new minimum ends the wait"}, [] {
    Controller controller;
    for (const char* minimum : {"3", "2"}) controller.SetMinimum(minimum);
    EXPECT_TRUE(controller.partition().IsEligible(kEligible));
    controller.SetMinimum("1");
    EXPECT_FALSE(controller.partition().IsEligible(kEligible));
  });
}

}  // namespace
}  // namespace weir::replica
