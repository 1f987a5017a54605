// SPDX-License-Identifier: Apache-2.0
// A small machine over a partition's log: a word is said once, and counted.
#include "storage/partition/partition_machine_log.h"

#include <gtest/gtest.h>

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "common/machine/machine_driver.h"
#include "common/records/batch_builder.h"
#include "common/records/marker.h"
#include "common/records/record_reader.h"
#include "storage/partition/cluster_fixture.h"

namespace weir::partition {
namespace {

using machine::Position;
using std::chrono::milliseconds;
using std::chrono::seconds;

// Takes each word once. One that begins with "txn" is written in a transaction.
struct Words {
  using State = std::vector<std::string>;
  using Command = std::string;
  using Entry = std::vector<std::string>;
  using Outcome = size_t;
  static constexpr ErrorCode kNotLeading = ErrorCode::kNotCoordinator;

  machine::Decision<Entry, Outcome> Decide(const State& at, const Command& word,
                                           machine::Now) const {
    if (std::find(at.begin(), at.end(), word) != at.end()) {
      return {std::nullopt, Refuse(ErrorCode::kDuplicateResource, word + " was said before")};
    }
    return {Entry{word}, at.size()};
  }
  State Apply(State state, const Entry& entry, Position) const {
    state.insert(state.end(), entry.begin(), entry.end());
    return state;
  }
  Bytes Encode(const Entry& entry) const {
    records::BatchBuilder batch;
    if (entry.front().starts_with("txn")) {
      batch.SetAttributes(records::kTransactionalBit);
      batch.SetProducer(ProducerId(7), ProducerEpoch(0), 0);
    }
    for (const std::string& word : entry) batch.Add({0}, word, "");
    return batch.Build();
  }
  Entry Decode(const Bytes& batch) const {
    records::RecordReader reader(*records::ParseHeader(batch.view()), batch.view());
    Entry words;
    while (const auto record = reader.Next().value()) words.emplace_back(*record->key);
    return words;
  }
  State Restore(const Bytes&, Position) const { return {}; }
};

class Speaker : public PartitionHooks, private machine::MachineObserver<Words::State> {
 public:
  Speaker(host::Host host, Partition* partition)
      : host(host),
        log(host, partition),
        driver(Words(), log, *this,
               [strand = &host.strand](Task0 task) { strand->Post(std::move(task)); }) {
    log.Start(&driver);
  }

  void AskIsr(const node::v1::ChangeIsr&) override {}
  void Failed(const PartitionId&, const Error&) override {}
  void HighWatermarkRaised(const PartitionId&, Offset) override { log.Review(); }
  void LeadershipChanged(const PartitionId&, std::optional<LeaderEpoch>) override { log.Review(); }

  host::Host host;
  PartitionMachineLog log;
  machine::MachineDriver<Words> driver;

 private:
  void OnPublished(const Words::State&, const Words::State&, Position, const Bytes&) override {}
  void OnRestored(const Words::State&, const Words::State&, Position) override {}
  void OnActive(int64_t) override {}
  void OnInactive() override {}
};

class MachineOverPartition : public testing::Test {
 protected:
  explicit MachineOverPartition(log::LogOptions options = {})
      : cluster({.log = options, .listen = [](host::Host host, Partition* partition) {
                   return std::make_unique<Speaker>(host, partition);
                 }}) {
    EXPECT_TRUE(cluster.Settle());
  }

