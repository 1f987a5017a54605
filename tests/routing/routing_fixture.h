// SPDX-License-Identifier: Apache-2.0
// A simulated cluster with the topics events and copies, for tests of running routes.
#pragma once

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/edge/methods.h"
#include "common/metadata/image.h"
#include "common/metadata/route.h"
#include "common/records/batch_builder.h"
#include "proto/admin/routes.pb.h"
#include "proto/node/routing.pb.h"
#include "storage/features/routes/methods.h"
#include "storage/storage_node.h"
#include "tests/cluster/cluster_fixture.h"

namespace weir::route {

class RoutingTest : public cluster::ClusterTest {
 protected:
  explicit RoutingTest(cluster::ClusterShape shape = {.controllers = 1, .threads = 2})
      : ClusterTest(7, std::move(shape)) {}

  void SetUp() override {
    ASSERT_TRUE(cluster_.Boot());
    Configure("cluster", {{"offsets.topic.num.partitions", "1"}});
    CreateTopic("events");
    CreateTopic("copies");
  }

  void CreateTopic(const std::string& topic, const Configs& configs = {}, int replicas = 2) {
    ASSERT_TRUE(cluster_.CreateTopic(topic, 1, replicas, configs));
    ASSERT_TRUE(changes_.AwaitNodes());
  }
  void Trim(const std::string& topic) {
    auto request = Named<admin::v1::TrimRecordsRequest>("topics/" + topic);
    request.set_end(true);
    Call<admin::v1::TrimRecordsResponse>(cluster_.admin(), "Records/TrimRecords", request);
  }

  // It copies all of events, and is named after its target.
  static admin::v1::CreateRouteRequest RouteTo(const std::string& target) {
    auto request = Named<admin::v1::CreateRouteRequest>("routes/" + target);
    request.set_source("events");
    request.set_from_beginning(true);
    admin::v1::RouteRule* rule = request.add_rules();
    rule->set_pattern("{}");
    rule->set_target(target);
    return request;
  }
  void CreateRoute(const std::string& target = "copies") {
    Change("Routes/CreateRoute", RouteTo(target));
  }

  template <class Condition>
  admin::v1::Route AwaitRoute(const std::string& name, Condition holds) {
    const Instant deadline = cluster_.world().now() + kPatience;
    while (true) {
      cluster_.world().RunFor(std::chrono::milliseconds(100));
      const auto described = Call<admin::v1::GetRouteResponse>(
          cluster_.admin(), "Routes/GetRoute", Named<admin::v1::GetRouteRequest>("routes/" + name));
      if (holds(described.route())) return described.route();
      if (cluster_.world().now() < deadline) continue;
      ADD_FAILURE() << "the route stays as it is: " << described.ShortDebugString();
      return described.route();
    }
  }
  admin::v1::RouteCounts AwaitCaughtUp(const std::string& name = "copies") {
    const auto has_caught_up = [](const admin::v1::Route& route) {
      return route.state() == admin::v1::Route::STATE_RUNNING && route.lag() == 0 &&
             route.unknown_partition_count() == 0;
    };
    return AwaitRoute(name, has_caught_up).counts();
  }
  void AwaitStuck(const std::string& reason, const std::string& name = "copies") {
    AwaitRoute(name, [&](const auto& route) { return route.stuck_reason().contains(reason); });
  }

  // The message of the finding about the route copies, after it has had time to be reported.
  std::string StuckFinding() {
    cluster_.world().RunFor(std::chrono::seconds(8));
    const auto health = Call<admin::v1::GetHealthResponse>(cluster_.admin(), "Cluster/GetHealth",
                                                           admin::v1::GetHealthRequest());
    for (const admin::v1::Finding& each : health.findings()) {
      if (each.reason() == "route_stuck" && each.subject() == "routes/copies")
        return each.message();
    }
    return "";
  }

  void Produce(const Values& values, std::optional<std::string> key = "key", int64_t age_ms = 0) {
    Send("events", values, std::move(key), age_ms);
  }
  Values Read(const std::string& topic = "copies") { return Consume(topic); }

