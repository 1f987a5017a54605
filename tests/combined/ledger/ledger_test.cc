// SPDX-License-Identifier: Apache-2.0
#include "tests/combined/ledger/ledger.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

namespace weir::combined {
namespace {

using Kinds = std::vector<std::string>;
using Verdict = Delivery::Verdict;

class LedgerTest : public testing::Test {
 protected:
  static constexpr int64_t kTombstoneMs = 1000;

  static PartitionId PartitionOf(uint64_t topic) {
    return {TopicId(Uuid::FromRandom(topic, 1)), PartitionIndex(0)};
  }

  WallTime Tick(int64_t ms = 10) { return now_ = {now_.ms + ms}; }

  RecordId Write(Record record) {
    record.sent_at = Tick();
    record.offset = ends_[record.partition];
    ++ends_[record.partition];
    record.acknowledged_at = Tick();
    history_.records.push_back(std::move(record));
    return history_.records.size() - 1;
  }
  RecordId Put(const std::string& key = "k") { return Write({events_, key, "v"}); }
  RecordId Delete() { return Write({events_, "k"}); }

  // One record in each of two topics.
  std::pair<RecordId, RecordId> Transact(bool requests_commit, bool is_told) {
    const TransactionId id = history_.transactions.size();
    const std::pair written(Write({events_, "t", "v", id}), Write({orders_, "t", "v", id}));
    history_.transactions.push_back({requests_commit, is_told ? Tick() : kNever, Tick()});
    return written;
  }

  Sighting Seen(RecordId id) { return {id, history_.records[id].key, history_.records[id].value}; }
  Read& Finds(const PartitionId& partition, const std::vector<RecordId>& ids,
              int64_t took_ms = 10) {
    Read read{partition, Tick(), Tick(took_ms), ends_[partition], true};
    for (const RecordId id : ids) read.records[history_.records[id].offset.value()] = Seen(id);
    return history_.reads.emplace_back(std::move(read));
  }
  Read CopiesOf(const std::vector<RecordId>& ids) {
    Read read{target_, Tick(), Tick(), Offset(0), true};
    for (const RecordId id : ids) read.records[std::exchange(read.end, read.end + 1)] = Seen(id);
    return read;
  }
  void Deliver(RecordId id, Verdict verdict) {
    history_.deliveries.push_back({Seen(id), Tick(), Tick(), verdict, Tick()});
  }
  void Compact() { history_.compactions.push_back({events_.topic, kTombstoneMs, {Tick()}}); }
  void RestoreUpTo(int64_t end, WallTime complete_until = {}) {
    const Restore::Partition partition{Offset(end), complete_until};
    history_.restores.push_back(
        {Tick(), {{events_, partition}, {orders_, partition}, {target_, partition}}});
  }

  Cutover::Partition& CutOverAt(int64_t end, WallTime complete_until) {
    history_.cutover.switched_at = Tick();
    ends_[events_] = Offset(end);
    return history_.cutover.partitions[events_] = {Offset(end), complete_until};
  }

  Kinds Judge() const {
    Kinds kinds;
    for (const std::string& line : Violations(history_)) {
      kinds.push_back(line.substr(0, line.find(':')));
    }
    return kinds;
  }

