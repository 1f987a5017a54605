// SPDX-License-Identifier: Apache-2.0
#include <gtest/gtest.h>

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/records/marker.h"
#include "storage/log/format/names.h"
#include "storage/log/log_fixture.h"
#include "storage/log/producer_snapshot.h"

namespace weir::log {
namespace {

using Firsts = std::vector<int64_t>;
using Entries = std::vector<AbortedTransaction>;

class TransactionalLog : public testing::Test, public LogFixture {
 protected:
  // 0: of producer 1; 1: of 2; 2: 2 aborts; 3: 1 aborts; 4: of 1; 5: 1 commits; 6: of 3.
  void SetUp() override {
    Open();
    Write(1, 0);
    Write(2, 0);
    End(2, false);
    End(1, false);
    Write(1, 1);
    End(1, true);
    Write(3, 0);
    world.RunAll();
  }
  void Write(int64_t producer, int32_t sequence, Origin origin = Origin::kKafkaClient) {
    records::BatchBuilder batch;
    batch.SetAttributes(records::kTransactionalBit);
    batch.SetProducer(ProducerId(producer), ProducerEpoch(0), sequence);
    batch.Add({0}, "key", "value");
    ASSERT_TRUE(log->AppendAsLeader(batch.Build(), LeaderEpoch(1), origin, {0}));
  }
  // As a batch arrives from a Kafka client.
  ErrorCode Produce(int64_t producer, int16_t epoch, int32_t sequence, TransactionProtocol protocol,
                    size_t value_bytes = 1) {
    records::BatchBuilder builder;
    builder.SetAttributes(records::kTransactionalBit);
    builder.SetProducer(ProducerId(producer), ProducerEpoch(epoch), sequence);
    builder.Add({0}, "key", std::string(value_bytes, 'v'));
    const Bytes batch = builder.Build();
    log->ObserveSequence(batch, protocol);
    const auto appended = log->AppendAsLeader(batch, LeaderEpoch(1), Origin::kKafkaClient, {0});
    world.RunAll();
    return appended ? ErrorCode::kNone : appended.error().code;
  }
  void End(int64_t producer, bool commits) {
    const Bytes marker = records::BatchOf({{ProducerId(producer), ProducerEpoch(0)}, commits}, {0});
    ASSERT_TRUE(log->AppendAsLeader(marker, LeaderEpoch(1), Origin::kCoordinator, {0}));
  }
  // That of producer 1's abort rots, and is found so by recovery.
  Bytes LoseAMarker() {
    const Bytes marker = Read(3, 4).value();
    // Without a journal, only this recovery records that the batches are durable.
    Crash();
    Open();
    Crash();
    std::string& file = *world.Find(std::string(kFolder) + "/" + RecordsName(Offset(0)));
    file[file.find(marker.view()) + marker.size() - 2] ^= 1;
    Open();
    return marker;
  }
  int64_t StableAt(int64_t high_watermark) {
    return log->transactions().StableEnd(Offset(high_watermark)).value();
  }
  Firsts AbortedIn(int64_t from, int64_t to) {
    Firsts firsts;
    const auto found = FindAborted(from, to);
    EXPECT_TRUE(found) << found.error();
    for (const auto& each : found.value_or(Entries())) firsts.push_back(each.first.value());
    return firsts;
  }
  Result<Entries> FindAborted(int64_t from, int64_t to) {
    return Wait<Result<Entries>>(
        [&](auto done) { log->FindAborted(Offset(from), Offset(to), std::move(done)); });
  }
  // With the aborted transactions, wherever they are kept.
  Transactions AllTransactions() {
    Transactions::Facts facts = log->transactions().facts();
    facts.aborted = FindAborted(0, log->end().value()).value();
    return Transactions(std::move(facts));
  }
  size_t AbortedInMemory() const { return log->transactions().facts().aborted.size(); }
  static std::string PathOf(const std::string& name) { return std::string(kFolder) + "/" + name; }
  std::string* IndexFile() { return world.Find(PathOf(TransactionIndexName(Offset(0)))); }
};

TEST_F(TransactionalLog, IsStableUpToTheFirstThatHasNoCommittedMarker) {
  EXPECT_EQ(StableAt(3), 0);
  EXPECT_EQ(StableAt(4), 4);
  EXPECT_EQ(StableAt(5), 4);
  EXPECT_EQ(StableAt(7), 6);
  EXPECT_EQ(AbortedIn(0, 1), Firsts{0});
  EXPECT_EQ(AbortedIn(1, 6), (Firsts{1, 0}));
  EXPECT_EQ(AbortedIn(4, 6), Firsts{});
}

TEST_F(TransactionalLog, KnowsTheSameAfterACrashAndAfterAStop) {
  const Transactions before = log->transactions();
  Crash();
  Open();
  EXPECT_EQ(log->transactions(), before);
  Close();
  Open();
  EXPECT_EQ(AllTransactions(), before);
}

TEST_F(TransactionalLog, MovesAbortedTransactionsFromMemoryIntoTheIndex) {
  options.roll.bytes = 50'000;
  log->SetOptions(options);
  Firsts firsts = {1, 0};
  for (int32_t i = 0; i < 1000; ++i) {
    firsts.push_back(log->end().value());
    Write(5, i);
    End(5, false);
  }
  End(3, false);
  firsts.push_back(6);
  world.RunAll();
  EXPECT_LT(AbortedInMemory(), 400u);
  EXPECT_EQ(AbortedIn(0, 2008), firsts);
  world.Pass(options.recovery_age);
  Upkeep(2008);
  EXPECT_EQ(AbortedInMemory(), 0u);
  for (int start = 0; start < 2; ++start) {
    EXPECT_EQ(AbortedIn(0, 2008), firsts);
    EXPECT_EQ(AbortedIn(1008, 1010), (Firsts{1007, 1009, 6}));
    Close();
    Open();
    EXPECT_EQ(AbortedInMemory(), 0u);
  }
  ASSERT_TRUE(DeleteBefore(1008));
  EXPECT_EQ(IndexFile(), nullptr);
  EXPECT_EQ(AbortedIn(1008, 1010), (Firsts{1007, 1009, 6}));
}

TEST_F(TransactionalLog, RebuildsAnIndexThatIsMissingOrCorrupt) {
  Close();
  const std::string intact = *IndexFile();
  for (size_t at = 0; at <= intact.size(); ++at) {
    SCOPED_TRACE(at);
    if (at < intact.size()) {
      (*IndexFile())[at] ^= 1;
    } else {
      world.Remove(PathOf(TransactionIndexName(Offset(0))), [](auto) {});
    }
    Open();
    EXPECT_EQ(AbortedIn(0, 7), (Firsts{1, 0}));
    Upkeep(7);
    EXPECT_EQ(AbortedInMemory(), 0u);
    ASSERT_EQ(*IndexFile(), intact);
    Close();
  }
}

TEST_F(TransactionalLog, AnswersNothingFromAnIndexThatRotsWhileItIsOpen) {
  Close();
  Open();
  (*IndexFile())[9] ^= 1;
  EXPECT_FALSE(FindAborted(0, 7));
  ASSERT_EQ(events.failed.size(), 1u);
  Open();
  EXPECT_EQ(AbortedIn(0, 7), (Firsts{1, 0}));
}

TEST_F(TransactionalLog, IndexesWhatTheSnapshotOfAnEarlierVersionLists) {
  const std::string snapshot = EncodeProducerSnapshot(log->producers(), log->transactions());
  Close();
  const std::string intact = *IndexFile();
  Put(PathOf(SnapshotName(Offset(7))), snapshot);
  Put(PathOf(TransactionIndexName(Offset(0))), "stale");
  Open();
  EXPECT_EQ(AbortedIn(0, 7), (Firsts{1, 0}));
  Upkeep(7);
  EXPECT_EQ(*IndexFile(), intact);
  Close();
  Open();
  EXPECT_EQ(AbortedInMemory(), 0u);
  EXPECT_EQ(AbortedIn(0, 7), (Firsts{1, 0}));
}

TEST_F(TransactionalLog, ForgetsAnIndexedAbortThatIsTruncated) {
  Close();
  Open();
  ASSERT_TRUE(Truncate(3));
  End(1, true);
  world.RunAll();
  EXPECT_EQ(AbortedIn(0, 4), Firsts{1});
  Close();
  Open();
  EXPECT_EQ(AbortedIn(0, 4), Firsts{1});
}

// This replica was copied from one that had compacted the aborted record away.
TEST_F(TransactionalLog, FindsAnAbortWhoseRecordsARepairBringsBack) {
  const Bytes lost = Read(0, 2).value();
  const Bytes copied = weir::Join({*Read(0, 1), *Read(2, 7)});
  const size_t first_bytes = Read(0, 1)->size();
  ASSERT_TRUE(Truncate(0));
  options.roll.bytes = copied.size();
  log->SetOptions(options);
  ASSERT_TRUE(log->AppendAsFollower(copied, LeaderEpoch(1)));
  End(3, true);
  world.RunAll();
  EXPECT_EQ(AbortedIn(0, 8), Firsts{0});
  (*world.Find(PathOf(RecordsName(Offset(0)))))[first_bytes - 2] ^= 1;
  // Without its identifier, the corrupt range includes the gap behind the batch.
  world.Find(PathOf(IdentifiersName(Offset(0))))->front() ^= 1;
  Scrub();
  ASSERT_TRUE(Repair([&](Offset, Offset) { return lost; }));
  EXPECT_EQ(StableAt(8), 0);
  Upkeep(8);
  Open();
  EXPECT_EQ(StableAt(8), 8);
  EXPECT_EQ(AbortedIn(0, 8), (Firsts{1, 0}));
}

TEST_F(TransactionalLog, ACutOpensWhatItTakesTheMarkerOf) {
  ASSERT_TRUE(Truncate(3));
  EXPECT_EQ(StableAt(3), 0);
  EXPECT_EQ(AbortedIn(0, 3), Firsts{1});
}

TEST_F(TransactionalLog, ForgetsWhatWasAbortedWithItsRecords) {
  ASSERT_TRUE(DeleteBefore(3));
  Upkeep(7);
  EXPECT_EQ(AbortedIn(0, 7), Firsts{0});
}

TEST_F(TransactionalLog, TakesNoPlainBatchWithinOneAndAllOfACoordinator) {
  const auto plain = Append(BatchFrom(3, 0, 1));
  ASSERT_FALSE(plain);
  EXPECT_EQ(plain.error().code, ErrorCode::kInvalidTxnState);
  Write(4, 0, Origin::kCoordinator);
  Write(4, 0, Origin::kCoordinator);
  EXPECT_EQ(log->end(), Offset(9));
}

TEST_F(TransactionalLog, AcceptsNoBatchOfANewProducerBeforeOneThatItRejected) {
  using enum TransactionProtocol;
  options.max_batch_bytes = 1000;
  log->SetOptions(options);
  EXPECT_EQ(Produce(8, 0, 40, kV1, 2000), ErrorCode::kMessageTooLarge);
  EXPECT_EQ(Produce(8, 0, 41, kV1), ErrorCode::kOutOfOrderSequenceNumber);
  EXPECT_EQ(Produce(8, 0, 40, kV1), ErrorCode::kNone);
  EXPECT_EQ(Produce(8, 0, 41, kV1), ErrorCode::kNone);
  EXPECT_EQ(Produce(9, 0, 3, kV1, 2000), ErrorCode::kMessageTooLarge);
  EXPECT_EQ(Produce(9, 1, 7, kV1), ErrorCode::kNone) << "a new epoch starts over";
}

TEST_F(TransactionalLog, RequiresSequenceZeroOfANewProducerInProtocolTwo) {
  using enum TransactionProtocol;
  EXPECT_EQ(Produce(8, 5, 1, kV2), ErrorCode::kOutOfOrderSequenceNumber);
  EXPECT_EQ(Produce(8, 5, 0, kV2), ErrorCode::kNone);
  EXPECT_EQ(Produce(8, 5, 1, kV2), ErrorCode::kNone);
  EXPECT_EQ(Produce(9, 5, 1, kV1), ErrorCode::kNone) << "the log may have expired it";
}

TEST_F(TransactionalLog, ExpiresNoProducerWithAnOpenTransaction) {
  for (int day = 0; day < 3; ++day) {
    ASSERT_TRUE(Append(BatchOf("plain")));
    world.Pass(std::chrono::hours(25));
  }
  EXPECT_FALSE(log->producers().by_id().contains(ProducerId(1)));
  EXPECT_EQ(Produce(3, 0, 2, TransactionProtocol::kV1), ErrorCode::kOutOfOrderSequenceNumber);
  EXPECT_EQ(Produce(3, 0, 1, TransactionProtocol::kV1), ErrorCode::kNone);
}

TEST_F(TransactionalLog, ShowsNothingAsCommittedWhoseMarkerItCouldNotRead) {
  const Transactions before = log->transactions();
  const Bytes marker = LoseAMarker();
  ASSERT_EQ(log->end(), Offset(7));
  EXPECT_EQ(StableAt(7), 0);
  Close();
  Open();
  EXPECT_EQ(StableAt(7), 0);
  ASSERT_TRUE(Repair([&](Offset, Offset) { return marker; }));
  Upkeep(7);
  ASSERT_EQ(events.failed.size(), 1u);
  log.reset();
  Open();
  EXPECT_EQ(log->transactions(), before);
}

TEST_F(TransactionalLog, HasNoDoubtsAboutWhatIsDeleted) {
  LoseAMarker();
  ASSERT_TRUE(DeleteBefore(4));
  Upkeep(7);
  events.failed.clear();
  Open();
  EXPECT_EQ(StableAt(7), 6);
  Crash();
  Open();
  Upkeep(7);
  EXPECT_EQ(StableAt(7), 6);
  EXPECT_TRUE(events.failed.empty());
}

}  // namespace
}  // namespace weir::log
