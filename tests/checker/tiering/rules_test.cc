// SPDX-License-Identifier: Apache-2.0
// Each checker of tiered storage accepts a correct history and rejects a constructed wrong one.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <initializer_list>
#include <optional>
#include <string>
#include <vector>

#include "storage/features/tiering/core/root.h"
#include "tests/checker/tiering/bucket_objects.h"
#include "tests/checker/tiering/committed_log.h"
#include "tests/checker/tiering/log_start.h"
#include "tests/checker/tiering/pending_work.h"

namespace weir::checker {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

constexpr int64_t kBatchBytes = 1000;

auto Reports(Checker by, const std::string& words) {
  return ElementsAre(testing::FieldsAre(by, HasSubstr(words)));
}

class TieringRules : public testing::Test {
 protected:
  // Commits one batch for each record, a second apart.
  void Commit(CommittedLog& log, const std::vector<LoggedRecord>& records) {
    for (LoggedRecord record : records) {
      record.timestamp = {all_.to.value() * 1000};
      all_.records[all_.to] = record;
      all_.batch_bytes[all_.to] = kBatchBytes;
      ++all_.to;
    }
    log.SawHighWatermark(all_.to);
    log.Extend(all_);
  }

  LogCopy Without(std::initializer_list<int> offsets, int64_t read_at = 0) const {
    LogCopy copy = all_;
    copy.read_from = copy.read_until = {read_at};
    for (int offset : offsets) copy.records.erase(Offset(offset));
    return copy;
  }

  static LoggedRecord Value(const std::string& key, ProducerId transaction = kNoProducer) {
    return {.key = key, .value = "value", .transaction = transaction};
  }
  static LoggedRecord Tombstone(const std::string& key) { return {.key = key}; }
  static LoggedRecord Abort(ProducerId transaction) {
    return {.kind = LoggedRecord::Kind::kAbortMarker, .transaction = transaction};
  }

  const std::vector<Finding>& found() const { return findings_.all(); }

  const ProducerId producer_{7};
  Findings findings_;
  LogCopy all_{.source = "a copy"};
  CommittedLog plain_{"orders/0", false, findings_};
  CommittedLog compacted_{"states/0", true, findings_};
};

TEST_F(TieringRules, ACopyHasEveryRecord) {
  Commit(plain_, {Value("a"), Value("a")});
  plain_.CheckCopy(all_);
  EXPECT_THAT(found(), IsEmpty());
  plain_.CheckCopy(Without({0}));
  EXPECT_THAT(found(), Reports(Checker::kContents, "has 1 records in [0, 2)"));
}

TEST_F(TieringRules, ACopyHasTheCommittedRecords) {
  Commit(plain_, {Value("a")});
  all_.records[Offset(0)].epoch = LeaderEpoch(3);
  plain_.CheckCopy(all_);
  EXPECT_THAT(found(), Reports(Checker::kContents, "another record at offset 0"));
}

TEST_F(TieringRules, AnAbortedRecordMakesNoOtherObsolete) {
  Commit(compacted_, {Value("a"), Value("a"), Value("a", producer_), Abort(producer_)});
  EXPECT_EQ(compacted_.CountObsolete(all_), 1U);
  compacted_.CheckCopy(Without({0, 2, 3}));
  EXPECT_THAT(found(), IsEmpty());
  compacted_.CheckCopy(Without({1}));
  EXPECT_THAT(found(), Reports(Checker::kContents, "lacks offset 1"));
}

TEST_F(TieringRules, NoCopyHasAValueAfterAnotherHasDroppedItsTombstone) {
  Commit(compacted_, {Value("a"), Tombstone("a")});
  compacted_.CheckCopy(Without({0, 1}, 20));
  compacted_.CheckCopy(Without({}, 10));
  compacted_.CheckCopy(Without({0}, 30));
  EXPECT_THAT(found(), IsEmpty());
  compacted_.CheckCopy(Without({}, 30));
  EXPECT_THAT(found(), Reports(Checker::kTombstones, "a value of key a at offset 0"));
}

TEST_F(TieringRules, ReadCommittedDeliversExactlyTheCommittedRecords) {
  Commit(plain_, {Value("a"), Value("b", producer_), Abort(producer_)});
  plain_.CheckReadCommitted(all_, {Offset(0)});
  EXPECT_THAT(found(), IsEmpty());
  plain_.CheckReadCommitted(all_, {Offset(1)});
  ASSERT_EQ(found().size(), 2U);
  EXPECT_THAT(found()[0].words, HasSubstr("hides committed offset 0"));
  EXPECT_THAT(found()[1].words, HasSubstr("delivers uncommitted offset 1"));
}

TEST_F(TieringRules, TheBucketEndsAtOrBelowTheLastStableOffset) {
  Commit(plain_, {Value("a"), Value("b", producer_)});
  plain_.CheckStable(Offset(1));
  EXPECT_THAT(found(), IsEmpty());
  plain_.CheckStable(Offset(2));
  plain_.CheckStable(Offset(3));
  ASSERT_EQ(found().size(), 2U);
  EXPECT_THAT(found()[0].words, HasSubstr("the transaction at offset 1 is open"));
  EXPECT_THAT(found()[1].words, HasSubstr("above the high watermark"));
}

TEST_F(TieringRules, ALookupByTimeFindsTheFirstRecordThatIsNotOlder) {
  Commit(plain_, {Value("a"), Value("b"), Value("c")});
  plain_.CheckLookup({1000}, Offset(1), Offset(0));
  plain_.CheckLookup({1000}, Offset(2), Offset(2));
  EXPECT_THAT(found(), IsEmpty());
  plain_.CheckLookup({1000}, Offset(0), Offset(0));
  plain_.CheckLookup({1000}, Offset(2), Offset(0));
  plain_.CheckLookup({1000}, std::nullopt, Offset(0));
  EXPECT_EQ(found().size(), 3U);
}

class LogStartRules : public TieringRules {
 protected:
  LogStartRules() { Commit(plain_, {Value("a"), Value("b"), Value("c"), Value("d")}); }

