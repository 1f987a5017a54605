// SPDX-License-Identifier: Apache-2.0
// A simulated cluster of three and three, and clients of Kafka's protocol beside it.
//
//   TEST_F(KafkaTest, ...) { auto answer = Ask<MetadataApi>("node-1", {...}); answer.response... }
#pragma once

#include <gtest/gtest.h>

#include <chrono>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "common/metadata/image.h"
#include "common/records/batch_builder.h"
#include "tests/cluster/cluster.h"
#include "tests/kafka/client.h"

namespace weir::kafka {

class KafkaTest : public testing::Test {
 protected:
  explicit KafkaTest(cluster::ClusterShape shape = {}, uint64_t seed = 7) : cluster_(seed, shape) {}

  // With the topic orders: four partitions on three nodes.
  void SetUp() override {
    ASSERT_TRUE(cluster_.Boot());
    ASSERT_TRUE(cluster_.CreateTopic("orders", 4, 3, {{"min.insync.replicas", "2"}}));
    ASSERT_TRUE(cluster_.RunUntilHealthy(std::chrono::seconds(10)));
  }
  // Nothing has crashed.
  void TearDown() override {
    EXPECT_TRUE(cluster_.failures().empty()) << cluster_.failures().front();
    for (const auto& name : cluster_.node_names()) EXPECT_NE(cluster_.node(name), nullptr);
  }

  // The newest version that is served, unless another is asked for. One connection for each node.
  template <class Api>
  Received<Api> Ask(const std::string& node, const typename Api::Request& request,
                    std::optional<int> version = std::nullopt) {
    const int chosen = version.value_or(ApiWithKey(Api::Request::kMessage.api_key)->served().last);
    auto answer = std::make_shared<std::optional<Received<Api>>>();
    ClientOf(node).Send<Api>(request, chosen, [answer](Received<Api> received) {
      answer->emplace(std::move(received));
    });
    const bool came =
        cluster_.world().RunUntil([&] { return answer->has_value(); }, std::chrono::seconds(60));
    EXPECT_TRUE(came) << "no answer to " << Api::Request::kMessage.name;
    if (!came) return {};
    return std::move(**answer);
  }

  std::unique_ptr<Client> Connect(const std::string& node) {
    return std::make_unique<Client>(cluster_.client_process().host(), node + ":9092", nullptr,
                                    options_);
  }
  // For later connections; those that Ask has opened are closed.
  void ConnectWith(ClientOptions options) {
    options_ = std::move(options);
    clients_.clear();
  }
  bool EndsWithin(const Client& client, Duration time) {
    return cluster_.world().RunUntil([&] { return client.ended(); }, time);
  }

  // Of the metadata, as the active controller has it.
  const metadata::Image& image() { return cluster_.metadata(); }
  TopicId TopicNamed(const std::string& name) { return image().TopicNamed(name)->id; }
  // "node-1"
  std::string LeaderOf(const std::string& topic, int partition) {
    const auto* record = image().partitions.Find({TopicNamed(topic), PartitionIndex(partition)});
    return "node-" + std::to_string(record->leader.value());
  }
  // One batch of these values.
  Bytes BatchOf(std::initializer_list<std::string> values) {
    records::BatchBuilder builder;
    for (const std::string& value : values) {
      builder.Add(cluster_.client_process().host().clock.WallNow(), "key", value);
    }
    return builder.Build();
  }

  cluster::Cluster cluster_;

 private:
  Client& ClientOf(const std::string& node) {
    auto& client = clients_[node];
    if (!client || client->ended()) client = Connect(node);
    return *client;
  }

  ClientOptions options_;
  std::map<std::string, std::unique_ptr<Client>> clients_;
};

}  // namespace weir::kafka
