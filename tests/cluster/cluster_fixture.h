// SPDX-License-Identifier: Apache-2.0
// The base of tests that administer a simulated cluster, and produce to it and consume from it.
#pragma once

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "client/driver/admin.h"
#include "client/driver/consumer.h"
#include "client/driver/producer.h"
#include "common/metadata/image.h"
#include "tests/cluster/cluster.h"
#include "tests/cluster/consenting_call.h"
#include "tests/cluster/security_admin.h"

namespace weir::cluster {

class ClusterTest : public testing::Test {
 protected:
  using Configs = std::map<std::string, std::string>;
  using Values = std::vector<std::string>;
  static constexpr Duration kPatience = std::chrono::seconds(30);

  ClusterTest(uint64_t seed, ClusterShape shape) : cluster_(seed, std::move(shape)) {}

  void TearDown() override { EXPECT_THAT(cluster_.failures(), testing::IsEmpty()); }

  // Each change returns when all nodes have it.
  void Change(const std::string& method, const google::protobuf::MessageLite& request) {
    ASSERT_TRUE(changes_.Change(method, request)) << method;
  }
  void Configure(const std::string& resource, const Configs& configs) {
    admin::v1::UpdateConfigsRequest request;
    request.set_name("configs/" + resource);
    for (const auto& [key, value] : configs) {
      admin::v1::Config* config = request.add_set();
      config->set_key(key);
      config->set_value(value);
    }
    Change("Configs/UpdateConfigs", request);
  }
  void DeleteTopic(const std::string& topic) {
    Change("Topics/DeleteTopic", Named<admin::v1::DeleteTopicRequest>("topics/" + topic));
  }

  template <class Request>
  static Request Named(const std::string& name) {
    Request request;
    request.set_name(name);
    return request;
  }
  template <class Response>
  Response Call(client::Admin& as, const std::string& method,
                const google::protobuf::MessageLite& request) {
    std::optional<client::Outcome<Response>> outcome;
    CallWithConsent<Response>(as, method, request,
                              [&](auto answer) { outcome = std::move(answer); });
    cluster_.world().RunUntil([&] { return outcome.has_value(); }, std::chrono::minutes(5));
    const auto answer = outcome.value_or(std::unexpected(client::Failure()));
    EXPECT_TRUE(answer) << method << ": " << answer.error().message;
    return answer.value_or(Response());
  }

  void Send(const std::string& topic, const Values& values, std::optional<std::string> key = "key",
            int64_t age_ms = 0) {
    const host::Host host = cluster_.client_process().host();
    client::Producer producer(host, cluster_.routing(), {}, [](const auto& settled) {
      EXPECT_TRUE(settled.answer) << settled.answer.error().message;
    });
    for (const std::string& value : values) {
      producer.Send(topic, {.key = key.transform(Bytes::FromString),
                            .value = Bytes::FromString(value),
                            .timestamp = {host.clock.WallNow().ms - age_ms}});
    }
    ASSERT_TRUE(cluster_.world().RunUntil([&] { return producer.idle(); }, kPatience));
  }
  Values Consume(const std::string& topic) {
    Values values;
    bool has_ended = false;
    const auto collect = [&](PartitionIndex, const std::vector<client::ReadRecord>& records) {
      for (const auto& each : records) values.push_back(each.value.value_or(Bytes()).ToString());
    };
    client::Consumer consumer(cluster_.client_process().host(), cluster_.routing(),
                              {.topic = topic, .until_end = true},
                              {.records = collect, .end = [&](const Answer<void>& how) {
                                 EXPECT_TRUE(how) << how.error().message;
                                 has_ended = true;
                               }});
    consumer.Start();
    EXPECT_TRUE(cluster_.world().RunUntil([&] { return has_ended; }, kPatience));
    return values;
  }

  PartitionId FirstPartitionOf(const std::string& topic) {
    return {cluster_.metadata().TopicNamed(topic)->id, PartitionIndex(0)};
  }
  metadata::Partition RecordOf(const std::string& topic) {
    return *cluster_.metadata().partitions.Find(FirstPartitionOf(topic));
  }
  static std::string NameOf(NodeId node) { return "node-" + std::to_string(node.value()); }
  void RestartAllNodes() {
    for (const std::string& node : cluster_.node_names()) cluster_.PowerLoss(node);
    for (const std::string& node : cluster_.node_names()) cluster_.Restart(node);
    cluster_.world().RunFor(std::chrono::seconds(1));
    ASSERT_TRUE(cluster_.RunUntilHealthy(kPatience));
  }

  Cluster cluster_;
  SecurityAdmin changes_{cluster_};
};

}  // namespace weir::cluster