  Speaker& speaker(int id) { return static_cast<Speaker&>(*cluster.node(id).listener); }
  bool BecomesActive(int id) {
    return cluster.world().RunUntil([&] { return speaker(id).driver.is_active(); }, seconds(5));
  }
  using Saying = std::shared_ptr<std::optional<Answer<size_t>>>;
  Saying Say(int id, std::string word) {
    auto answer = std::make_shared<std::optional<Answer<size_t>>>();
    auto told = [answer](machine::MachineDriver<Words>::Told t) { *answer = std::move(t.answer); };
    speaker(id).host.strand.Post([s = &speaker(id), word, told] {
      s->driver.Submit(word, {s->host.clock.Now(), s->host.clock.WallNow()}, told);
    });
    return answer;
  }
  Answer<size_t> Said(int id, std::string word) {
    auto answer = Say(id, word);
    EXPECT_TRUE(cluster.world().RunUntil([&] { return answer->has_value(); }));
    return **answer;
  }
  ErrorCode CodeOf(const Answer<size_t>& answer) {
    return answer ? ErrorCode::kNone : answer.error().code;
  }
  bool AllKnow(const Words::State& words) {
    return cluster.world().RunUntil(
        [&] {
          for (int id = 1; id <= 3; ++id) {
            if (!cluster.is_up(id) || speaker(id).driver.committed() != words) return false;
          }
          return true;
        },
        seconds(10));
  }
  void CutOffLeader() {
    for (int other : {2, 3}) {
      cluster.world().network().Cut("node-1", cluster.NameOf(other), sim::CutKind::kStalls);
    }
  }

  // Submits them in one turn of the leader's strand, and then runs `after` in the same turn.
  std::vector<Saying> SayTogether(const Words::State& words, Task0 after = [] {}) {
    std::vector<Saying> all(words.size());
    for (Saying& each : all) each = std::make_shared<std::optional<Answer<size_t>>>();
    speaker(1).host.strand.Post([s = &speaker(1), words, all, after = std::move(after)]() mutable {
      for (size_t i = 0; i < words.size(); ++i) {
        s->driver.Submit(words[i], {}, [answer = all[i]](auto told) { *answer = told.answer; });
      }
      after();
    });
    return all;
  }
  ErrorCode CodeOf(const Saying& saying) {
    EXPECT_TRUE(cluster.world().RunUntil([&] { return saying->has_value(); }));
    return CodeOf(saying->value_or(0));
  }
  using Batches = std::vector<Words::Entry>;
  Batches BatchesOf(int id) {
    Batches all;
    records::BatchRun run(Bytes::FromString(cluster.LogOf(id)));
    while (const auto batch = run.Next().value()) all.push_back(Words().Decode(batch->bytes));
    return all;
  }

