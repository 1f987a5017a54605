// SPDX-License-Identifier: Apache-2.0
// One of several simulated clusters in a world, as its operator and its clients use it. Mirrors
// reach it through its proxy. Each call runs the world until it has its result, and fails the test
// if it has none.
#pragma once

#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "client/driver/admin.h"
#include "common/metadata/image.h"
#include "tests/cluster/cluster.h"
#include "tests/cluster/consenting_call.h"
#include "tests/kafka/coordinated/transactor.h"
#include "tests/mirroring/proxy.h"

namespace weir::mirroring {

using Settings = std::map<std::string, std::string>;
using Values = std::vector<std::string>;
using ValuesByOffset = std::map<int64_t, std::string>;

// In virtual time.
inline constexpr Duration kPatience = std::chrono::seconds(60);

template <class Request>
Request Named(const std::string& name) {
  Request request;
  request.set_name(name);
  return request;
}

// A partition as a read_uncommitted consumer gets it.
struct LogContents {
  int64_t start = 0;
  int64_t last_stable_offset = 0;
  int64_t high_watermark = 0;
  // Whole batches, by their base offsets.
  std::map<int64_t, std::string> batches = {};
  bool operator==(const LogContents&) const = default;
  friend void PrintTo(const LogContents& log, std::ostream* out);
};

struct ReplicaEnds {
  int64_t log_end = 0;
  int64_t high_watermark = 0;
};

struct CommittedOffset {
  int64_t offset = -1;
  int32_t leader_epoch = -1;
};

class Region {
 public:
  // Its processes are "NAME-node-1" and so on. The world outlives it.
  Region(sim::World& world, const std::string& name, uint64_t seed, cluster::ClusterShape shape);

  cluster::Cluster& cluster() { return cluster_; }
  Proxy& proxy() { return proxy_; }
  kafka::coordinated::Agent& agent() { return agent_; }
  WallTime now() { return agent_.host().clock.WallNow(); }
  // Waits for an active controller.
  const metadata::Image& image();

  // The admin API, as in Try<GetTopicResponse>("Topics/GetTopic", request).
  template <class Response, class Request>
  client::Outcome<Response> Try(const std::string& method, Request request) {
    if constexpr (requires { request.set_request_id(""); }) {
      request.set_request_id(agent_.host().random.NextUuid().ToBytes());
    }
    auto outcome = std::make_shared<std::optional<client::Outcome<Response>>>();
    cluster::CallWithConsent<Response>(admin_, method, request,
                                       [outcome](auto got) { *outcome = std::move(got); });
    cluster_.world().RunUntil([&] { return outcome->has_value(); }, 2 * kPatience);
    return outcome->value_or(std::unexpected(client::Failure{.message = "no response"}));
  }
  template <class Response, class Request>
  Response Call(const std::string& method, Request request) {
    const client::Outcome<Response> outcome = Try<Response>(method, std::move(request));
    EXPECT_TRUE(outcome) << method << ": " << outcome.error().message;
    return outcome.value_or(Response());
  }
  // Runs a task of the agent.
  template <class T>
  T Run(host::Task<T> task) {
    std::optional<T> result;
    host::Spawn<T>(std::move(task), [&](T value) { result.emplace(std::move(value)); });
    CHECK(cluster_.world().RunUntil([&] { return result.has_value(); }, kPatience))
        << "a client does not finish";
    return *std::move(result);
  }
  void Run(host::Task<void> task);

  // Its min.insync.replicas is 2 of 3, unless `settings` has one.
  void CreateTopic(const std::string& topic, int partitions = 1, Settings settings = {});
  void DeleteTopic(const std::string& topic);
  void Configure(const std::string& resource, const Settings& settings);
  std::string SettingOf(const std::string& topic, const std::string& key);
  // Deletes the records of partition 0 below `offset`.
  void Trim(const std::string& topic, int64_t offset);
  // The messages of its health findings, one a line.
  std::string Health();

  bool Has(const std::string& topic) { return image().TopicNamed(topic) != nullptr; }
  kafka::coordinated::Topic topic(const std::string& name);
  // These are of partition 0.
  metadata::Partition PartitionOf(const std::string& topic);
  std::string LeaderOf(const std::string& topic);
  std::string FollowerOf(const std::string& topic);
  // Lets the next replica lead.
  void MoveLeader(const std::string& topic);
  // Kills the other nodes, elects `survivor`, which has been down, and starts the others again.
  void ElectUncleanly(const std::string& topic, const std::string& survivor);
  // Starts the processes that are down, and waits for full ISRs.
  void Heal();

  // With acks=all. Returns the base offset, or an error that a retry does not end.
  Answer<int64_t> Produce(const std::string& topic, Bytes batch, int partition = 0);
  // One batch for each value, which is also its key.
  void Write(const std::string& topic, const Values& values, int partition = 0);
  // Leaves a transaction open, with one batch of these values.
  kafka::coordinated::Transactor Begin(const std::string& id, const std::string& topic,
                                       const Values& values);
  LogContents ReadLog(const std::string& topic, int partition = 0);
  // With read_committed, up to the last stable offset.
  ValuesByOffset Read(const std::string& topic, int partition = 0);
  // The committed batches on the disk of each replica of partition 0.
  std::vector<std::string> ReadReplicas(const std::string& topic);
  // It does not run the world. Nothing while the node is down, or has not opened the log.
  std::optional<ReplicaEnds> EndsAt(const std::string& node, const PartitionId& id);

  // Of partition 0, without being a member of the group.
  void Commit(const std::string& group, const std::string& topic, CommittedOffset committed);
  CommittedOffset Committed(const std::string& group, const std::string& topic);

 private:
  cluster::Cluster cluster_;
  Proxy proxy_;
  client::Admin admin_;
  kafka::coordinated::Agent agent_;
};

}  // namespace weir::mirroring
