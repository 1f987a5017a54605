// SPDX-License-Identifier: Apache-2.0
// Operations of a simulated cluster, through the admin API of its storage nodes, while records are
// written and every checker looks on.
#include <google/protobuf/text_format.h>
#include <gtest/gtest.h>

#include <algorithm>

#include "client/driver/admin.h"
#include "client/driver/consumer.h"
#include "controller/decide/limits.h"
#include "proto/admin/operations.pb.h"
#include "tests/checker/everything.h"
#include "tests/checker/replicas.h"
#include "tests/workload/producing.h"

namespace weir::cluster {
namespace {

using std::chrono::minutes;
using std::chrono::seconds;
namespace v1 = weir::admin::v1;

constexpr char kSlowly[] = "pace { bytes_per_second: 4096 moves_per_node: 1 }";

// Node 4 has nothing of topic t, whose eight partitions have three replicas.
class Operations : public testing::TestWithParam<uint64_t> {
 protected:
  void SetUp() override {
    ASSERT_TRUE(cluster_.Boot()) << cluster_.Ailments();
    world().Observe([this] { everything_.Look(); });
    CreateLopsided("t");
    Produce("fast-", 200);
    world().RunFor(seconds(5));
    producers_.back()->End();
    Produce("slow-", 5);
  }

  void TearDown() override {
    for (const auto& producer : producers_) producer->End();
    EXPECT_TRUE(world().RunUntil(
        [this] { return std::ranges::all_of(producers_, &workload::Producing::idle); },
        minutes(3)));
    world().RunFor(seconds(5));
    ReadBack();
    EXPECT_GT(history_.acknowledged(), 500u);
    for (const std::string& words : history_.Judge()) ADD_FAILURE() << words;
    for (const std::string& words : checker::CompareReplicas(cluster_)) ADD_FAILURE() << words;
    for (const std::string& words : cluster_.failures()) ADD_FAILURE() << words;
    everything_.LookInFull();
    for (const auto& words : everything_.findings().all()) ADD_FAILURE() << words;
    EXPECT_TRUE(image().moves.empty());
    for (const auto& [id, partition] : image().partitions) EXPECT_EQ(partition.replicas.size(), 3u);
    world().Observe({});
  }

  sim::World& world() { return cluster_.world(); }
  const metadata::Image& image() const { return everything_.newest(); }

  void Produce(const std::string& prefix, int rate) {
    const workload::ProducingShape shape{
        .topic = "t", .keys = 100, .key_prefix = prefix, .rate = rate};
    producers_.push_back(
        std::make_unique<workload::Producing>(cluster_, cluster_.routing(), shape, history_));
    producers_.back()->Begin();
  }

  void ReadBack() {
    bool has_ended = false;
    auto found = [&](PartitionIndex partition, std::vector<client::ReadRecord> records) {
      for (const client::ReadRecord& each : records)
        history_.Found(partition, each.offset, each.key->ToString(), each.value->ToString());
    };
    client::Consumer consumer(
        cluster_.client_process().host(), cluster_.routing(), {.topic = "t", .until_end = true},
        {.records = found, .end = [&](Answer<void> how) { has_ended = how.has_value(); }});
    consumer.Start();
    EXPECT_TRUE(world().RunUntil([&] { return has_ended; }, minutes(2)));
  }

  // With the request as text. The words of a refusal, or "".
  std::string Try(const std::string& method, const std::string& text,
                  google::protobuf::Message* response = nullptr) {
    std::string name = "weir.admin.v1." + method;
    std::ranges::replace(name, '/', '.');
    const auto* rpc = google::protobuf::DescriptorPool::generated_pool()->FindMethodByName(name);
    const std::unique_ptr<google::protobuf::Message> request(
        google::protobuf::MessageFactory::generated_factory()
            ->GetPrototype(rpc->input_type())
            ->New());
    EXPECT_TRUE(google::protobuf::TextFormat::ParseFromString(text, request.get()));
    std::optional<client::Outcome<Bytes>> told;
    cluster_.routing().Call(
        "/weir.admin.v1." + method, {Bytes::FromString(request->SerializeAsString())},
        {.attempt = seconds(5)}, [&](client::Outcome<Bytes> answer) { told = std::move(answer); });
    if (!world().RunUntil([&] { return told.has_value(); }, minutes(2))) return "no answer";
    if (!*told) return told->error().message;
    if (response) EXPECT_TRUE(response->ParseFromString((*told)->ToString()));
    return "";
  }
  template <class Response>
  Response Ask(const std::string& method, const std::string& text) {
    Response response;
    EXPECT_EQ(Try(method, text, &response), "");
    return response;
  }