  PartitionCluster cluster;
};

TEST_F(MachineOverPartition, AnswersWhenTheEntryIsCommitted) {
  ASSERT_TRUE(BecomesActive(1));
  auto answer = Said(1, "hello");
  ASSERT_TRUE(answer) << answer.error();
  EXPECT_EQ(*answer, 0u);
  EXPECT_EQ(CodeOf(Said(1, "hello")), ErrorCode::kDuplicateResource);
  EXPECT_EQ(CodeOf(Said(2, "other")), ErrorCode::kNotCoordinator);
}

TEST_F(MachineOverPartition, EveryReplicaFollowsTheState) {
  ASSERT_TRUE(BecomesActive(1));
  for (const char* word : {"a", "b", "c"}) ASSERT_TRUE(Said(1, word));
  EXPECT_TRUE(AllKnow({"a", "b", "c"}));
}

TEST_F(MachineOverPartition, TheNextLeaderGoesOnAndTheOldOneForgetsWhatWasNotCommitted) {
  ASSERT_TRUE(BecomesActive(1));
  ASSERT_TRUE(Said(1, "a"));
  CutOffLeader();
  auto lost = Say(1, "lost");
  cluster.world().RunFor(milliseconds(100));
  EXPECT_FALSE(lost->has_value());
  EXPECT_EQ(speaker(1).driver.tip(), (Words::State{"a", "lost"}));
  cluster.Fence(1);
  ASSERT_TRUE(BecomesActive(2));
  EXPECT_EQ(CodeOf(Said(2, "a")), ErrorCode::kDuplicateResource);
  ASSERT_TRUE(Said(2, "b"));
  cluster.world().network().HealAll();
  cluster.Unfence(1);
  ASSERT_TRUE(cluster.world().RunUntil([&] { return lost->has_value(); }));
  EXPECT_EQ(CodeOf(**lost), ErrorCode::kNotCoordinator);
  EXPECT_TRUE(AllKnow({"a", "b"}));
}

TEST_F(MachineOverPartition, ARestartedNodeFoldsTheWholeLogAgain) {
  ASSERT_TRUE(BecomesActive(1));
  for (const char* word : {"a", "b", "c"}) ASSERT_TRUE(Said(1, word));
  cluster.Kill(1, true);
  ASSERT_TRUE(BecomesActive(2));
  ASSERT_TRUE(Said(2, "d"));
  cluster.Start(1);
  EXPECT_TRUE(AllKnow({"a", "b", "c", "d"}));
  ASSERT_TRUE(cluster.Settle());
  cluster.Lead(1);
  ASSERT_TRUE(BecomesActive(1));
  EXPECT_EQ(Said(1, "e").value_or(0), 4u);
}

TEST_F(MachineOverPartition, ALeaderThatLeadsAgainInALaterEpochOpensAnew) {
  ASSERT_TRUE(BecomesActive(1));
  ASSERT_TRUE(Said(1, "a"));
  const int64_t epoch = speaker(1).driver.epoch();
  cluster.Lead(1);
  ASSERT_TRUE(cluster.world().RunUntil(
      [&] { return speaker(1).driver.is_active() && speaker(1).driver.epoch() > epoch; },
      seconds(5)));
  EXPECT_TRUE(Said(1, "b"));
  EXPECT_TRUE(AllKnow({"a", "b"}));
}

TEST_F(MachineOverPartition, WhatSomebodyElseWritesThereIsFoldedLikeTheRest) {
  ASSERT_TRUE(BecomesActive(1));
  speaker(1).host.strand.Post([&] {
    EXPECT_TRUE(cluster.node(1).partition.AppendNow(Words().Encode({"a"}), log::Origin::kClient));
  });
  ASSERT_TRUE(AllKnow({"a"}));
  EXPECT_EQ(Said(1, "b").value_or(0), 1u);
}

TEST_F(MachineOverPartition, NobodyWaitsLongForWhatIsNotCommitted) {
  ASSERT_TRUE(BecomesActive(1));
  CutOffLeader();
  EXPECT_EQ(CodeOf(Said(1, "late")), ErrorCode::kNotCoordinator);
  cluster.world().network().HealAll();
  EXPECT_TRUE(AllKnow({"late"}));
  EXPECT_TRUE(BecomesActive(1));
}

TEST_F(MachineOverPartition, TooMuchThatWaitsIsRefusedNotQueued) {
  ASSERT_TRUE(BecomesActive(1));
  CutOffLeader();
  std::vector<Saying> all;
  for (char c = 'a'; c < 'a' + 12; ++c) all.push_back(Say(1, std::string(1'000'000, c)));
  cluster.world().RunFor(milliseconds(100));
  EXPECT_FALSE(all.front()->has_value());
  ASSERT_TRUE(all.back()->has_value());
  EXPECT_EQ(CodeOf(**all.back()), ErrorCode::kThrottlingQuotaExceeded);
  cluster.world().network().HealAll();
  ASSERT_TRUE(cluster.world().RunUntil([&] { return all.front()->has_value(); }));
  EXPECT_TRUE(Said(1, "short"));
}

TEST_F(MachineOverPartition, EntriesOfOneTurnShareABatchAndEachGetsItsOwnResponse) {
  ASSERT_TRUE(BecomesActive(1));
  const auto all = SayTogether({"a", "b", "a", "c"});
  ASSERT_TRUE(AllKnow({"a", "b", "c"}));
  EXPECT_EQ(CodeOf(all[2]), ErrorCode::kDuplicateResource);
  ASSERT_EQ(CodeOf(all[3]), ErrorCode::kNone);
  EXPECT_EQ(***all[3], 2U);
  EXPECT_EQ(BatchesOf(2), (Batches{{"a", "b", "c"}}));
  EXPECT_EQ(speaker(2).driver.position(), speaker(1).driver.position());
}

TEST_F(MachineOverPartition, EntriesThatArriveDuringReplicationShareTheNextBatch) {
  ASSERT_TRUE(BecomesActive(1));
  CutOffLeader();
  std::vector<Saying> all;
  for (const char* word : {"a", "b", "c"}) {
    all.push_back(Say(1, word));
    cluster.world().RunFor(milliseconds(10));
  }
  EXPECT_EQ(BatchesOf(1), (Batches{{"a"}}));
  cluster.world().network().HealAll();
  EXPECT_EQ(CodeOf(all[1]), ErrorCode::kNone);
  EXPECT_EQ(cluster.node(1).partition.high_watermark(), Offset(3));
  ASSERT_TRUE(AllKnow({"a", "b", "c"}));
  EXPECT_EQ(BatchesOf(3), (Batches{{"a"}, {"b", "c"}}));
}

TEST_F(MachineOverPartition, ATransactionalEntryIsWrittenAtOnceInABatchOfItsOwn) {
  ASSERT_TRUE(BecomesActive(1));
  Offset end;
  SayTogether({"a", "b", "txn", "c", "d"}, [&] { end = cluster.node(1).partition.log()->end(); });
  ASSERT_TRUE(AllKnow({"a", "b", "txn", "c", "d"}));
  EXPECT_EQ(end, Offset(3));
  EXPECT_EQ(BatchesOf(2), (Batches{{"a", "b"}, {"txn"}, {"c", "d"}}));
}

TEST_F(MachineOverPartition, ADeposedLeaderNeverWritesItsPendingBatch) {
  ASSERT_TRUE(BecomesActive(1));
  CutOffLeader();
  Say(1, "written");
  cluster.world().RunFor(milliseconds(10));
  const Saying pending = Say(1, "pending");
  cluster.world().RunFor(milliseconds(10));
  cluster.Lead(1);
  EXPECT_EQ(CodeOf(pending), ErrorCode::kNotCoordinator);
  cluster.world().network().HealAll();
  ASSERT_TRUE(BecomesActive(1));
  EXPECT_TRUE(Said(1, "next"));
  EXPECT_TRUE(AllKnow({"written", "next"}));
}

TEST_F(MachineOverPartition, APendingBatchIsDroppedIfSomebodyElseTakesItsOffsets) {
  ASSERT_TRUE(BecomesActive(1));
  const auto all = SayTogether({"pending"}, [&] {
    EXPECT_TRUE(cluster.node(1).partition.AppendNow(Words().Encode({"a"}), log::Origin::kClient));
  });
  EXPECT_EQ(CodeOf(all[0]), ErrorCode::kNotCoordinator);
  EXPECT_TRUE(AllKnow({"a"}));
}

class MachineOverSmallBatches : public MachineOverPartition {
 protected:
  MachineOverSmallBatches() : MachineOverPartition({.max_batch_bytes = 1000}) {}
};

TEST_F(MachineOverSmallBatches, SharedBatchesRespectTheTopicsLimitAndNoEntryIsSplit) {
  ASSERT_TRUE(BecomesActive(1));
  const Words::State words = {std::string(400, 'a'), std::string(400, 'b'), std::string(400, 'c'),
                              std::string(2000, 'd'), "e"};
  SayTogether(words);
  ASSERT_TRUE(AllKnow(words));
  EXPECT_EQ(BatchesOf(2), (Batches{{words[0], words[1]}, {words[2]}, {words[3]}, {words[4]}}));
}

// The entries' timestamps are 0, so the partition refuses all of them.
class MachineOverRefusingLog : public MachineOverPartition {
 protected:
  MachineOverRefusingLog()
      : MachineOverPartition({.admission = {.timestamp_before_max_ms = 1000}}) {}
};

TEST_F(MachineOverRefusingLog, ARefusedBatchIsUndoneAndLaterEntriesAreRefusedAtOnce) {
  ASSERT_TRUE(BecomesActive(1));
  for (const Saying& each : SayTogether({"a", "b"})) {
    EXPECT_EQ(CodeOf(each), ErrorCode::kNotCoordinator);
  }
  ASSERT_TRUE(BecomesActive(1));
  EXPECT_EQ(CodeOf(Said(1, "a")), ErrorCode::kThrottlingQuotaExceeded);
  EXPECT_EQ(speaker(1).driver.tip(), Words::State());
}

}  // namespace
}  // namespace weir::partition
