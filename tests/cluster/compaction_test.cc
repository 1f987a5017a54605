// SPDX-License-Identifier: Apache-2.0
// A compacted topic on three nodes, one of which is killed now and then: the logs shrink, and who
// reads from the start sees the last value of each key, at the offset where it was written. What
// was deleted stays so.
#include <gtest/gtest.h>

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "client/driver/admin.h"
#include "client/driver/consumer.h"
#include "client/driver/producer.h"
#include "storage/storage_node.h"
#include "tests/checker/replicas.h"
#include "tests/cluster/cluster.h"
#include "tests/cluster/consenting_call.h"

namespace weir::cluster {
namespace {

using std::chrono::seconds;

class Compaction : public testing::TestWithParam<uint64_t> {
 protected:
  Compaction()
      : cluster_(GetParam(), {.controllers = 3,
                              .nodes = 3,
                              .scrub = {.bytes_per_second = 1 << 20, .round_min = seconds(5)}}) {
    EXPECT_TRUE(cluster_.Boot()) << cluster_.Ailments();
    EXPECT_TRUE(cluster_.CreateTopic("states", 1, 3,
                                     {{"cleanup.policy", "compact"},
                                      {"min.insync.replicas", "2"},
                                      {"min.cleanable.dirty.ratio", "0.1"},
                                      {"delete.retention.ms", "1000"},
                                      {"internal.segment.bytes", "4096"}}));
    producer_ = std::make_unique<client::Producer>(
        cluster_.client_process().host(), cluster_.routing(), client::ProducerConfig{},
        [this](const client::effect::Settled& settled) {
          EXPECT_TRUE(settled.answer) << settled.answer.error();
          if (settled.answer) settled_ += settled.batch->records.size();
        });
  }

  sim::World& world() { return cluster_.world(); }

  void Send(const std::string& key, std::optional<Bytes> value) {
    ++written_;
    ASSERT_TRUE(
        producer_->Send(topic_, {.key = Bytes::FromString(key),
                                 .value = std::move(value),
                                 .timestamp = cluster_.client_process().host().clock.WallNow()}));
  }
  void Settle() {
    producer_->Flush();
    ASSERT_TRUE(
        world().RunUntil([&] { return settled_ == static_cast<size_t>(written_); }, seconds(60)));
  }
  // Keys from `first` on, of twenty.
  void Write(int count, int first = 0) {
    for (int i = 0; i < count; ++i) {
      std::string key = "key-" + std::to_string(first + i % (20 - first));
      last_[key] = std::to_string(written_) + std::string(50, '.');
      Send(key, Bytes::FromString(last_[key]));
    }
    Settle();
  }
  void Delete(int count) {
    for (int i = 0; i < count; ++i) {
      const std::string key = "key-" + std::to_string(i);
      last_.erase(key);
      Send(key, std::nullopt);
    }
    Settle();
  }

  // Of the first partition there.
  std::vector<log::Damage> Damages(const std::string& node) {
    const PartitionId first = cluster_.node(node)->image().partitions.begin()->first;
    return cluster_.node(node)->Find(first)->log()->damages();
  }

  std::string Findings() {
    std::optional<std::string> lines;
    cluster_.admin().Call<admin::v1::GetHealthResponse>(
        "Cluster/GetHealth", admin::v1::GetHealthRequest(), [&](const auto& health) {
          lines.emplace();
          for (const auto& each : health.value().findings()) {
            *lines += each.reason() + " " + each.subject() + "\n";
          }
        });
    EXPECT_TRUE(world().RunUntil([&] { return lines.has_value(); }, seconds(30)));
    return lines.value();
  }

  // The records that are left, and what they say in the end.
  size_t Read(std::map<std::string, std::string>* state, size_t* tombstones = nullptr) {
    size_t records = 0;
    Offset last(-1);
    std::optional<Answer<void>> ended;
    client::Consumer consumer(
        cluster_.client_process().host(), cluster_.routing(), {.topic = topic_, .until_end = true},
        {.records =
             [&](PartitionIndex, std::vector<client::ReadRecord> some) {
               for (const client::ReadRecord& record : some) {
                 EXPECT_GT(record.offset, last);
                 last = record.offset;
                 ++records;
                 if (!record.value) {
                   state->erase(record.key->ToString());
                   if (tombstones != nullptr) ++*tombstones;
                   continue;
                 }
                 // Records are numbered as they were written: compaction moves none.
                 EXPECT_EQ(std::stoll(record.value->ToString()), record.offset.value());
                 (*state)[record.key->ToString()] = record.value->ToString();
               }
             },
         .end = [&](Answer<void> how) { ended = std::move(how); }});
    consumer.Start();
    EXPECT_TRUE(world().RunUntil([&] { return ended.has_value(); }, seconds(60)));
    EXPECT_TRUE(ended && ended->has_value());
    return records;
  }