  const PartitionId events_ = PartitionOf(1);
  const PartitionId orders_ = PartitionOf(2);
  const PartitionId target_ = PartitionOf(3);
  History history_;
  std::map<PartitionId, Offset> ends_;
  WallTime now_;
};

TEST_F(LedgerTest, RejectsAMissingRecordOnlyIfItWasAcknowledged) {
  const RecordId lost = Put();
  Finds(events_, {Put()});
  EXPECT_EQ(Judge(), Kinds{"lost"});
  history_.records[lost].offset.reset();
  EXPECT_EQ(Judge(), Kinds{});
}

TEST_F(LedgerTest, RejectsAFinalReadThatEndsEarly) {
  Put();
  Read& read = Finds(events_, {});
  read.end = Offset(0);
  EXPECT_EQ(Judge(), Kinds{"lost"});
  read.is_final = false;
  EXPECT_EQ(Judge(), Kinds{});
}

TEST_F(LedgerTest, RejectsChangedMovedAndDuplicatedRecords) {
  const RecordId id = Put();
  Read& read = Finds(events_, {id});
  read.records[Offset(1)] = Seen(id);
  EXPECT_EQ(Judge(), (Kinds{"duplicated", "moved"}));
  read.records[Offset(1)].value = "other";
  EXPECT_EQ(Judge(), Kinds{"changed"});
}

TEST_F(LedgerTest, ATrimCoversOnlyTheOffsetsThatItNamed) {
  Put();
  Put();
  history_.trims.push_back({events_, Offset(1), {Tick(), Tick()}});
  Finds(events_, {});
  EXPECT_EQ(Judge(), Kinds{"lost"});
  history_.trims[0].end = Offset(2);
  EXPECT_EQ(Judge(), Kinds{});
}

TEST_F(LedgerTest, RetentionCoversOnlyWhatGrewOldWhileItWasSet) {
  Put();
  history_.retentions.push_back({events_.topic, 500, {Tick(), Tick(400)}});
  Tick(1000);
  Finds(events_, {});
  EXPECT_EQ(Judge(), Kinds{"lost"});
  history_.retentions[0].period.until = kNever;
  EXPECT_EQ(Judge(), Kinds{});
}

TEST_F(LedgerTest, AnUncleanElectionCoversNeitherEarlierNorLaterRecords) {
  const RecordId before = Put();
  const WallTime replica_died_at = Tick();
  Put();
  history_.elections.push_back({events_, Offset(0), {replica_died_at, Tick()}});
  const RecordId after = Put();
  Finds(events_, {before, after});
  EXPECT_EQ(Judge(), Kinds{});
  Finds(events_, {});
  EXPECT_EQ(Judge(), (Kinds{"lost", "lost"}));
}

TEST_F(LedgerTest, AnUncleanElectionDoesNotCoverTheBucket) {
  const WallTime replica_died_at = Tick();
  Put();
  history_.elections.push_back({events_, Offset(1), {replica_died_at, Tick()}});
  Finds(events_, {});
  EXPECT_EQ(Judge(), Kinds{"lost"});
}

TEST_F(LedgerTest, CompactionNeedsALaterRecordOfTheKey) {
  Compact();
  Put();
  const RecordId last = Put();
  const RecordId other = Put("other");
  Finds(events_, {last, other});
  EXPECT_EQ(Judge(), Kinds{});
  Finds(events_, {last});
  EXPECT_EQ(Judge(), Kinds{"lost"});
}

TEST_F(LedgerTest, ATombstoneStaysForItsRetention) {
  Compact();
  Put();
  Delete();
  Finds(events_, {});
  EXPECT_EQ(Judge(), (Kinds{"lost", "lost"}));
  history_.reads.clear();
  Tick(kTombstoneMs);
  Finds(events_, {});
  EXPECT_EQ(Judge(), Kinds{});
}

TEST_F(LedgerTest, RejectsAReplayThatMissesATombstoneInTime) {
  Compact();
  const RecordId old = Put();
  Delete();
  Tick(10 * kTombstoneMs);
  Finds(events_, {old}, kTombstoneMs + 1);
  EXPECT_EQ(Judge(), Kinds{});
  Finds(events_, {old}, kTombstoneMs);
  EXPECT_EQ(Judge(), Kinds{"stale"});
}

TEST_F(LedgerTest, RejectsAnAbortedRecord) {
  Finds(events_, {Transact(false, false).first});
  EXPECT_EQ(Judge(), Kinds{"uncommitted"});
}

TEST_F(LedgerTest, ACommitWithoutAResponseIsWholeOrAbsent) {
  const auto [event, order] = Transact(true, false);
  Finds(events_, {});
  EXPECT_EQ(Judge(), Kinds{});
  Finds(orders_, {order});
  EXPECT_EQ(Judge(), Kinds{"lost"});
}

TEST_F(LedgerTest, ALostMarkerLeavesOnlyItsPartitionUndecided) {
  Transact(true, true);
  history_.transactions[0].settled_at = kNever;
  history_.elections.push_back({events_, Offset(0), {Tick(), Tick()}});
  Finds(events_, {});
  EXPECT_EQ(Judge(), Kinds{});
  Finds(orders_, {});
  EXPECT_EQ(Judge(), Kinds{"lost"});
}

TEST_F(LedgerTest, ARestoreKeepsWhatItsPreviewPromised) {
  const RecordId first = Put();
  Put();
  const WallTime written_at = Tick();
  RestoreUpTo(1);
  Finds(events_, {first});
  EXPECT_EQ(Judge(), Kinds{});
  history_.restores[0].tiered[events_] = {Offset(2)};
  EXPECT_EQ(Judge(), Kinds{"lost"});
  history_.restores[0].tiered[events_] = {Offset(1), written_at};
  EXPECT_EQ(Judge(), Kinds{"lost"});
}

TEST_F(LedgerTest, ARestoreUndoesOnlyAnElectionAfterItsBackup) {
  const WallTime before = Tick();
  history_.elections.push_back({events_, Offset(0), {Tick(), Tick()}});
  Put();
  RestoreUpTo(1);
  Finds(events_, {});
  history_.restores[0].backed_up_at = history_.restores[0].at;
  EXPECT_EQ(Judge(), Kinds{"lost"});
  history_.restores[0].backed_up_at = before;
  EXPECT_EQ(Judge(), Kinds{});
}

TEST_F(LedgerTest, ARestoredTransactionIsWholeOrAbsent) {
  const auto [event, order] = Transact(true, true);
  Finds(orders_, {order}).is_final = false;
  RestoreUpTo(1);
  Finds(events_, {});
  EXPECT_EQ(Judge(), Kinds{});
  Finds(orders_, {order});
  EXPECT_EQ(Judge(), Kinds{"half restored"});
  history_.restores[0].tiered[events_] = {.end = Offset(0)};
  EXPECT_EQ(Judge(), Kinds{"half restored"});
  history_.restores[0].tiered[events_].splits_transactions = true;
  EXPECT_EQ(Judge(), Kinds{});
}

TEST_F(LedgerTest, ARestoreKeepsATransactionThatCommittedInTime) {
  Transact(true, true);
  RestoreUpTo(1, Tick());
  Finds(events_, {});
  EXPECT_EQ(Judge(), Kinds{"half restored"});
}

TEST_F(LedgerTest, AQueuedRecordIsAcceptedOrADeadLetter) {
  const RecordId id = Write({.partition = events_, .key = "k", .value = "v", .is_queued = true});
  Finds(events_, {id});
  Deliver(id, Verdict::kReleased);
  Deliver(id, Verdict::kRejected);
  EXPECT_EQ(Judge(), Kinds{"undelivered"});
  history_.dead_letter_reads.push_back(CopiesOf({id}));
  EXPECT_EQ(Judge(), Kinds{});
}

TEST_F(LedgerTest, APurgeCoversOnlyEarlierRecords) {
  const Record job{.partition = events_, .key = "k", .value = "v", .is_queued = true};
  const RecordId purged = Write(job);
  history_.purges.push_back({Tick(), Tick()});
  Finds(events_, {purged, Write(job)});
  EXPECT_EQ(Judge(), Kinds{"undelivered"});
}

TEST_F(LedgerTest, CompactionSparesAQueueOnlyTheSupersededRecords) {
  const Record job{.partition = events_, .key = "k", .value = "v", .is_queued = true};
  const RecordId superseded = Write(job);
  Finds(events_, {superseded, Write(job)});
  EXPECT_EQ(Judge(), (Kinds{"undelivered", "undelivered"}));
  Compact();
  history_.superseded.emplace();
  EXPECT_EQ(Judge(), (Kinds{"undelivered", "undelivered"}));
  history_.superseded->emplace(Offset(0), history_.records[superseded].sent_at);
  EXPECT_EQ(Judge(), Kinds{"undelivered"});
}

TEST_F(LedgerTest, OnlyARewindDeliversAnAcceptedRecordAgain) {
  const RecordId id = Put();
  Deliver(id, Verdict::kAccepted);
  RestoreUpTo(1);
  Deliver(id, Verdict::kAccepted);
  EXPECT_EQ(Judge(), Kinds{});
  Deliver(id, Verdict::kAccepted);
  EXPECT_EQ(Judge(), Kinds{"redelivered"});
}

TEST_F(LedgerTest, AMatchingRecordIsRoutedOnce) {
  const RecordId id = Write({.partition = events_, .key = "k", .value = "v", .is_routed = true});
  const RecordId unmatched = Put();
  Finds(events_, {id, unmatched});
  history_.route_target_reads = {CopiesOf({id})};
  EXPECT_EQ(Judge(), Kinds{});
  history_.route_target_reads = {CopiesOf({id, id})};
  EXPECT_EQ(Judge(), Kinds{"duplicated"});
  history_.route_target_reads = {CopiesOf({unmatched})};
  EXPECT_EQ(Judge(), (Kinds{"misrouted", "unrouted"}));
}

TEST_F(LedgerTest, ARestoreLosesOnlyTheCopiesOfATargetThatIsNotTiered) {
  const RecordId id = Write({.partition = events_, .key = "k", .value = "v", .is_routed = true});
  RestoreUpTo(1);
  Finds(events_, {id});
  history_.route_target_reads = {CopiesOf({})};
  EXPECT_EQ(Judge(), Kinds{"unrouted"});
  history_.restores[0].tiered.erase(target_);
  EXPECT_EQ(Judge(), Kinds{});
}

TEST_F(LedgerTest, ARestoreRepeatsACopyOnce) {
  const RecordId id = Write({.partition = events_, .key = "k", .value = "v", .is_routed = true});
  RestoreUpTo(1);
  Finds(events_, {id});
  history_.route_target_reads = {CopiesOf({id, id})};
  EXPECT_EQ(Judge(), Kinds{});
  history_.route_target_reads = {CopiesOf({id, id, id})};
  EXPECT_EQ(Judge(), Kinds{"duplicated"});
}

TEST_F(LedgerTest, ARestoreLosesADeadLetterOnlyIfItsTopicIsShortAndTheQueueStays) {
  const RecordId id = Write({.partition = events_, .key = "k", .value = "v", .is_queued = true});
  Deliver(id, Verdict::kRejected);
  RestoreUpTo(1);
  Finds(events_, {id});
  history_.dead_letter_reads = {CopiesOf({})};
  EXPECT_EQ(Judge(), Kinds{});
  history_.restores[0].rewinds_queue = true;
  EXPECT_EQ(Judge(), Kinds{"undelivered"});
  history_.restores[0].rewinds_queue = false;
  history_.restores[0].tiered[target_].reaches_restore_point = true;
  EXPECT_EQ(Judge(), Kinds{"undelivered"});
}

TEST_F(LedgerTest, ARestoreOfACalmClusterKeepsTheLossWindow) {
  Put();
  RestoreUpTo(0);
  Finds(events_, {});
  Restore& restore = history_.restores[0];
  restore.backed_up_at = {1};
  EXPECT_EQ(Judge(), Kinds{});
  restore.due_until = restore.tiered[events_].due_until = restore.at;
  EXPECT_EQ(Judge(), (Kinds{"lost", "loss window"}));
}

TEST_F(LedgerTest, AShortPartitionLacksAReplacedRecordOnlyIfACleanerHadRemovedIt) {
  Compact();
  const RecordId replaced = Put();
  Put();
  RestoreUpTo(1);
  Finds(events_, {});
  history_.superseded.emplace();
  EXPECT_EQ(Judge(), Kinds{"lost"});
  history_.superseded->emplace(Offset(0), history_.records[replaced].sent_at);
  EXPECT_EQ(Judge(), Kinds{});
  history_.restores[0].tiered[events_].complete_until = history_.records[replaced].acknowledged_at;
  EXPECT_EQ(Judge(), Kinds{"lost"});
}

TEST_F(LedgerTest, ATrimmedRecordComesBackOnlyFromAnEarlierBackup) {
  const RecordId id = Put();
  const WallTime before = Tick();
  history_.trims.push_back({events_, Offset(1), {Tick(), Tick()}, true});
  RestoreUpTo(1);
  Finds(events_, {id});
  history_.restores[0].backed_up_at = history_.restores[0].at;
  EXPECT_EQ(Judge(), Kinds{"resurrected"});
  history_.restores[0].backed_up_at = before;
  EXPECT_EQ(Judge(), Kinds{});
}

TEST_F(LedgerTest, AQueueKeepsDelaysAndTheOrderOfAKey) {
  history_.key_orders.push_back({Tick()});
  const RecordId first = Put();
  const RecordId second = Put();
  Deliver(first, Verdict::kReleased);
  Deliver(second, Verdict::kAccepted);
  EXPECT_EQ(Judge(), Kinds{});
  Deliver(first, Verdict::kAccepted);
  EXPECT_EQ(Judge(), Kinds{"out of order"});
  history_.key_orders.clear();
  history_.records[second].delay_ms = 1000;
  EXPECT_EQ(Judge(), Kinds{"early"});
}

TEST_F(LedgerTest, ARecordHasOneDeadLetterAndOneMoreForEachRedrive) {
  const RecordId id = Put();
  Deliver(id, Verdict::kRejected);
  history_.dead_letter_reads = {CopiesOf({id, id})};
  EXPECT_EQ(Judge(), Kinds{"duplicated"});
  history_.redrives.push_back(Tick());
  EXPECT_EQ(Judge(), Kinds{});
}

TEST_F(LedgerTest, ARedriveSendsEachDeadLetterBackOnce) {
  const RecordId id = Put();
  history_.dead_letter_reads = {CopiesOf({id})};
  history_.is_redriven_completely = true;
  Read& read = Finds(events_, {id});
  EXPECT_EQ(Judge(), Kinds{"not redriven"});
  read.redriven[Offset(1)] = id;
  EXPECT_EQ(Judge(), Kinds{});
  read.redriven[Offset(2)] = id;
  EXPECT_EQ(Judge(), Kinds{"duplicated"});
}

TEST_F(LedgerTest, AForwarderSkipsNothingThatARestoreKeeps) {
  const Record click{.partition = events_, .key = "k", .value = "v", .is_forwarded = true};
  const RecordId id = Write(click);
  Write({.partition = orders_, .key = "k", .value = "v", .copy_of = id});
  RestoreUpTo(0);
  history_.restores[0].tiered[orders_].reaches_restore_point = true;
  Finds(orders_, {});
  EXPECT_EQ(Judge(), Kinds{});
  history_.restores[0].tiered[events_].end = Offset(1);
  EXPECT_EQ(Judge(), Kinds{"skipped"});
}

TEST_F(LedgerTest, TheCopierCopiesEachRecordOnce) {
  const RecordId id = Write({.partition = orders_, .key = "k", .value = "v", .is_copied = true});
  const Record copy{.partition = events_, .key = "k", .value = "v", .copy_of = id};
  Finds(orders_, {id});
  EXPECT_EQ(Judge(), Kinds{"inexact"});
  const RecordId first = Write(copy);
  Finds(events_, {first});
  EXPECT_EQ(Judge(), Kinds{});
  history_.reads.pop_back();
  Finds(events_, {first, Write(copy)});
  EXPECT_EQ(Judge(), Kinds{"inexact"});
}

TEST_F(LedgerTest, ACutoverLosesOnlyWhatIsBeyondTheCopyAndAfterItsRecoveryPoint) {
  const RecordId copied = Put("a");
  const WallTime recovery_point = Tick();
  Put("b");
  Cutover::Partition& copy = CutOverAt(1, recovery_point);
  Finds(events_, {copied});
  EXPECT_EQ(Judge(), Kinds{});
  copy.complete_until = now_;
  EXPECT_EQ(Judge(), Kinds{"lost"});
  copy = {Offset(2), recovery_point};
  EXPECT_EQ(Judge(), Kinds{"lost"});
}

TEST_F(LedgerTest, ACutoverCoversNeitherTheSourceNorLaterRecords) {
  Put("left behind");
  Finds(events_, {});
  CutOverAt(0, {});
  EXPECT_EQ(Judge(), Kinds{"lost"});
  history_.reads.clear();
  Put("new");
  Finds(events_, {});
  EXPECT_EQ(Judge(), Kinds{"lost"});
}

TEST_F(LedgerTest, AFailoverLosesACommittedTransactionOnlyIfItReportsAnAbort) {
  const WallTime before = Tick();
  Transact(true, true);
  Cutover::Partition& copy = CutOverAt(1, before);
  Finds(events_, {});
  EXPECT_EQ(Judge(), Kinds{"lost"});
  copy.has_aborted_transactions = true;
  EXPECT_EQ(Judge(), Kinds{});
  copy.complete_until = now_;
  EXPECT_EQ(Judge(), Kinds{"lost"});
}

TEST_F(LedgerTest, ACutoverIsHeldToItsReport) {
  Cutover::FailedBack& log = history_.cutover.failed_back["orders"];
  log.before = {{Offset(3), "paid"}};
  log.after.emplace();
  log.listed_from = Offset(4);
  EXPECT_EQ(Judge(), Kinds{"lost"});
  log.listed_from = Offset(3);
  EXPECT_EQ(Judge(), Kinds{});
  history_.cutover.partition_counts["late"] = {1, 0};
  EXPECT_EQ(Judge(), Kinds{"left behind"});
}

TEST_F(LedgerTest, AFailbackRemovesWhatWasLeftBehind) {
  const RecordId left_behind = Put();
  CutOverAt(0, {});
  Finds(events_, {left_behind});
  EXPECT_EQ(Judge(), Kinds{"not removed"});
}

TEST_F(LedgerTest, TheCopierStaysExactAfterAPromotion) {
  const RecordId id = Write({.partition = orders_, .key = "k", .value = "v", .is_copied = true});
  const Record copy{.partition = events_, .key = "k", .value = "v", .copy_of = id};
  const RecordId first = Write(copy);
  CutOverAt(1, {});
  Finds(orders_, {id});
  Finds(events_, {first});
  for (Read& read : history_.reads) read.began_at = history_.records[first].acknowledged_at;
  const RecordId second = Write(copy);
  Finds(orders_, {id});
  Finds(events_, {first, second});
  EXPECT_EQ(Judge(), Kinds{"inexact"});
  history_.cutover.is_failover = true;
  EXPECT_EQ(Judge(), Kinds{});
}

TEST_F(LedgerTest, AMirrorNeitherPlacesAGroupBeyondTheEndNorRewindsAnActiveOne) {
  history_.group_positions = {{"g", Offset(5), Offset(5), Offset(5)}};
  EXPECT_EQ(Judge(), Kinds{});
  history_.group_positions = {{"g", Offset(6), Offset(5)}, {"g", Offset(4), Offset(5), Offset(5)}};
  EXPECT_EQ(Judge(), (Kinds{"beyond the end", "rewound"}));
}

}  // namespace
}  // namespace weir::combined