  const log::Producers& ProducersOfCopies() {
    storage::StorageNode* leader = cluster_.node(NameOf(RecordOf("copies").leader));
    return leader->Find(FirstPartitionOf("copies"))->log()->producers();
  }
  // Its only replica is then on the node that had none.
  void MoveCopies() {
    NodeId node(1);
    while (RecordOf("copies").ReplicaOn(node) != nullptr) ++node;
    admin::v1::ReassignPartitionsRequest request;
    auto* move = request.add_moves();
    move->set_name("topics/copies/partitions/0");
    move->add_replicas(node.value());
    Call<admin::v1::ReassignPartitionsResponse>(cluster_.admin(), "Partitions/ReassignPartitions",
                                                request);
    ASSERT_TRUE(cluster_.world().RunUntil([&] { return RecordOf("copies").leader == node; }));
    ASSERT_TRUE(changes_.AwaitNodes());
  }
  // What a deposed leader of the source sends long after: the record at offset 0.
  void AppendLate(ProducerId producer) {
    records::BatchBuilder builder;
    builder.Add({0}, "key", "late");
    builder.SetProducer(producer, ProducerEpoch(0), 1);
    node::v1::AppendRoutedRequest request;
    request.set_route("copies");
    request.set_route_created_in(cluster_.metadata().routes.Find("copies")->created_in.value());
    request.set_records(builder.Build().ToString());
    auto* batch = request.add_batches();
    batch->set_topic_id(FirstPartitionOf("copies").topic.ToBytes());
    batch->set_size_bytes(std::ssize(request.records()));
    bool is_answered = false;
    cluster_.client_process().host().network.Call(
        NameOf(RecordOf("copies").leader) + ":9293", node::v1::Routing::kAppendRouted.name,
        edge::Encode(request), kPatience, [&](const host::CallStatus& status, const Bytes& bytes) {
          node::v1::AppendRoutedResponse response;
          is_answered = true;
          ASSERT_TRUE(status.ok() && edge::Decode(bytes, &response)) << status.message;
          EXPECT_EQ(response.results(0).error_message(), "");
        });
    ASSERT_TRUE(cluster_.world().RunUntil([&] { return is_answered; }));
  }
  // Returns what the target has after its records were deleted, and a late append has come.
  Values AppendLateToNewReplica() {
    CreateRoute();
    Produce({"1", "2"});
    AwaitCaughtUp();
    const ProducerId producer = ProducersOfCopies().by_id().begin()->first;
    Trim("copies");
    MoveCopies();
    RestartAllNodes();
    AppendLate(producer);
    return Read();
  }

  // A power failure keeps a random part of what is not synced, so it may take several attempts.
  void LoseSourceRecords(const std::function<void()>& before_loss) {
    for (int attempt = 0; attempt < 30; ++attempt) {
      DeleteTopic("events");
      CreateTopic("events", {{"weir.durability", "cache"}}, /*replicas=*/1);
      Produce(Values(20, std::string(1000, 'x')));
      before_loss();
      RestartAllNodes();
      if (Read("events").empty()) return;
    }
    FAIL() << "the source keeps its records";
  }

  // Each of these returns what the target has in the end.
  // The source compresses the value, and has the same max.message.bytes as the target.
  Values RouteCompressed(const std::string& value) {
    Configure("topics/events", {{"compression.type", "gzip"}});
    Produce({value});
    for (const char* topic : {"topics/events", "topics/copies"}) {
      Configure(topic, {{"max.message.bytes", "1000"}});
    }
    CreateRoute();
    cluster_.world().RunFor(std::chrono::seconds(3));
    return Read();
  }
  Values RouteWithPattern(const std::string& pattern, const Values& events) {
    auto request = RouteTo("copies");
    request.mutable_rules(0)->set_pattern(pattern);
    Change("Routes/CreateRoute", request);
    Produce(events);
    AwaitCaughtUp();
    return Read();
  }
  // The route starts at the end of its source, which then loses all records, and gets "new".
  Values RouteAfterLossBeforeItsStart() {
    LoseSourceRecords([this] {
      if (cluster_.metadata().routes.Contains("copies")) {
        Change("Routes/DeleteRoute", Named<admin::v1::DeleteRouteRequest>("routes/copies"));
      }
      auto request = RouteTo("copies");
      request.set_from_beginning(false);
      Change("Routes/CreateRoute", request);
      AwaitCaughtUp();
    });
    Produce({"new"});
    cluster_.world().RunFor(std::chrono::seconds(5));
    return Read();
  }

  admin::v1::RouteCounts RouteTrimmedSource() {
    Produce({"1", "2"});
    Trim("events");
    Produce({"3"});
    CreateRoute();
    return AwaitCaughtUp();
  }
};

}  // namespace weir::route