  void CreateLopsided(const std::string& topic, int partitions = 8) {
    std::string text = "topic: '" + topic + "' configs { key: 'min.insync.replicas' value: '2' }";
    for (int i = 0; i < partitions; ++i) text += " assignments { replicas: [1, 2, 3] }";
    EXPECT_EQ(Try("Topics/CreateTopic", text), "");
  }
  v1::RebalanceResponse Rebalance(const std::string& text) {
    return Ask<v1::RebalanceResponse>("Operations/Rebalance", text);
  }
  v1::GetOperationResponse First() {
    return Ask<v1::GetOperationResponse>("Operations/GetOperation", "name: 'operations/1'");
  }
  v1::Operation AwaitEnd() {
    for (int i = 0; i < 600 && !First().operation().done(); ++i) world().RunFor(seconds(1));
    return First().operation();
  }
  // Two copies have arrived, and the third has begun.
  void RebalanceHalf() {
    Rebalance(kSlowly);
    ASSERT_TRUE(world().RunUntil([this] { return Replicas()[3] == 3; }, minutes(2)));
  }

  std::vector<int> Replicas() const {
    std::vector<int> counts(4);
    for (const auto& [id, partition] : image().partitions) {
      for (const auto& replica : partition.replicas)
        ++counts[static_cast<size_t>(replica.node.value() - 1)];
    }
    return counts;
  }

