// SPDX-License-Identifier: Apache-2.0
// Those who wait at a partition: until what they appended is safe, what they deleted is gone, or
// there is something to read.
#include <gtest/gtest.h>

#include "storage/partition/appends.h"
#include "storage/partition/deletions.h"
#include "storage/partition/fetches.h"
#include "storage/partition/lone_replica_fixture.h"
#include "storage/partition/offset_waits.h"
#include "storage/partition/watches.h"

namespace weir::partition {
namespace {

using std::chrono::seconds;

TEST(OffsetWaits, AreTakenInTheOrderOfTheirOffsets) {
  OffsetWaits<char> waits;
  const Instant soon{}, late = soon + seconds(1);
  waits.Add(Offset(7), late, 'b');
  waits.Add(Offset(5), soon, 'a');
  waits.Add(Offset(9), late, 'c');
  EXPECT_EQ(waits.TakeFirst(Offset(4)), std::nullopt);
  EXPECT_EQ(waits.TakeFirst(Offset(8)), 'a');
  EXPECT_EQ(waits.TakeFirst(Offset(8)), 'b');
  EXPECT_EQ(waits.TakeFirst(Offset(8)), std::nullopt);
}

TEST(OffsetWaits, AreDueByTheirDeadlineWhereverTheyWait) {
  OffsetWaits<char> waits;
  const Instant soon{}, late = soon + seconds(1);
  waits.Add(Offset(9), soon, 'a');
  waits.Add(Offset(5), late, 'b');
  Instant next = Instant::Never();
  EXPECT_EQ(waits.TakeDue(soon, &next), std::vector<char>{'a'});
  EXPECT_EQ(next, late);
  EXPECT_EQ(waits.TakeAll(), std::vector<char>{'b'});
  EXPECT_TRUE(waits.empty());
}

class AppendsTest : public LoneReplica {
 protected:
  void Append(int acks) {
    appends.Append(
        BatchOf("a"), acks, seconds(5), [&](AppendAnswer told) { answer = told; },
        log::Origin::kClient, nullptr);
  }

