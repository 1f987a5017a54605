// SPDX-License-Identifier: Apache-2.0
// A batch is corrupt on every replica, and an operator gives it up.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "client/driver/admin.h"
#include "common/base/concat.h"
#include "common/base/error_code.h"
#include "common/base/ids.h"
#include "common/host/task.h"
#include "common/metadata/internal_topics.h"
#include "common/records/batch.h"
#include "controller/controller.h"
#include "controller/decide/commands.h"
#include "controller/decide/draft.h"
#include "controller/decide/outcomes.h"
#include "proto/admin/admin.pb.h"
#include "proto/admin/coordinators.pb.h"
#include "storage/log/log.h"
#include "storage/storage_node.h"
#include "tests/cluster/cluster.h"
#include "tests/cluster/cluster_fixture.h"
#include "tests/kafka/coordinated/agent.h"
#include "tests/kafka/coordinated/member.h"
#include "tests/kafka/coordinated/transactor.h"
#include "tests/sim/file_tree.h"
#include "tests/sim/sim_bucket.h"
#include "tests/sim/sim_disk.h"

namespace weir::cluster {
namespace {

namespace coordinated = kafka::coordinated;
using admin::v1::AcceptLossRequest;
using admin::v1::AcceptLossResponse;
using std::chrono::seconds;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;

// Does to the record what an election does that goes on without some records.
struct SuspectLoss {
  static constexpr bool kIsOfFeature = true;
  PartitionId id;
  Offset from;
};

decide::Decision Decide(const metadata::Image& tip, const SuspectLoss& command,
                        machine::Now /*now*/) {
  decide::Draft draft(tip);
  metadata::Partition partition = *tip.partitions.Find(command.id);
  partition.AddSuspectedLoss(command.from, std::nullopt);
  draft.Change(command.id, partition);
  return std::move(draft).Finish(decide::Decided());
}

class AcceptLoss : public ClusterTest {
 protected:
  explicit AcceptLoss(ClusterShape shape = {.threads = 2}) : ClusterTest(1, std::move(shape)) {}

  void SetUp() override { ASSERT_TRUE(cluster_.Boot()); }

  void Create(int replicas, const Configs& configs = {}) {
    ASSERT_TRUE(cluster_.CreateTopic("orders", 1, replicas, configs));
    id_ = FirstPartitionOf("orders");
  }
  void SendEach(const Values& values) {
    for (const std::string& value : values) Send("orders", {value}, value);
  }
  [[nodiscard]] NodeId Leader() { return cluster_.metadata().partitions.Find(id_)->leader; }
  const log::Log& LogOn(const std::string& node) { return *cluster_.node(node)->Find(id_)->log(); }

  void FlipBit(const std::string& node, int64_t offset) {
    sim::SimDisk& disk = cluster_.world().process(node).disk();
    const std::string folder = Concat("partitions/", id_.topic.ToString(), '-', id_.index, '/');
    for (const std::string& file : disk.Files()) {
      if (!file.starts_with(folder) || !file.ends_with(".log")) continue;
      const std::string contents = disk.Contents(file);
      size_t at = 0;
      while (const auto header = records::ParseHeader(std::string_view(contents).substr(at))) {
        at += header->size();
        if (header->base_offset == Offset(offset)) disk.CorruptByte(file, at - 1);
      }
    }
  }
  // The nodes are stopped meanwhile, so that neither memory nor the journal has a copy.
  void Corrupt(std::initializer_list<int64_t> offsets,
               const std::string& spared_and_left_off = "") {
    cluster_.world().RunFor(seconds(1));
    std::vector<std::string> nodes = cluster_.node_names();
    // The others would wait for it if it led last.
    if (std::erase(nodes, spared_and_left_off) > 0) {
      ASSERT_TRUE(cluster_.Stop({spared_and_left_off}));
    }
    ASSERT_TRUE(cluster_.Stop(nodes));
    for (const std::string& node : nodes) {
      for (const int64_t offset : offsets) FlipBit(node, offset);
      cluster_.Restart(node);
    }
    cluster_.world().RunFor(seconds(20));
    ASSERT_NE(Leader(), kNoNode);
    for (const int64_t offset : offsets) {
      // NOLINTNEXTLINE(cppcoreguidelines-pro-type-const-cast): a read finds the corruption.
      const_cast<log::Log&>(LogOn(NameOf(Leader())))
          .Read(Offset(offset), Offset(offset + 1), 1,
                [](const auto& read) { EXPECT_FALSE(read); });
    }
    cluster_.world().RunFor(seconds(5));
  }

