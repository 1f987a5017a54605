// SPDX-License-Identifier: Apache-2.0
// The producer state is right again once the corrupt batches are repaired or deleted.
#include <gtest/gtest.h>

#include <chrono>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include "common/records/marker.h"
#include "storage/log/folder.h"
#include "storage/log/log_fixture.h"

namespace weir::log {
namespace {

class ProducerRebuild : public testing::Test, public LogFixture {
 protected:
  static constexpr size_t kOffsetByte = 7;
  static constexpr size_t kLengthByte = 11;
  static constexpr size_t kMagicByte = 16;
  static constexpr size_t kRecordByte = 64;

  // One batch for each letter: plain, idempotent, transactional, or an abort marker. A 'u' is
  // transactional too, from another producer.
  void Write(std::string_view letters) {
    options.index_interval_bytes = 1;
    Open();
    for (const char letter : letters) {
      ASSERT_TRUE(log->AppendAsLeader(BatchFor(letter), LeaderEpoch(1), Origin::kCoordinator, {0}));
      world.RunAll();
      stored_.push_back(Read(log->end().value() - 1, log->end().value()).value());
    }
  }
  void Corrupt(size_t offset, size_t byte = kRecordByte, int64_t segment = 0) {
    std::string& file = *world.Find(PathOf(RecordsName(Offset(segment))));
    file.at(file.find(stored_.at(offset).view()) + byte) ^= 1;
  }
  // Makes the next recovery read the records.
  void CloseWithoutSnapshot() {
    const Offset end = log->end();
    Close();
    Put(PathOf(SnapshotName(end)), "corrupt");
  }
  // The other replicas have only this batch.
  void Repair(int64_t offset) {
    const auto repaired = RepairWith(offset);
    ASSERT_TRUE(Read(offset, offset + 1)) << (repaired ? "" : repaired.error().message);
  }
  // Reopens the log as a replica does, which must be needed at most once.
  void Settle() {
    for (int round = 0; round < 3; ++round) {
      std::ignore = RepairWith(std::nullopt);
      world.Pass(std::chrono::seconds(10));
      const size_t failures = events.failed.size();
      Upkeep(0);
      if (events.failed.size() > failures) Open();
    }
    EXPECT_LE(events.failed.size(), 1U);
  }
  Offset LastStable() { return log->transactions().StableEnd(log->end()); }
  size_t AbortedCount() {
    return Wait<Result<std::vector<AbortedTransaction>>>(
               [&](auto done) { log->FindAborted(log->start(), log->end(), std::move(done)); })
        .value()
        .size();
  }

 private:
  Result<void> RepairWith(std::optional<int64_t> offset) {
    return LogFixture::Repair([&](Offset from, Offset) -> Result<Bytes> {
      if (from.value() != offset) return Fail(Error::Kind::kCorrupt, "no replica has it");
      return stored_.at(static_cast<size_t>(*offset));
    });
  }
  static std::string PathOf(const std::string& name) { return std::string(kFolder) + "/" + name; }
  static Bytes BatchFor(char letter) {
    if (letter == 'p') return BatchOf("value");
    if (letter == 'i') return BatchFrom(2, 0, 0);
    if (letter == 'a') return records::BatchOf({{ProducerId(1), ProducerEpoch(0)}, false}, {0});
    records::BatchBuilder builder;
    builder.Add({0}, std::nullopt, "value");
    builder.SetProducer(ProducerId(letter == 'u' ? 3 : 1), ProducerEpoch(0), 0);
    builder.SetAttributes(records::kTransactionalBit);
    return builder.Build();
  }