  Feeds feeds{replica};
  Appends appends{replica, feeds};
  std::optional<AppendAnswer> answer;
};

TEST_F(AppendsTest, AreAnsweredWhenAllInSyncHaveThem) {
  Lead({kSelf, NodeId(2)}, 1);
  Append(-1);
  Rest();
  appends.AnswerSafe();
  EXPECT_FALSE(answer) << "the other has nothing yet";
  Lead({kSelf}, 1);
  appends.AnswerSafe();
  ASSERT_TRUE(answer && *answer);
  EXPECT_EQ((*answer)->first, Offset(0));
}

TEST_F(AppendsTest, AreAnsweredByTheLeaderAloneWhereThatIsAsked) {
  Lead({kSelf, NodeId(2)}, 1);
  Append(1);
  EXPECT_FALSE(answer);
  Rest();
  appends.AnswerSafe();
  EXPECT_TRUE(answer && *answer);
}

TEST_F(AppendsTest, AreRefusedWhenTheirTimeIsOver) {
  Lead({kSelf, NodeId(2)}, 1);
  Append(-1);
  const Instant deadline = replica.Now() + seconds(5);
  EXPECT_EQ(looks_at, deadline);
  EXPECT_EQ(appends.Expire(deadline - seconds(1)), deadline);
  EXPECT_FALSE(answer);
  EXPECT_EQ(appends.Expire(deadline), Instant::Never());
  ASSERT_TRUE(answer && !*answer);
  EXPECT_EQ(answer->error().code, ErrorCode::kRequestTimedOut);
}

TEST_F(AppendsTest, LeaveNothingInTheLogWithTooFewInSync) {
  Lead({kSelf, NodeId(2)}, 1);
  Lead({kSelf}, 2);
  replica.wanted.assignment.replicas[NodeId(2)] = {NodeEpoch(1), true};
  replica.rules->Apply(replica.wanted.assignment, replica.Now());
  Append(-1);
  Rest();
  ASSERT_TRUE(answer && !*answer);
  EXPECT_EQ(answer->error().code, ErrorCode::kNotEnoughReplicas);
  EXPECT_EQ(replica.log->end(), Offset(0));
}

class DeletionsTest : public LoneReplica {
 protected:
  Deletions deletions{replica};
  std::optional<Answer<Offset>> answer;
};

TEST_F(DeletionsTest, AreRefusedAboveWhatIsCommitted) {
  Write("a");
  deletions.Delete(Offset(2), seconds(5), [&](Answer<Offset> told) { answer = told; });
  Rest();
  ASSERT_TRUE(answer && !*answer);
  EXPECT_EQ(answer->error().code, ErrorCode::kOffsetOutOfRange);
}

TEST_F(DeletionsTest, MoveTheStartOfTheLog) {
  Write("a");
  Write("b");
  deletions.Delete(Offset(1), seconds(5), [&](Answer<Offset> told) { answer = told; });
  Rest();
  replica.LocalMoved();
  deletions.AnswerDone();
  Rest();
  EXPECT_EQ(replica.log->start(), Offset(1));
  ASSERT_TRUE(answer && *answer);
  EXPECT_EQ(**answer, Offset(1));
}

class WatchesTest : public LoneReplica {
 protected:
  Watches watches{replica};
  int told = 0;
};

TEST_F(WatchesTest, AreToldOnceWhenThereIsSomethingToRead) {
  watches.Watch(Offset(0), [&] { ++told; });
  watches.Watch(Offset(1), [&] { told += 10; });
  watches.Review();
  EXPECT_EQ(told, 0);
  Write("a");
  watches.Review();
  watches.Review();
  EXPECT_EQ(told, 1);
  Write("b");
  watches.Review();
  EXPECT_EQ(told, 11);
}

TEST_F(WatchesTest, AreToldOfWhatIsThereAlreadyAndNeverWithinTheCall) {
  Write("a");
  watches.Watch(Offset(0), [&] { ++told; });
  const Watches::Id id = watches.Watch(Offset(0), [&] { told += 10; });
  EXPECT_EQ(told, 0);
  watches.Unwatch(id);
  Rest();
  EXPECT_EQ(told, 1);
}

TEST_F(WatchesTest, MayBeEndedByOneThatIsToldWithThem) {
  Watches::Id other = 0;
  watches.Watch(Offset(0), [&] { watches.Unwatch(other); });
  other = watches.Watch(Offset(0), [&] { ++told; });
  watches.WakeAll();
  EXPECT_EQ(told, 0);
}

TEST_F(WatchesTest, AreToldWhenNothingIsShownAnyMore) {
  watches.Watch(Offset(0), [&] { ++told; });
  Resign();
  watches.Review();
  EXPECT_EQ(told, 1);
}

TEST_F(WatchesTest, TellASetWhichOfItsEntriesIsDue) {
  std::vector<size_t> due;
  WatchSet set(3, Isolation::kUncommitted, [&](size_t place) { due.push_back(place); });
  ASSERT_TRUE(watches.Watch(Offset(1), set, 0));
  ASSERT_TRUE(watches.Watch(Offset(0), set, 2));
  Write("a");
  watches.Review();
  EXPECT_EQ(due, std::vector<size_t>{2});
  EXPECT_EQ(watches.count(), 1u);
  EXPECT_FALSE(watches.Watch(Offset(0), set, 1)) << "there is something to read already";
  watches.WakeAll();
  EXPECT_EQ(due, (std::vector<size_t>{2, 0}));
}

TEST_F(WatchesTest, ForgetASetThatIsClearedWhileOthersAreTold) {
  WatchSet second(1, Isolation::kUncommitted, [&](size_t) { ++told; });
  WatchSet first(1, Isolation::kUncommitted, [&](size_t) { second.Clear(); });
  ASSERT_TRUE(watches.Watch(Offset(0), first, 0));
  ASSERT_TRUE(watches.Watch(Offset(0), second, 0));
  watches.WakeAll();
  EXPECT_EQ(told, 0);
  EXPECT_EQ(watches.count(), 0u);
}

TEST_F(WatchesTest, MayGoBeforeOrAfterASet) {
  std::optional<WatchSet> set(std::in_place, 2, Isolation::kUncommitted, [&](size_t) { ++told; });
  std::optional<Watches> gone(std::in_place, replica);
  ASSERT_TRUE(gone->Watch(Offset(0), *set, 0));
  ASSERT_TRUE(watches.Watch(Offset(0), *set, 1));
  gone.reset();
  set.reset();
  EXPECT_EQ(watches.count(), 0u);
  EXPECT_EQ(told, 0);
}

class FetchesTest : public LoneReplica {
 protected:
  void Fetch(int64_t offset, Duration max_wait) {
    answer.reset();
    fetches.Fetch(
        Offset(offset), 1 << 20, max_wait, [&](auto told) { answer = std::move(told); }, nullptr,
        ReadFrom::kLeader);
  }
  void Review() {
    fetches.Review();
    watches.Review();
  }

