// SPDX-License-Identifier: Apache-2.0
// A log with many segments does not rewrite its checkpoint at each roll, and recovers as well.
#include <gtest/gtest.h>

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "storage/log/checkpoint.h"
#include "storage/log/format/names.h"
#include "storage/log/log_fixture.h"

namespace weir::log {
namespace {

// Each segment has two batches of one record.
class DeferredCheckpoint : public testing::Test {
 protected:
  static constexpr int64_t kEagerEnd = 8;

  DeferredCheckpoint() {
    t_.options.roll.bytes = 2 * batch_bytes_;
    t_.options.eager_checkpoint_segments = kEagerEnd / 2;
  }

  void AppendUpTo(int64_t end, int epoch = 1) {
    if (!t_.log) t_.Open();
    for (int64_t offset = t_.log->end().value(); offset < end; ++offset) {
      ASSERT_TRUE(t_.Append(BatchFrom(7, 0, static_cast<int32_t>(offset)), epoch));
      t_.world.RunAll();
    }
  }
  std::string& File(std::string_view name) {
    return *t_.world.Find(std::string(kFolder) + "/" + std::string(name));
  }
  int64_t SavedEnd() {
    return Checkpoint::Decode(File(kCheckpointName)).value_or(Checkpoint()).end.value();
  }
  void ExpectOnlyDamage(int64_t from, int64_t to) {
    ASSERT_EQ(t_.log->damages().size(), 1U);
    EXPECT_EQ(t_.log->damages().front().from, Offset(from));
    EXPECT_EQ(t_.log->damages().front().to, Offset(to));
  }

  const size_t batch_bytes_ = BatchFrom(7, 0, 0).size();
  LogFixture t_;
};

TEST_F(DeferredCheckpoint, IsWrittenForTheBytesAndNotForTheRolls) {
  constexpr int64_t kBatchesPerCheckpoint = 41;
  t_.options.recovery_bytes = kBatchesPerCheckpoint * batch_bytes_;
  AppendUpTo(kEagerEnd + 1);
  int writes = 0;
  for (int64_t end = kEagerEnd + 2; end <= 10 * kBatchesPerCheckpoint; ++end) {
    const int64_t before = SavedEnd();
    AppendUpTo(end);
    writes += SavedEnd() != before ? 1 : 0;
    ASSERT_LE(end - SavedEnd(), kBatchesPerCheckpoint);
  }
  EXPECT_LE(writes, 20);
}

TEST_F(DeferredCheckpoint, IsWrittenByAgeByADeletionAndByACleanStop) {
  AppendUpTo(21);
  EXPECT_EQ(SavedEnd(), kEagerEnd);
  t_.world.Pass(t_.options.recovery_age);
  t_.Upkeep(0);
  EXPECT_EQ(SavedEnd(), 21);
  AppendUpTo(31);
  ASSERT_TRUE(t_.DeleteBefore(2));
  EXPECT_EQ(SavedEnd(), 30);
  AppendUpTo(41);
  ASSERT_TRUE(t_.Truncate(40));
  t_.Close();
  EXPECT_EQ(SavedEnd(), 40);
}

TEST_F(DeferredCheckpoint, IsNotDeferredWhereOffsetsMayBeMissing) {
  t_.options.compacted = true;
  t_.Open();
  for (int i = 0; i < 21; ++i) {
    std::string batch = BatchFrom(7, 0, i).ToString();
    batch.at(sizeof(int64_t) - 1) = static_cast<char>(i);
    batch.replace(records::kLengthCountsFrom, sizeof(int32_t), {0, 0, 0, 1});
    ASSERT_TRUE(t_.log->AppendAsFollower(Bytes::FromString(batch), LeaderEpoch(1)));
    t_.world.RunAll();
  }
  EXPECT_EQ(SavedEnd(), 20);
}

TEST_F(DeferredCheckpoint, RecoveryFindsALostOrShortenedSegment) {
  AppendUpTo(21);
  t_.Crash();
  File(RecordsName(Offset(12))).resize(batch_bytes_);
  t_.world.Remove(std::string(kFolder) + "/" + RecordsName(Offset(14)), [](const Result<void>&) {});
  t_.world.RunAll();
  t_.Open();
  ExpectOnlyDamage(13, 16);
  EXPECT_EQ(t_.log->end(), Offset(21));
}

TEST_F(DeferredCheckpoint, RecoveryFindsACorruptEpochThatFitsBetweenItsNeighbours) {
  AppendUpTo(14, 1);
  AppendUpTo(21, 3);
  t_.Crash();
  File(RecordsName(Offset(12))).at(batch_bytes_ + records::kLengthCountsFrom + 3) = 2;
  t_.Open();
  ExpectOnlyDamage(13, 14);
  EXPECT_EQ(t_.log->end(), Offset(21));
}

TEST_F(DeferredCheckpoint, ARecoveredLogIsTrimmedTruncatedAndRecoveredAgain) {
  for (int round = 0; round < 2; ++round) {
    AppendUpTo(21 + (20 * round));
    t_.Crash();
    t_.Open();
    ASSERT_TRUE(t_.DeleteBefore(15 + (20 * round)));
    ASSERT_TRUE(t_.Truncate(19 + (20 * round)));
    t_.Crash();
    t_.Open();
    EXPECT_TRUE(t_.log->damages().empty());
    EXPECT_EQ(t_.Values(), std::vector<std::string>(4, "value"));
    const auto retried = t_.Append(BatchFrom(7, 0, 18 + (20 * round)));
    EXPECT_TRUE(retried && retried->duplicate);
  }
}

TEST_F(DeferredCheckpoint, AProducerOutlivesItsScannedBatchesAndASecondCrash) {
  AppendUpTo(15);
  for (int sequence = 0; sequence < 6; ++sequence)
    ASSERT_TRUE(t_.Append(BatchFrom(8, 0, sequence)));
  t_.world.RunAll();
  t_.Crash();
  t_.Open();
  ASSERT_TRUE(t_.DeleteBefore(18));
  // Only the process dies. A power failure may take the snapshot, which is not synced.
  t_.log.reset();
  t_.Open();
  EXPECT_TRUE(t_.Append(BatchFrom(7, 0, 15)));
}

}  // namespace
}  // namespace weir::log