  Cluster cluster_;
  std::unique_ptr<client::Producer> producer_;
  std::map<std::string, std::string> last_;
  std::string topic_ = "states";
  int64_t written_ = 0;
  size_t settled_ = 0;
};

TEST_P(Compaction, KeepsTheLastValueOfEachKeyWhileNodesDie) {
  for (int round = 0; round < 4; ++round) {
    ASSERT_NO_FATAL_FAILURE(Write(400));
    world().RunFor(seconds(20));
    const std::string victim = "node-" + std::to_string(1 + round % 3);
    cluster_.Kill(victim);
    world().RunFor(seconds(1));
    ASSERT_NO_FATAL_FAILURE(Write(100));
    cluster_.Restart(victim);
    ASSERT_TRUE(cluster_.RunUntilHealthy(seconds(60))) << cluster_.Ailments();
  }
  world().RunFor(seconds(60));
  std::map<std::string, std::string> state;
  const size_t left = Read(&state);
  EXPECT_EQ(state, last_);
  EXPECT_LT(left, static_cast<size_t>(written_) / 4) << "nothing was compacted";
}

TEST_P(Compaction, BringsNoDeletedKeyBackWithAReplicaThatWasAway) {
  ASSERT_NO_FATAL_FAILURE(Write(200));
  world().RunFor(seconds(20));
  cluster_.Kill("node-3");
  world().RunFor(seconds(1));
  ASSERT_NO_FATAL_FAILURE(Delete(10));
  // Meanwhile the others compact again and again.
  for (int round = 0; round < 4; ++round) {
    ASSERT_NO_FATAL_FAILURE(Write(200, 10));
    world().RunFor(seconds(20));
  }
  cluster_.Restart("node-3");
  ASSERT_TRUE(cluster_.RunUntilHealthy(seconds(60))) << cluster_.Ailments();
  for (const std::string& words : checker::CompareReplicas(cluster_)) ADD_FAILURE() << words;
  // And once all have it behind them, it is forgotten.
  size_t tombstones = 1;
  for (int round = 0; round < 10 && tombstones > 0; ++round) {
    ASSERT_NO_FATAL_FAILURE(Write(200, 10));
    world().RunFor(seconds(30));
    std::map<std::string, std::string> state;
    tombstones = 0;
    Read(&state, &tombstones);
    EXPECT_EQ(state, last_);
  }
  EXPECT_EQ(tombstones, 0u);
  for (const std::string& words : checker::CompareReplicas(cluster_)) ADD_FAILURE() << words;
}

// Otherwise it would keep its gaps when an unclean election loses the records that replaced them.
TEST_P(Compaction, KnowsAfterACrashInARunThatTheRecordsItUsedAreCommitted) {
  ASSERT_NO_FATAL_FAILURE(Write(400));
  const PartitionId id = cluster_.metadata().partitions.begin()->first;
  const auto closed = [&] { return cluster_.node("node-1")->Find(id)->log()->ClosedSegments(); };
  const std::vector<log::ClosedSegment> before = closed();
  ASSERT_TRUE(world().RunUntil([&] { return closed().front() != before.front(); }));
  for (const std::string& name : cluster_.node_names()) cluster_.Kill(name);
  cluster_.Restart("node-1");
  ASSERT_TRUE(world().RunUntil([&] { return cluster_.node("node-1")->Find(id) != nullptr; }));
  EXPECT_GE(cluster_.node("node-1")->Find(id)->high_watermark(), before.back().end);
}

// Each replica has kept other records by then.
TEST_P(Compaction, IsNoHindranceToMending) {
  for (int round = 0; round < 3; ++round) {
    ASSERT_NO_FATAL_FAILURE(Write(150, round * 5));
    world().RunFor(seconds(20));
  }
  for (const std::string& name : cluster_.node_names()) {
    sim::SimDisk& disk = world().process(name).disk();
    std::vector<std::string> files;
    for (const std::string& file : disk.Files()) {
      if (file.starts_with("partitions/") && file.ends_with(".log")) files.push_back(file);
    }
    ASSERT_GT(files.size(), 1u) << "nothing is closed";
    const size_t size = disk.Contents(files.front()).size();
    // Where a checksum covers it: a flipped offset may look like one that compaction left.
    disk.CorruptByte(files.front(), size - 1 - world().chance().Below(20));
    EXPECT_TRUE(world().RunUntil([&] { return !Damages(name).empty(); }, seconds(60)));
    EXPECT_TRUE(world().RunUntil([&] { return Damages(name).empty(); }, seconds(60)))
        << name << ": " << Damages(name).front().what;
  }
  std::map<std::string, std::string> state;
  Read(&state);
  EXPECT_EQ(state, last_);
  for (const std::string& words : checker::CompareReplicas(cluster_)) ADD_FAILURE() << words;
}

TEST_P(Compaction, IsReportedWithTheDamageThatStopsItUntilTheRecordsAreDeleted) {
  topic_ = "alone";
  ASSERT_TRUE(cluster_.CreateTopic(topic_, 1, 1,
                                   {{"cleanup.policy", "compact,delete"},
                                    {"retention.ms", "60000"},
                                    {"internal.segment.bytes", "4096"}}));
  for (int i = 0; i < 5; ++i) ASSERT_NO_FATAL_FAILURE(Write(40));
  EXPECT_EQ(Findings(), "");
  for (const std::string& name : cluster_.node_names()) {
    sim::SimDisk& disk = world().process(name).disk();
    for (const std::string& file : disk.Files()) {
      if (file.ends_with("/00000000000000000000.log") && disk.Contents(file).size() > 100)
        disk.CorruptByte(file, 100);
    }
  }
  world().RunFor(seconds(40));
  EXPECT_EQ(
      Findings(),
      "damaged_replica topics/alone/partitions/0\ncompaction_failing topics/alone/partitions/0\n");
  for (const std::string& name : cluster_.controller_names()) cluster_.Kill(name);
  for (const std::string& name : cluster_.controller_names()) cluster_.Restart(name);
  while (Findings().contains("node")) world().RunFor(std::chrono::milliseconds(10));
  world().RunFor(std::chrono::milliseconds(50));
  EXPECT_TRUE(Findings().contains("damaged_replica"));
  world().RunFor(seconds(400));
  EXPECT_EQ(Findings(), "");
}

TEST_P(Compaction, LeavesALogThatANewReplicaCopiesAfterThePolicyBecameDelete) {
  ASSERT_NO_FATAL_FAILURE(Write(400));
  world().RunFor(seconds(40));
  ASSERT_NO_FATAL_FAILURE(Write(400));
  world().RunFor(seconds(40));
  admin::v1::UpdateConfigsRequest request;
  request.set_name("configs/topics/states");
  request.add_set()->set_key("cleanup.policy");
  request.mutable_set(0)->set_value("delete");
  bool is_set = false;
  CallWithConsent<admin::v1::UpdateConfigsResponse>(
      cluster_.admin(), "Configs/UpdateConfigs", request,
      [&](const auto& answer) { is_set = answer.has_value(); });
  ASSERT_TRUE(world().RunUntil([&] { return is_set; }, seconds(30)));
  // In the end, every replica is a copy that was made under the new policy.
  for (const std::string& name : cluster_.node_names()) {
    cluster_.Kill(name);
    world().RunFor(seconds(2));
    world().process(name).disk().Wipe();
    cluster_.Restart(name);
    ASSERT_TRUE(cluster_.RunUntilHealthy(seconds(60))) << cluster_.Ailments();
  }
  std::map<std::string, std::string> state;
  EXPECT_LT(Read(&state), static_cast<size_t>(written_)) << "nothing was compacted";
  EXPECT_EQ(state, last_);
}

// Its topic rests, and the segment is far from full.
TEST_P(Compaction, TakesNoLongerThanItMayThoughNothingComes) {
  ASSERT_TRUE(cluster_.CreateTopic(
      "rests", 1, 3, {{"cleanup.policy", "compact"}, {"max.compaction.lag.ms", "60000"}}));
  topic_ = "rests";
  ASSERT_NO_FATAL_FAILURE(Write(100));
  world().RunFor(seconds(120));
  std::map<std::string, std::string> state;
  EXPECT_EQ(Read(&state), 20u);
  EXPECT_EQ(state, last_);
}

INSTANTIATE_TEST_SUITE_P(Seeds, Compaction, testing::Range<uint64_t>(1, 6));

}  // namespace
}  // namespace weir::cluster
