// SPDX-License-Identifier: Apache-2.0
// What clients fetch from a log in which compaction has left empty batches.
#include "storage/partition/client_batches.h"

#include <gtest/gtest.h>

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/records/batch_builder.h"
#include "common/records/marker.h"
#include "storage/partition/fetches.h"
#include "storage/partition/lone_replica_fixture.h"
#include "storage/partition/watches.h"

namespace weir::partition {
namespace {

using Bases = std::vector<int64_t>;

// 'r': a record; 'e': an empty batch; 't': a transactional record of producer 7; 'a': its abort.
Bytes BatchAt(Offset offset, char kind) {
  const records::ProducerLife producer{ProducerId(7), ProducerEpoch(0)};
  records::BatchBuilder builder;
  if (kind == 't') {
    builder.SetAttributes(records::kTransactionalBit);
    builder.SetProducer(producer.id, producer.epoch, 0);
  }
  builder.Add({0}, "key", "value");
  Bytes batch = kind == 'a' ? records::BatchOf({producer, false}, {0}) : builder.Build();
  if (kind == 'e') {
    records::BatchHeader header = *records::ParseHeader(batch.view());
    header.count = 0;
    batch = records::AssembleBatch(header, "");
  }
  std::string stamped = batch.ToString();
  records::Stamp(stamped.data(), offset, LeaderEpoch(1));
  return Bytes::FromString(std::move(stamped));
}

class CompactedFetches : public LoneReplica {
 protected:
  void Store(std::string_view kinds) {
    for (const char kind : kinds) {
      ASSERT_TRUE(replica.log->AppendAsFollower(BatchAt(replica.log->end(), kind), kEpoch));
    }
    world.RunUntil([&] { return replica.log->written() == replica.log->end(); });
  }
  FetchOutcome Fetch(Offset offset, size_t max_bytes) {
    std::optional<Answer<FetchOutcome>> answer;
    fetches.Fetch(
        offset, max_bytes, {}, [&](Answer<FetchOutcome> told) { answer = std::move(told); },
        nullptr, ReadFrom::kLeader, Isolation::kCommitted);
    world.RunUntil([&] { return answer.has_value(); });
    return answer.value().value();
  }
  // As a Kafka client, which goes on behind the last batch that it got.
  Bases Consume(size_t max_bytes) {
    Bases bases;
    for (Offset next; next < replica.log->end();) {
      const FetchOutcome outcome = Fetch(next, max_bytes);
      if (outcome.records.empty()) break;
      records::BatchRun run(Join(outcome.records));
      while (const auto batch = *run.Next()) {
        bases.push_back(batch->header.base_offset.value());
        next = batch->header.end_offset();
      }
      EXPECT_EQ(outcome.next, next);
    }
    return bases;
  }

  Watches watches{replica};
  Fetches fetches{replica, watches};
};

TEST_F(CompactedFetches, HaveAnEmptyBatchOnlyToReachTheEndOfTheLog) {
  Store("eereeerreeee");
  for (const size_t max_bytes : {1, 130, 200, 1 << 20}) {
    EXPECT_EQ(Consume(max_bytes), (Bases{2, 6, 7, 11})) << max_bytes;
  }
  Store("r");
  EXPECT_EQ(Consume(130), (Bases{2, 6, 7, 12}));
}

TEST_F(CompactedFetches, NameTheAbortedTransactionsOfTheirRecords) {
  Store("eetrar");
  const FetchOutcome outcome = Fetch(Offset(0), 1);
  EXPECT_EQ(outcome.next, Offset(3));
  ASSERT_EQ(outcome.aborted.size(), 1u);
  EXPECT_EQ(outcome.aborted[0].first, Offset(2));
}

TEST_F(CompactedFetches, HaveNoEmptyControlBatchIfTheyReadCommitted) {
  records::BatchHeader marker = records::ParseHeader(BatchAt({}, 'a').view()).value();
  marker.count = 0;
  for (const Bytes& control :
       {records::ProducerResetBatch({}), records::AssembleBatch(marker, "")}) {
    const Offset offset = replica.log->end();
    std::string stamped = control.ToString();
    records::Stamp(stamped.data(), offset, kEpoch);
    ASSERT_TRUE(replica.log->AppendAsFollower(Bytes::FromString(stamped), kEpoch));
    world.RunUntil([&] { return replica.log->written() == replica.log->end(); });
    const auto sent = records::ParseBatch(Join(Fetch(offset, 1000).records).view()).value();
    EXPECT_FALSE(sent.is_control());
    EXPECT_EQ(sent.producer_id, kNoProducer);
    EXPECT_EQ(sent.count, 0);
    EXPECT_EQ(sent.end_offset(), offset + 1);
    EXPECT_EQ(sent.leader_epoch, kEpoch);
  }
}

TEST(ClientBatches, NameNoTransactionThatCompactionHasRemoved) {
  const log::AbortedTransaction removed{ProducerId(7), Offset(1), Offset(2), Offset(3)};
  const log::AbortedTransaction present{ProducerId(7), Offset(5), Offset(6), Offset(7)};
  std::vector aborted = {removed, present};
  KeepThosePresent({BatchAt(Offset(0), 't'), BatchAt(Offset(3), 't'), BatchAt(Offset(5), 't')},
                   aborted);
  EXPECT_EQ(aborted, std::vector{present});
}

TEST(ClientBatches, LoseAbortedRecordsWhereverThePiecesAreCut) {
  std::string all;
  std::string committed;
  int64_t offset = 0;
  for (const char kind : std::string_view("ttrtat")) {
    const std::string batch = BatchAt(Offset(offset), kind).ToString();
    all += batch;
    if (offset != 1 && offset != 3) committed += batch;
    ++offset;
  }
  const log::AbortedTransaction aborted{ProducerId(7), Offset(1), Offset(4), Offset(5)};
  const log::AbortedTransaction of_another{ProducerId(8), Offset(0), Offset(9), Offset(10)};
  const Bytes bytes = Bytes::FromString(all);
  for (size_t begin = 0; begin < all.size();) {
    const size_t end = begin + records::ParseHeader(all.substr(begin)).value().size();
    for (size_t cut = begin + records::kHeaderBytes; cut <= end; ++cut) {
      const Pieces pieces = {bytes.Slice(0, cut), bytes.Slice(cut)};
      ASSERT_EQ(Join(WithoutAborted(pieces, {aborted, of_another})).view(), committed) << cut;
    }
    begin = end;
  }
}

TEST(ClientBatches, HaveNoRecordOfAProducerResetOfAnyFormat) {
  const Bytes reset = records::ProducerResetBatch({});
  records::BatchHeader header = *records::ParseBatch(reset.view());
  header.count = 1;
  const Bytes old =
      records::AssembleBatch(header, BatchAt({}, 'a').view().substr(records::kHeaderBytes));
  const Bytes record = BatchAt(Offset(1), 'r');
  const auto sent = [](const log::Batches& read) {
    return Join(WithoutEmptyBatches(read, Isolation::kUncommitted).batches.records);
  };
  for (const Bytes& each : {reset, old}) {
    EXPECT_EQ(sent({{each}, Offset(1)}), reset);
    EXPECT_EQ(sent({{each, record}, Offset(2)}), record);
  }
}

}  // namespace
}  // namespace weir::partition