  std::string Findings() {
    std::string text;
    const auto health = Call<admin::v1::GetHealthResponse>(cluster_.admin(), "Cluster/GetHealth",
                                                           admin::v1::GetHealthRequest());
    for (const auto& each : health.findings()) text += each.reason() + ": " + each.message() + "\n";
    return text;
  }
  // Without a token, it is a preview.
  client::Outcome<AcceptLossResponse> Accept(std::optional<std::string> token = std::nullopt) {
    AcceptLossRequest request;
    request.set_all(true);
    request.set_validate_only(!token);
    request.set_consent_token(token.value_or(""));
    std::optional<client::Outcome<AcceptLossResponse>> outcome;
    cluster_.admin().Call<AcceptLossResponse>("Partitions/AcceptLoss", request,
                                              [&](auto answer) { outcome = std::move(answer); });
    cluster_.world().RunUntil([&] { return outcome.has_value(); }, seconds(120));
    return outcome.value();
  }
  // Returns what the preview has said.
  std::string AcceptAll() {
    const admin::v1::Effect effect = Accept().value().effect();
    const AcceptLossResponse accepted = Accept(effect.consent_token()).value();
    for (const auto& result : accepted.results()) EXPECT_EQ(result.problem(), "");
    cluster_.world().RunFor(seconds(45));
    EXPECT_THAT(Findings(), Not(HasSubstr("damaged_replica")));
    return effect.losses().empty() ? "" : effect.losses(0).description();
  }

  template <class T>
  T Run(host::Task<T> task) {
    std::optional<T> result;
    host::Spawn<T>(std::move(task), [&](T value) { result = std::move(value); });
    cluster_.world().RunUntil([&] { return result.has_value(); }, seconds(120));
    return std::move(result).value();
  }
  coordinated::Topic Orders() { return {"orders", FirstPartitionOf("orders").topic, 1}; }
  void Transact(coordinated::Transactor& producer, const std::string& value, bool commits) {
    if (!producer.is_ready()) host::Spawn(producer.Init());
    ASSERT_TRUE(cluster_.world().RunUntil([&] { return producer.is_ready(); }, kPatience));
    ASSERT_TRUE(Run(producer.Produce(Orders(), id_.index, {{value, value}})));
    ASSERT_TRUE(Run(commits ? producer.Commit() : producer.Abort()));
    cluster_.world().RunFor(seconds(1));
  }
  Values ReadCommitted() {
    Values values;
    Offset next(0);
    for (int attempt = 0; attempt < 100; ++attempt) {
      const auto fetched = Run(FetchCommitted(agent_, Orders(), id_.index, next));
      if (!fetched) continue;
      for (const auto& [offset, value] : fetched->values) values.push_back(value);
      next = fetched->next;
      if (next >= fetched->high_watermark) return values;
    }
    values.emplace_back("and it is stuck");
    return values;
  }
  // Another node copies the log from the leader, and then has the only replica.
  void MoveToNewReplica() {
    const NodeId target((Leader().value() % 3) + 1);
    admin::v1::ReassignPartitionsRequest request;
    auto& move = *request.add_moves();
    move.set_name("topics/orders/partitions/0");
    move.add_replicas(target.value());
    Change("Partitions/ReassignPartitions", request);
    ASSERT_TRUE(cluster_.world().RunUntil([&] { return Leader() == target; }, kPatience));
  }