  void Configure(int64_t retention_ms, int64_t retention_bytes) {
    start_.Configured({.retention_ms = retention_ms,
                       .retention_bytes = retention_bytes,
                       .tiering = {.is_enabled = true}});
  }
  void StartAt(int offset) {
    start_.Committed({.is_active = true, .start = Offset(offset), .end = Offset(3)}, now_);
  }

  const WallTime now_{4000};
  LogStart start_{plain_, findings_};
};

TEST_F(LogStartRules, RetentionByTimeKeepsYoungerRecords) {
  Configure(3000, -1);
  StartAt(2);
  EXPECT_THAT(found(), IsEmpty());
  StartAt(3);
  EXPECT_THAT(found(), Reports(Checker::kLogStart, "within their retention"));
}

TEST_F(LogStartRules, RetentionBySizeKeepsThatManyBytes) {
  Configure(-1, 2 * kBatchBytes);
  StartAt(2);
  EXPECT_THAT(found(), IsEmpty());
  StartAt(3);
  EXPECT_THAT(found(), Reports(Checker::kLogStart, "within their retention"));
}

TEST_F(LogStartRules, OnlyDeletedRecordsAreOutOfRange) {
  Configure(-1, -1);
  start_.DeletionRequested(Offset(2));
  StartAt(2);
  start_.CheckUnreadable(Offset(1), now_);
  EXPECT_THAT(found(), IsEmpty());
  start_.CheckUnreadable(Offset(2), now_);
  EXPECT_THAT(found(), Reports(Checker::kLogStart, "offset 2 is out of range"));
}

TEST_F(LogStartRules, DeletedRecordsStayDeleted) {
  start_.DeletionConfirmed(Offset(2));
  start_.CheckReadable(Offset(2), start_.confirmed());
  EXPECT_THAT(found(), IsEmpty());
  start_.CheckReadable(Offset(1), start_.confirmed());
  EXPECT_THAT(found(), Reports(Checker::kLogStart, "offset 1 is back"));
}

TEST_F(LogStartRules, TurningOffDeletesOnlyWithConsent) {
  Configure(-1, -1);
  start_.LeaderStartsAt(LeaderEpoch(0), Offset(2));
  const std::string root = tier::EncodeRoot({.is_draining = true});
  start_.Committed({.is_active = true, .start = Offset(1), .end = Offset(3), .root = root}, now_);
  EXPECT_THAT(found(), Reports(Checker::kLogStart, "starts at offset 1"));
}

TEST_F(LogStartRules, TurningOffKeepsWhatTheLeaderHasOnDisk) {
  start_.LeaderStartsAt(LeaderEpoch(0), Offset(2));
  start_.Configured({.is_deleted_by_age = false, .tiering = {.deletes_on_disable = true}});
  const std::string root = tier::EncodeRoot({.is_draining = true});
  start_.Committed({.is_active = true, .start = Offset(2), .end = Offset(3), .root = root}, now_);
  start_.Committed({}, now_);
  start_.CheckUnreadable(Offset(1), now_);
  EXPECT_THAT(found(), IsEmpty());
  start_.CheckUnreadable(Offset(2), now_);
  EXPECT_THAT(found(), Reports(Checker::kLogStart, "offset 2 is out of range"));
}

class ObjectRules : public TieringRules {
 protected:
  ObjectRules() {
    for (const char* key : {"old", "new", "backup", "orphan"}) objects_.Written(key);
    objects_.BackedUp({.index = LogIndex(10)}, "backup", {"old"});
    objects_.Committed({}, {"new"});
  }