  Watches watches{replica};
  Fetches fetches{replica, watches};
  std::optional<Answer<FetchOutcome>> answer;
};

TEST_F(FetchesTest, ReadWhatWasJustWrittenWithoutTheDisk) {
  Write("a");
  process.disk().faults().read_failures = 1;
  Fetch(0, {});
  EXPECT_FALSE(answer) << "never within the call";
  Rest();
  ASSERT_TRUE(answer && *answer);
  EXPECT_EQ((*answer)->next, Offset(1));
  EXPECT_EQ(SizeOf((*answer)->records), BatchOf("a").size());
}

TEST_F(FetchesTest, ReadFromTheDiskWhatIsNoLongerInMemory) {
  Write("a");
  Write(std::string(300'000, 'b'));
  Fetch(0, {});
  world.RunUntil([&] { return answer.has_value(); });
  ASSERT_TRUE(*answer);
  EXPECT_EQ((*answer)->next, Offset(2));
  process.disk().faults().read_failures = 1;
  Fetch(0, {});
  world.RunUntil([&] { return answer.has_value(); });
  ASSERT_FALSE(*answer);
  EXPECT_EQ(answer->error().code, ErrorCode::kKafkaStorageError);
}

// Grants little at first, and then as much as is asked for.
class LittleRoom : public FetchRoom {
 public:
  std::optional<size_t> Ask(size_t least, Callback<void(size_t)>) override {
    asked.push_back(least);
    return std::max<size_t>(least, 10);
  }
  std::vector<size_t> asked;
};

TEST_F(FetchesTest, AskForTheRoomThatTheFirstBatchNeeds) {
  Write("a");
  auto room = std::make_shared<LittleRoom>();
  fetches.Fetch(
      Offset(0), 1 << 20, {}, [&](auto told) { answer = std::move(told); }, room,
      ReadFrom::kLeader);
  Rest();
  ASSERT_TRUE(answer && *answer);
  EXPECT_EQ(SizeOf((*answer)->records), BatchOf("a").size());
  EXPECT_EQ(room->asked, (std::vector<size_t>{0, BatchOf("a").size()}));
}

TEST_F(FetchesTest, WaitForTheFirstRecordOrTheirTime) {
  Fetch(0, seconds(5));
  EXPECT_EQ(looks_at, replica.Now() + seconds(5));
  Write("a");
  Review();
  Rest();
  ASSERT_TRUE(answer && *answer);
  EXPECT_EQ((*answer)->next, Offset(1));

  Fetch(1, seconds(5));
  EXPECT_EQ(fetches.Expire(replica.Now() + seconds(5)), Instant::Never());
  ASSERT_TRUE(answer && *answer);
  EXPECT_TRUE((*answer)->records.empty());
  EXPECT_EQ((*answer)->next, Offset(1));
}

TEST_F(FetchesTest, AreRefusedWhenNothingIsShownAnyMore) {
  Fetch(0, seconds(5));
  Resign();
  Review();
  ASSERT_TRUE(answer && !*answer);
  EXPECT_EQ(answer->error().code, ErrorCode::kOffsetNotAvailable);
}

}  // namespace
}  // namespace weir::partition