  PartitionId id_;
  coordinated::Agent agent_{cluster_.client_process().host(), cluster_.kafka_bootstrap()};
};

TEST_F(AcceptLoss, KeepsTheIntactRecordsOfAnOnlyReplica) {
  Create(1);
  SendEach({"a", "b", "c", "d", "e", "f", "g"});
  Corrupt({0, 2, 3, 6});
  EXPECT_THAT(Findings(), HasSubstr("orders/0 at the offsets 0, 2 to 3, 6, because"));
  EXPECT_EQ(Accept("").error().AsRefusal().code, ErrorCode::kConsentRequired);
  EXPECT_EQ(AcceptAll(), "gives up the corrupt records of orders/0 at the offsets 0, 2 to 3, 6");
  EXPECT_THAT(Consume("orders"), ElementsAre("b", "e", "f"));
  SendEach({"h"});
  RestartAllNodes();
  EXPECT_EQ(LogOn(NameOf(Leader())).end(), Offset(8));
  MoveToNewReplica();
  EXPECT_THAT(ReadCommitted(), ElementsAre("b", "e", "f", "h"));
  EXPECT_EQ(AcceptAll(), "");
}

TEST_F(AcceptLoss, KeepsTheIntactRecordsOfAKilledCacheReplica) {
  Create(1, {{"weir.durability", "cache"}});
  SendEach({"a", "b", "c"});
  const std::string node = NameOf(Leader());
  cluster_.Kill(node);
  FlipBit(node, 1);
  cluster_.Restart(node);
  cluster_.world().RunFor(seconds(20));
  EXPECT_EQ(AcceptAll(), "gives up the corrupt records of orders/0 at the offsets 1");
  EXPECT_THAT(Consume("orders"), ElementsAre("a", "c"));
}

TEST_F(AcceptLoss, IsNotNeededToReadACacheReplicaAfterAPowerFailure) {
  Create(1, {{"weir.durability", "cache"}});
  SendEach({"a", "b", "c"});
  const std::string node = NameOf(Leader());
  FlipBit(node, 1);
  cluster_.world().process(node).PowerLoss();
  cluster_.Restart(node);
  cluster_.world().RunFor(seconds(20));
  EXPECT_THAT(Findings(), Not(HasSubstr("damaged_replica")));
  EXPECT_LE(LogOn(node).end(), Offset(1));
}

TEST_F(AcceptLoss, IsNotNeededIfALeaderLosesItsLogAndItsHighWatermarks) {
  Create(3);
  SendEach({"a", "b", "c"});
  const std::string leader = NameOf(Leader());
  std::vector<std::string> others = cluster_.node_names();
  std::erase(others, leader);
  for (const std::string& node : {others[0], others[1], leader}) ASSERT_TRUE(cluster_.Stop({node}));
  sim::SimDisk& disk = cluster_.world().process(leader).disk();
  sim::FileTree files = disk.Copy();
  ASSERT_TRUE(files.Remove(Concat("partitions/", id_.topic.ToString(), '-', id_.index)));
  disk.PutBack(files);
  disk.CorruptByte("replication-offset-checkpoint", 20);
  for (const std::string& node : {leader, others[0], others[1]}) {
    cluster_.Restart(node);
    cluster_.world().RunFor(seconds(15));
  }
  EXPECT_THAT(Consume("orders"), ElementsAre("a", "b", "c"));
}

TEST_F(AcceptLoss, IsNotNeededAgainAfterACompactedLogHasGoneOn) {
  Create(1, {{"cleanup.policy", "compact"}, {"max.compaction.lag.ms", "1000"}});
  SendEach({"a", "b", "a", "b"});
  cluster_.world().RunFor(seconds(60));
  const std::string node = NameOf(Leader());
  ASSERT_TRUE(LogOn(node).may_have_gaps());
  ASSERT_TRUE(cluster_.Stop({node}));
  sim::SimDisk& disk = cluster_.world().process(node).disk();
  sim::FileTree files = disk.Copy();
  ASSERT_TRUE(files.Remove(Concat("partitions/", id_.topic.ToString(), '-', id_.index)));
  disk.PutBack(files);
  cluster_.Restart(node);
  cluster_.world().RunFor(seconds(20));
  EXPECT_NE(AcceptAll(), "");
  ASSERT_TRUE(cluster_.Stop({node}));
  cluster_.Restart(node);
  cluster_.world().RunFor(seconds(20));
  EXPECT_THAT(Findings(), Not(HasSubstr("records_may_be_lost")));
}

TEST_F(AcceptLoss, HealsThreeReplicasWithTheSameCorruptBatch) {
  Create(3);
  SendEach({"a", "b", "c"});
  Corrupt({1});
  EXPECT_EQ(AcceptAll(), "gives up the corrupt records of orders/0 at the offsets 1");
  for (const std::string& node : cluster_.node_names()) {
    EXPECT_TRUE(LogOn(node).may_have_gaps()) << node;
  }
  cluster_.Kill(NameOf(Leader()));
  EXPECT_THAT(Consume("orders"), ElementsAre("a", "c"));
}

TEST_F(AcceptLoss, NamesAnOfflineReplicaAndSparesWhatItReturnsWith) {
  Create(3);
  SendEach({"a", "b", "c"});
  const std::string spared = NameOf(RecordOf("orders").replicas.back().node);
  Corrupt({1}, spared);
  const admin::v1::Effect effect = Accept().value().effect();
  ASSERT_EQ(effect.losses_size(), 1);
  EXPECT_THAT(effect.losses(0).description(),
              HasSubstr("may have them, but its replica is offline"));
  cluster_.Restart(spared);
  ASSERT_TRUE(cluster_.RunUntilHealthy(kPatience));
  EXPECT_TRUE(Accept(effect.consent_token()).value().effect().losses().empty());
  cluster_.world().RunFor(seconds(45));
  EXPECT_THAT(Consume("orders"), ElementsAre("a", "b", "c"));
}

TEST_F(AcceptLoss, AReassignmentSaysThatItMayDeleteTheLastIntactCopy) {
  Create(3);
  SendEach({"a", "b", "c"});
  Corrupt({1}, NameOf(RecordOf("orders").replicas.back().node));
  admin::v1::ReassignPartitionsRequest request;
  request.set_validate_only(true);
  auto& move = *request.add_moves();
  move.set_name("topics/orders/partitions/0");
  move.add_replicas(Leader().value());
  const auto preview = Call<admin::v1::ReassignPartitionsResponse>(
      cluster_.admin(), "Partitions/ReassignPartitions", request);
  ASSERT_EQ(preview.effect().losses_size(), 1);
  EXPECT_THAT(preview.effect().losses(0).description(), HasSubstr("the last intact copy"));
}

TEST_F(AcceptLoss, IsRefusedIfMoreIsCorruptThanThePreviewShowed) {
  Create(1);
  SendEach({"a", "b", "c", "d"});
  Corrupt({0});
  const std::string token = Accept().value().effect().consent_token();
  Corrupt({2});
  EXPECT_EQ(Accept(token).error().AsRefusal().code, ErrorCode::kConsentRequired);
  EXPECT_THAT(Findings(), HasSubstr("at the offsets 0, 2, because"));
}

TEST_F(AcceptLoss, ClearsOnlyTheSuspectedLossesThatItHasShown) {
  Create(3);
  const auto suspect = [&](int64_t from) {
    cluster_.active()->machine().Submit(SuspectLoss{id_, Offset(from)}, {}, [](const auto&) {});
    cluster_.world().RunFor(seconds(1));
  };
  suspect(5);
  const std::string token = Accept().value().effect().consent_token();
  suspect(9);
  cluster_.Kill(cluster_.Resolve("active controller").value());
  cluster_.world().RunFor(seconds(10));
  RestartAllNodes();
  EXPECT_EQ(Accept(token).error().AsRefusal().code, ErrorCode::kConsentRequired);
  EXPECT_THAT(Findings(), HasSubstr("records at the offsets 5 and above, 9 and above,"));
  EXPECT_THAT(AcceptAll(), HasSubstr("stops reporting that orders/0 may have lost"));
  EXPECT_THAT(Findings(), Not(HasSubstr("records_may_be_lost")));
}

TEST_F(AcceptLoss, KeepsATransactionAbortedWhoseMarkerIsLost) {
  Create(1);
  coordinated::Transactor producer(agent_, "till", seconds(600));
  Transact(producer, "aborted", false);
  Transact(producer, "committed", true);
  Transact(producer, "lost", true);
  Corrupt({1, 4});
  AcceptAll();
  EXPECT_THAT(ReadCommitted(), ElementsAre("committed"));
  Transact(producer, "later", true);
  MoveToNewReplica();
  Transact(producer, "last", true);
  EXPECT_THAT(ReadCommitted(), ElementsAre("committed", "later", "last"));
}

TEST_F(AcceptLoss, KeepsATransactionCommittedWhoseMarkerIsLost) {
  Create(1);
  coordinated::Transactor producer(agent_, "till", seconds(600));
  Transact(producer, "first", true);
  Transact(producer, "aborted", false);
  Transact(producer, "last", true);
  SendEach({"plain"});
  Corrupt({1, 5});
  AcceptAll();
  EXPECT_THAT(ReadCommitted(), ElementsAre("first", "last", "plain"));
  MoveToNewReplica();
  EXPECT_THAT(ReadCommitted(), ElementsAre("first", "last", "plain"));
}

TEST_F(AcceptLoss, LetsCompactionGoOn) {
  Create(1, {{"cleanup.policy", "compact"}, {"segment.ms", "60000"}});
  SendEach({"a", "b", "a", "c"});
  Corrupt({1});
  AcceptAll();
  cluster_.world().RunFor(seconds(120));
  EXPECT_THAT(Consume("orders"), ElementsAre("a", "c"));
}

TEST_F(AcceptLoss, LetsTheCoordinatorOfAnOnlyReplicaLoad) {
  Configure("cluster", {{"offsets.topic.replication.factor", "1"}});
  Create(1);
  SendEach({"a", "b", "c"});
  auto seek = Named<admin::v1::SeekGroupRequest>("groups/billing");
  seek.add_topics("orders");
  for (const int64_t offset : {1, 2, 3}) {
    seek.set_offset(offset);
    Call<admin::v1::SeekGroupResponse>(cluster_.admin(), "Groups/SeekGroup", seek);
  }
  id_ = metadata::HomeOf(cluster_.metadata(), metadata::kOffsetsTopic, "billing").value();
  ASSERT_EQ(cluster_.metadata().partitions.Find(id_)->replicas.size(), 1U);
  const auto committed = [&] {
    for (int attempt = 0; attempt < 20; ++attempt) {
      const auto bookmark = Run(FetchBookmark(agent_, "billing", Orders(), PartitionIndex(0)));
      if (bookmark) return bookmark->offset;
    }
    return Offset(-2);
  };
  Corrupt({LogOn(NameOf(Leader())).end().value() - 1});
  EXPECT_EQ(committed(), Offset(-2));
  EXPECT_THAT(AcceptAll(), HasSubstr("__consumer_offsets/"));
  EXPECT_EQ(committed(), Offset(2));
}

TEST_F(AcceptLoss, ForgetsATransactionThatALostRecordMayHaveOutdated) {
  Configure("cluster", {{"transaction.state.log.replication.factor", "1"}});
  Create(1);
  ASSERT_TRUE(cluster_.CreateTopic("bills", 1, 1, {}));
  const coordinated::Topic bills{"bills", FirstPartitionOf("bills").topic, 1};
  coordinated::Transactor producer(agent_, "till", seconds(600));
  Transact(producer, "before", true);
  ASSERT_TRUE(Run(producer.Produce(Orders(), PartitionIndex(0), {{"key", "half"}})));
  ASSERT_TRUE(Run(producer.Produce(bills, PartitionIndex(0), {{"key", "other half"}})));
  const PartitionId orders = id_;
  id_ = metadata::HomeOf(cluster_.metadata(), metadata::kTransactionsTopic, "till").value();
  // The last record adds the second partition.
  Corrupt({LogOn(NameOf(Leader())).end().value() - 1});
  EXPECT_THAT(AcceptAll(), HasSubstr("and all earlier records there"));
  id_ = orders;
  agent_.AlsoExpect(ErrorCode::kInvalidProducerIdMapping);
  EXPECT_FALSE(Run(producer.Commit()));
  cluster_.world().RunFor(seconds(60));
  EXPECT_THAT(Findings(), HasSubstr("hanging_transaction"));
  coordinated::Transactor successor(agent_, "till", seconds(600));
  Transact(successor, "after", true);
  EXPECT_THAT(ReadCommitted(), ElementsAre("before", "and it is stuck"));
}

class AcceptLossWithBucket : public AcceptLoss {
 protected:
  AcceptLossWithBucket() : AcceptLoss({.bucket = std::make_shared<sim::SimBucket>(1)}) {}
};

TEST_F(AcceptLossWithBucket, LetsUploadsGoOn) {
  Create(1, {{"remote.storage.enable", "false"}});
  SendEach({"a", "b", "c", "d"});
  Corrupt({1, 2});
  Configure(
      "topics/orders",
      {{"remote.storage.enable", "true"}, {"local.retention.ms", "1000"}, {"segment.ms", "60000"}});
  cluster_.world().RunFor(seconds(120));
  AcceptAll();
  ASSERT_TRUE(cluster_.world().RunUntil(
      [&] { return LogOn(NameOf(Leader())).start() == Offset(4); }, std::chrono::minutes(30)));
  EXPECT_THAT(Consume("orders"), ElementsAre("a", "d"));
}

}  // namespace
}  // namespace weir::cluster