  BucketObjects objects_{findings_};
};

TEST_F(ObjectRules, AKeyIsWrittenOnce) {
  EXPECT_THAT(objects_.Orphans(), ElementsAre("orphan"));
  objects_.Deleted("orphan");
  EXPECT_THAT(objects_.Orphans(), IsEmpty());
  EXPECT_THAT(found(), IsEmpty());
  objects_.Written("orphan");
  EXPECT_THAT(found(), Reports(Checker::kObjects, "written twice"));
}

TEST_F(ObjectRules, WhatARootReferencesStays) {
  objects_.Deleted("new");
  EXPECT_THAT(found(), Reports(Checker::kObjects, "root references it"));
}

TEST_F(ObjectRules, WhatAnyBackupReferencesStays) {
  objects_.BackedUp({.index = LogIndex(9)}, "late", {"long gone"});
  objects_.BackedUp({.index = LogIndex(11)}, "newer", {"new"});
  objects_.Deleted("old");
  EXPECT_THAT(found(), Reports(Checker::kObjects, "backup needs it"));
}

TEST_F(ObjectRules, ABackupGoesBeforeItsObjectsAndTheNewestStays) {
  objects_.BackedUp({.index = LogIndex(11)}, "newer", {"new"});
  objects_.Deleted("backup");
  objects_.Deleted("old");
  EXPECT_THAT(found(), IsEmpty());
  objects_.Deleted("newer");
  EXPECT_THAT(found(), Reports(Checker::kObjects, "it is the newest backup"));
}

TEST_F(ObjectRules, ACommitReferencesOnlyObjectsThatExist) {
  objects_.Deleted("orphan");
  objects_.Committed({}, {"orphan"});
  EXPECT_THAT(found(), Reports(Checker::kObjects, "which was deleted"));
}

TEST(PendingWork, NamesWhatIsLeftToDo) {
  const IdlePartition settled{
      .config = {.retention_ms = 5000,
                 .retention_bytes = 1000,
                 .tiering = {.is_enabled = true, .local_retention_ms = 1000}},
      .remote = {.is_active = true, .end = Offset(9), .bytes = 1000},
      .now = {10'000},
      .high_watermark = Offset(9),
      .local_logs = {{"node-1", 100, log::ClosedSegment{.largest_timestamp = {9500}}}},
      .records = 9};
  EXPECT_EQ(PendingWork(settled), "");
  const auto after = [&](auto change) {
    IdlePartition partition = settled;
    change(partition);
    return PendingWork(partition);
  };
  EXPECT_THAT(after([](auto& p) { p.remote.is_active = false; }), HasSubstr("not turned on"));
  EXPECT_THAT(after([](auto& p) { ++p.high_watermark; }), HasSubstr("not uploaded"));
  EXPECT_THAT(after([](auto& p) { p.now = {11'000}; }), HasSubstr("local retention"));
  EXPECT_THAT(after([](auto& p) { ++p.remote.bytes; }), HasSubstr("beyond their retention"));
  EXPECT_THAT(after([](auto& p) { p.largest_timestamp = {WallTime{0}}; }), HasSubstr("beyond"));
  EXPECT_THAT(after([](auto& p) { p.obsolete_records = 3; }), HasSubstr("obsolete"));
}

}  // namespace
}  // namespace weir::checker