  std::vector<Bytes> stored_;
};

TEST_F(ProducerRebuild, IncludesARepairedBatchAfterAnotherIsDeleted) {
  options.roll.bytes = 240;
  Write("ppptap");
  CloseWithoutSnapshot();
  Corrupt(3, kRecordByte, 3);
  Corrupt(1);
  Open();
  ASSERT_FALSE(Read(1, 2));
  Repair(3);
  ASSERT_TRUE(DeleteBefore(2));
  Settle();
  EXPECT_EQ(AbortedCount(), 1U);
  EXPECT_EQ(LastStable(), Offset(6));
}

TEST_F(ProducerRebuild, DelaysARetryWhileAnotherReplicaMayHaveTheOriginal) {
  options.has_other_replicas = true;
  Write("pip");
  CloseWithoutSnapshot();
  Corrupt(1);
  Open();
  const auto retry = [&] {
    return log->AppendAsLeader(BatchFrom(2, 0, 0), LeaderEpoch(1), Origin::kKafkaClient, {0});
  };
  EXPECT_EQ(retry().error().code, ErrorCode::kNotLeaderOrFollower);
  Repair(1);
  EXPECT_EQ(retry().error().code, ErrorCode::kNotLeaderOrFollower);
  Settle();
  EXPECT_TRUE(retry().value().duplicate);
}

TEST_F(ProducerRebuild, DelaysNoWriteIfNoOtherReplicaHasTheBatch) {
  for (const bool has_other_replicas : {false, true}) {
    options.has_other_replicas = has_other_replicas;
    if (!has_other_replicas) {
      Write("pip");
      CloseWithoutSnapshot();
      Corrupt(1);
    }
    Open();
    if (has_other_replicas) Settle();
    const Bytes batch = BatchFrom(has_other_replicas ? 7 : 8, 0, 0);
    EXPECT_TRUE(log->AppendAsLeader(batch, LeaderEpoch(1), Origin::kKafkaClient, {0}));
    Close();
  }
}

TEST_F(ProducerRebuild, PassesCorruptHeadersBelowTheLogStart) {
  Write("ppppptap");
  ASSERT_TRUE(DeleteBefore(5));
  CloseWithoutSnapshot();
  Corrupt(1, kMagicByte);
  Corrupt(3, kLengthByte);
  Open();
  Settle();
  EXPECT_EQ(AbortedCount(), 1U);
  EXPECT_EQ(LastStable(), Offset(8));
}

TEST_F(ProducerRebuild, PassesARaisedOffsetBelowTheLogStart) {
  Write("ppptap");
  ASSERT_TRUE(DeleteBefore(3));
  CloseWithoutSnapshot();
  Corrupt(2, kOffsetByte);
  Open();
  Settle();
  EXPECT_EQ(AbortedCount(), 1U);
  EXPECT_EQ(LastStable(), Offset(6));
}

TEST_F(ProducerRebuild, PassesARaisedOffsetInATruncation) {
  Write("pptapi");
  Close();
  Corrupt(1, kOffsetByte - 2);
  Open();
  ASSERT_TRUE(Truncate(5));
  Repair(1);
  Settle();
  EXPECT_EQ(AbortedCount(), 1U);
  EXPECT_EQ(LastStable(), Offset(5));
}

TEST_F(ProducerRebuild, NoticesALoweredOffsetBehindTheSnapshotInATruncation) {
  Write("ppp");
  Close();
  Write("tpppi");
  Corrupt(3, kOffsetByte);
  ASSERT_TRUE(Truncate(7));
  EXPECT_EQ(log->damages().size(), 1U);
  EXPECT_EQ(log->transactions().facts().unsure_from, Offset(3));
}

TEST_F(ProducerRebuild, PassesACorruptHeaderBelowTheLogStartInATruncation) {
  Write("ppptapi");
  ASSERT_TRUE(DeleteBefore(3));
  Close();
  Corrupt(1, kMagicByte);
  Open();
  ASSERT_TRUE(Truncate(6));
  EXPECT_EQ(AbortedCount(), 1U);
  EXPECT_EQ(LastStable(), Offset(6));
}

TEST_F(ProducerRebuild, EndsATransactionWhoseMarkerARepairLeavesOut) {
  options.roll.bytes = 400;
  Write("tauppp");
  ASSERT_TRUE(DeleteBefore(2));
  Close();
  Corrupt(1);
  Corrupt(2);
  Open();
  ASSERT_FALSE(Read(2, 3));
  Repair(2);
  Settle();
  EXPECT_EQ(LastStable(), Offset(2));
}

TEST_F(ProducerRebuild, EndsATransactionWhoseCorruptMarkerIsDeleted) {
  Write("tapp");
  CloseWithoutSnapshot();
  Corrupt(1);
  Open();
  ASSERT_TRUE(DeleteBefore(2));
  Settle();
  EXPECT_EQ(LastStable(), Offset(4));
}

TEST_F(ProducerRebuild, DoesNotWaitForARangeThatCannotBeRepaired) {
  Write("pippp");
  CloseWithoutSnapshot();
  Corrupt(1);
  Corrupt(3);
  Open();
  Repair(1);
  Settle();
  EXPECT_EQ(LastStable(), Offset(5));
  EXPECT_TRUE(Append(BatchFrom(2, 0, 0)).value().duplicate);
}

TEST_F(ProducerRebuild, KeepsTheProducersOfDeletedSegments) {
  options.roll.bytes = 240;
  options.retention.end = Offset(0);
  Write("ippppp");
  Close();
  Corrupt(1);
  Corrupt(4, kRecordByte, 3);
  Open();
  ASSERT_FALSE(Read(1, 2));
  ASSERT_FALSE(Read(4, 5));
  Close();
  Open();
  ASSERT_TRUE(DeleteBefore(3));
  Repair(4);
  Settle();
  EXPECT_TRUE(Append(BatchFrom(2, 0, 0)).value().duplicate);
}

TEST_F(ProducerRebuild, IsSavedBeforeItsSegmentsAreDeleted) {
  options.roll.bytes = 240;
  options.retention.end = Offset(0);
  Write("ippppp");
  Close();
  Corrupt(1);
  Open();
  ASSERT_FALSE(Read(1, 2));
  Close();
  Open();
  Repair(1);
  Settle();
  ASSERT_TRUE(DeleteBefore(3));
  Crash();
  Open();
  EXPECT_TRUE(Append(BatchFrom(2, 0, 0)).value().duplicate);
}

}  // namespace
}  // namespace weir::log