  Cluster cluster_{GetParam(), {.controllers = 3, .nodes = 4}};
  checker::Everything everything_{cluster_};
  checker::History history_;
  std::vector<std::unique_ptr<workload::Producing>> producers_;
};

TEST_P(Operations, AReplicationFactorChangesInOneOperation) {
  CreateLopsided("resized");
  const auto change = [&](int factor) {
    const std::string request =
        "topics { name: 'topics/resized' replication_factor: " + std::to_string(factor) + " } ";
    v1::RebalanceResponse preview;
    Try("Operations/ChangeReplication", request + "validate_only: true", &preview);
    v1::ChangeReplicationRequest consent;
    consent.set_consent_token(preview.effect().consent_token());
    return Try("Operations/ChangeReplication", request + consent.ShortDebugString());
  };
  EXPECT_TRUE(change(5).contains("fewer than 5 nodes"));
  const std::vector<int> before = Replicas();
  for (const auto& [factor, added] : {std::pair(4, 8), std::pair(2, -8), std::pair(3, 0)}) {
    ASSERT_EQ(change(factor), "");
    ASSERT_TRUE(
        world().RunUntil([&] { return image().rebalance == metadata::kNoOperation; }, minutes(2)));
    const std::vector<int> after = Replicas();
    EXPECT_EQ(after[0], before[0]);
    EXPECT_EQ(after[1] + after[2] + after[3], before[1] + before[2] + before[3] + added);
    EXPECT_GE(after[3], 2);
  }
}

TEST_P(Operations, ARebalanceDoesWhatItsPlanSaysAtItsPace) {
  const v1::RebalancePlan plan = Rebalance(std::string(kSlowly) + " validate_only: true").plan();
  EXPECT_EQ(plan.copy_count(), 6);
  EXPECT_GT(plan.copy_bytes(), 30'000);
  EXPECT_GT(plan.nodes(0).before().in_bytes_per_second(), 0);
  EXPECT_EQ(Rebalance(kSlowly).operation(), "operations/1");
  const v1::Operation ended = AwaitEnd();
  EXPECT_EQ(ended.state(), "succeeded");
  EXPECT_EQ(ended.progress().done_bytes(), ended.progress().total_bytes());
  EXPECT_GT(ended.end_time_ms() - ended.start_time_ms(), plan.duration_ms() / 2);
  EXPECT_EQ(Ask<v1::ListNodesResponse>("Nodes/ListNodes",
                                       "filter: 'replica_count = 6 AND leader_count = 2'")
                .nodes_size(),
            4);
  EXPECT_EQ(Rebalance("").operation(), "");
}

TEST_P(Operations, ARebalanceOutlivesEveryController) {
  const std::string request = std::string(kSlowly) + " request_id: '0123456789abcdef'";
  Rebalance(request);
  world().RunFor(world().chance().Between(seconds(0), seconds(2)));
  cluster_.Kill(*cluster_.Resolve("active controller"));
  EXPECT_EQ(Rebalance(request).operation(), "operations/1");
  ASSERT_FALSE(First().operation().done());
  for (const std::string& name : cluster_.controller_names()) {
    if (cluster_.controller(name)) cluster_.PowerLoss(name);
  }
  for (const std::string& name : cluster_.controller_names()) cluster_.Restart(name);
  EXPECT_EQ(AwaitEnd().state(), "succeeded");
  EXPECT_EQ(Replicas(), std::vector(4, 6));
}

TEST_P(Operations, ARebalanceWaitsForATargetThatComesBack) {
  RebalanceHalf();
  cluster_.PowerLoss("node-4");
  world().RunFor(seconds(20));
  EXPECT_TRUE(First().operation().note().ends_with("waits for node 4, which is away"));
  EXPECT_EQ(First().moving_size(), 1);
  cluster_.Restart("node-4");
  EXPECT_EQ(AwaitEnd().state(), "succeeded");
  EXPECT_EQ(Replicas(), std::vector(4, 6));
}

TEST_P(Operations, ARebalanceGivesUpATargetThatStaysAway) {
  RebalanceHalf();
  cluster_.Kill("node-4");
  const v1::Operation ended = AwaitEnd();
  EXPECT_EQ(ended.state(), "failed");
  EXPECT_EQ(ended.progress().failed_count(), 4);
  EXPECT_TRUE(ended.note().contains("node 4 stayed away")) << ended.note();
  EXPECT_TRUE(Try("Operations/Rebalance", "").contains("'weir node decommission 4'"));
  cluster_.Restart("node-4");
}

TEST_P(Operations, ARebalanceSkipsATopicThatIsDeleted) {
  CreateLopsided("u");
  Rebalance(kSlowly);
  ASSERT_TRUE(world().RunUntil(
      [this] {
        return std::ranges::any_of(image().partitions, [this](const auto& each) {
          return each.second.is_moving() && each.first.topic == image().TopicNamed("u")->id;
        });
      },
      minutes(2)));
  EXPECT_EQ(Try("Topics/DeleteTopic", "name: 'topics/u'"), "");
  const v1::Operation ended = AwaitEnd();
  EXPECT_EQ(ended.state(), "succeeded");
  EXPECT_GT(ended.progress().skipped_count(), 0);
}

TEST_P(Operations, ARebalanceIsCancelledInMidWayAndTheNextGoesOn) {
  RebalanceHalf();
  EXPECT_TRUE(Try("Operations/Rebalance", "").contains("'weir operation cancel 1'"));
  EXPECT_EQ(Try("Operations/CancelOperation", "name: 'operations/1'"), "");
  cluster_.Kill(*cluster_.Resolve("active controller"));
  EXPECT_EQ(AwaitEnd().state(), "cancelled");
  EXPECT_LE(Replicas()[3], 3);
  Rebalance(kSlowly);
  EXPECT_EQ(Try("Operations/UpdateOperation",
                "operation { name: 'operations/2' } update_mask { paths: 'pace' }"),
            "");
  world().RunFor(seconds(3));
  EXPECT_EQ(Replicas(), std::vector(4, 6));
  const auto page = Ask<v1::ListOperationsResponse>(
      "Operations/ListOperations",
      "page_size: 1 filter: 'state != cancelled' read_mask { paths: 'operations.name' }");
  ASSERT_EQ(page.operations_size(), 1);
  EXPECT_EQ(page.operations(0).ShortDebugString(), "name: \"operations/2\"");
}

TEST_P(Operations, ARebalanceIsRefusedWhileANodeDoesNotSayItsLoad) {
  world().network().Cut(*cluster_.Resolve("active controller"), "node-4", sim::CutKind::kStalls);
  const std::string refusal = Try("Operations/Rebalance", "");
  EXPECT_TRUE(refusal.starts_with("node 4 does not say what its replicas weigh")) << refusal;
  world().network().HealAll();
  EXPECT_TRUE(image().operations.empty());
}

TEST_P(Operations, ANodeThatWentTooEarlyIsDecommissionedAndRemoved) {
  cluster_.Kill("node-1");
  EXPECT_EQ(
      Ask<v1::DecommissionNodeResponse>("Nodes/DecommissionNode", "name: 'nodes/1'").operation(),
      "operations/1");
  cluster_.Kill(*cluster_.Resolve("active controller"));
  EXPECT_EQ(AwaitEnd().progress().done_count(), 8);
  EXPECT_EQ(Replicas(), (std::vector{0, 8, 8, 8}));
  world().RunFor(seconds(20));
  EXPECT_EQ(Try("Nodes/RemoveNode", "name: 'nodes/1' validate_only: true"), "");
  EXPECT_EQ(Try("Nodes/RemoveNode", "name: 'nodes/1'"), "");
}

TEST_P(Operations, AnEmptyNodeIsGivenTheNextPartitionThatIsMade) {
  EXPECT_EQ(Try("Topics/CreateTopic", "topic: 'u' partition_count: 1"), "");
  EXPECT_EQ(Replicas()[3], 1);
}

TEST_P(Operations, WhatIsRefusedOrOnlyJudgedChangesNothing) {
  const std::vector<std::array<std::string, 3>> refused = {
      {"GetOperation", "name: 'operations/7'", "there is no operation 7"},
      {"GetOperation", "name: 'operations/-1'", "it should be operations/{id}"},
      {"CancelOperation", "name: 'operations/9223372036854775807'", "there is no operation"},
      {"CancelOperation", "name: 'nodes/1'", "it should be operations/{id}"},
      {"UpdateOperation", "operation { name: 'operations/1' } update_mask { paths: 'kind' }",
       "only pace"},
      {"ListOperations", "page_token: '1:x'", "page_token is not one"},
      {"Rebalance", "pace { bytes_per_second: -1 }", "1024 bytes a second or more"},
      {"Rebalance", "pace { moves_per_node: 101 }", "1 to 100"},
      {"Rebalance", "tolerance_percent: -5", "1 to 100"},
      {"Rebalance", "request_id: 'x'", "16 bytes"},
      {"Rebalance", "max_copy_bytes: 0", "and 0 were approved"}};
  for (const auto& [method, request, words] : refused) {
    EXPECT_TRUE(Try("Operations/" + method, request).contains(words)) << request;
  }
  EXPECT_TRUE(image().operations.empty());
  // A refusal is remembered in the log; what is only judged is not.
  const LogIndex before = image().index;
  const std::map<std::string, std::string> judged = {
      {"Topics/DeleteTopic", "name: 'topics/t' request_id: '0123456789abcdef'"},
      {"Nodes/DrainNode", "name: 'nodes/1'"},
      {"Nodes/DecommissionNode", "name: 'nodes/1'"},
      {"Cluster/RemoveController", "controller_id: 2"},
      {"Cluster/TransferLeadership", "controller_id: -1"},
      {"Partitions/ReassignPartitions", "moves { name: 'topics/t/partitions/0' replicas: 4 }"},
      {"Operations/Rebalance", ""}};
  for (const auto& [method, request] : judged)
    EXPECT_EQ(Try(method, request + " validate_only: true"), "");
  world().RunFor(seconds(1));
  EXPECT_EQ(image().index, before);
}

TEST_P(Operations, EveryMethodRefusesTheRequestIdOfADifferentRequest) {
  const std::string id = " request_id: '0123456789abcdef'";
  const std::string first = "name: 'nodes/4'" + id;
  ASSERT_EQ(Try("Nodes/UndrainNode", first), "");
  const std::map<std::string, std::string> others = {
      {"Cluster/AddController",
       "controller_id: 9 directory_id: '0123456789abcdef' endpoint: 'c:1'"},
      {"Cluster/RemoveController", "controller_id: 9"},
      {"Configs/UpdateConfigs", "name: 'configs/topics/t' reset: 'retention.ms'"},
      {"Features/UpgradeFeature", "name: 'features/metadata' level: 4"},
      {"Nodes/DecommissionNode", "name: 'nodes/4'"},
      {"Nodes/DrainNode", "name: 'nodes/4'"},
      {"Nodes/RemoveNode", "name: 'nodes/4'"},
      {"Nodes/UndrainNode", "name: 'nodes/3'"},
      {"Operations/CancelOperation", "name: 'operations/1'"},
      {"Operations/ChangeReplication", "topics { name: 'topics/t' replication_factor: 4 }"},
      {"Operations/Rebalance", ""},
      {"Operations/UpdateOperation",
       "operation { name: 'operations/1' pace { moves_per_node: 1 } }"},
      {"Partitions/CancelReassignments", "names: 'topics/t/partitions/0'"},
      {"Partitions/ElectLeaders", "names: 'topics/t/partitions/0' election: ELECTION_PREFERRED"},
      {"Partitions/ReassignPartitions", "moves { name: 'topics/t/partitions/0' replicas: 4 }"},
      {"Topics/AddPartitions", "name: 'topics/t' partition_count: 9"},
      {"Topics/CreateTopic", "topic: 'u'"},
      {"Topics/DeleteTopic", "name: 'topics/t'"}};
  for (const auto* file : {v1::Node::descriptor()->file(), v1::Operation::descriptor()->file()}) {
    for (int s = 0; s < file->service_count(); ++s) {
      for (int m = 0; m < file->service(s)->method_count(); ++m) {
        const auto* rpc = file->service(s)->method(m);
        if (!rpc->input_type()->FindFieldByName("request_id")) continue;
        const std::string method = rpc->service()->name() + "/" + rpc->name();
        ASSERT_TRUE(others.contains(method)) << method;
        const std::string refusal = Try(method, others.at(method) + id);
        EXPECT_TRUE(refusal.contains("with this request_id already")) << method << ": " << refusal;
      }
    }
  }
  cluster_.Kill(*cluster_.Resolve("active controller"));
  EXPECT_EQ(Try("Nodes/UndrainNode", first), "");
  EXPECT_NE(Try("Nodes/DrainNode", first), "");
}

TEST_P(Operations, CreateTopicTakesZeroAndMinusOneForTheDefault) {
  ASSERT_EQ(Try("Configs/UpdateConfigs",
                "name: 'configs/cluster' set { key: 'num.partitions' value: '2' }"),
            "");
  for (const char* partitions : {"0", "-1"}) {
    for (const char* replicas : {"0", "-1"}) {
      const std::string text = std::string("topic: 'u' validate_only: true partition_count: ") +
                               partitions + " replication_factor: " + replicas;
      const v1::Topic topic = Ask<v1::CreateTopicResponse>("Topics/CreateTopic", text).topic();
      EXPECT_EQ(topic.partition_count(), 2) << text;
      EXPECT_EQ(topic.replication_factor(), 3) << text;
      EXPECT_EQ(Try("Topics/CreateTopic", text + " assignments { replicas: 1 }"), "");
    }
  }
}

INSTANTIATE_TEST_SUITE_P(Seeds, Operations, testing::Range<uint64_t>(1, 4));

using LargeOperations = Operations;

TEST_P(LargeOperations, APlanOfSeveralEntriesIsCarriedOutWhole) {
  CreateLopsided("u", 3300);
  const int moves = Rebalance("leaders_only: true tolerance_percent: 1").plan().move_count();
  ASSERT_GT(moves, static_cast<int>(decide::kPlannedMovesMax));
  EXPECT_EQ(AwaitEnd().progress().done_count(), moves);
  EXPECT_EQ(Try("Topics/DeleteTopic", "name: 'topics/u'"), "");
}

INSTANTIATE_TEST_SUITE_P(Seeds, LargeOperations, testing::Values(1));

}  // namespace
}  // namespace weir::cluster
