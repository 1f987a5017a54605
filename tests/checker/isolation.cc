// SPDX-License-Identifier: Apache-2.0
#include "tests/checker/isolation.h"

#include <glog/logging.h>

#include <algorithm>
#include <chrono>
#include <memory>
#include <optional>
#include <string_view>
#include <utility>

#include "common/records/batch_builder.h"
#include "storage/kafka/schema/alter_partition_reassignments.h"
#include "storage/kafka/schema/create_topics.h"
#include "storage/kafka/schema/fetch.h"
#include "storage/kafka/schema/incremental_alter_configs.h"
#include "storage/kafka/schema/metadata.h"
#include "storage/kafka/schema/produce.h"
#include "storage/storage_node.h"
#include "tests/cluster/cluster.h"
#include "tests/kafka/client.h"

namespace weir::checker {
namespace {

using kafka::Client;
using kafka::FetchApi;
using kafka::FetchRequest;
using kafka::ProduceApi;
using kafka::ProduceRequest;
using std::chrono::milliseconds;
using std::chrono::seconds;

// Without trouble a request takes a few milliseconds.
constexpr milliseconds kLatencyMax{100};
constexpr size_t kShards = 2;
// The last that names topics, in Produce, Fetch and Metadata.
constexpr int kVersion = 12;
constexpr std::string_view kHealthy = "healthy";
constexpr std::string_view kNeighbour = "neighbour";

cluster::ClusterShape ShapeFor(Trouble trouble) {
  const bool stalls = trouble == Trouble::kStalledDisk || trouble == Trouble::kCrowdedStalledDisk;
  return {
      .controllers = 1,
      .disks = stalls ? 2 : 1,
      .threads = kShards,
      .bounds = {.append_bytes = 4 << 20, .read_bytes = 1 << 20},
      .place_node = [](const std::string&, host::Host host, storage::StorageNodeConfig& config) {
        config.keeping.request_bytes = 6 << 20;
        return host;
      }};
}

// Longer than a follower may lag before it leaves the ISR, where that is cheap to simulate.
Duration ProbingTimeOf(Trouble trouble) { return seconds(trouble == Trouble::kFlood ? 2 : 12); }

ProduceRequest ProduceOf(std::string_view topic, int32_t partition, size_t bytes) {
  records::BatchBuilder batch;
  batch.Add(WallTime{1}, std::nullopt, std::string(bytes, 'x'));
  ProduceRequest request{.acks = -1, .timeout_ms = 30'000};
  request.topic_data.push_back(
      {.name = topic, .partition_data = {{.index = partition, .records = Pieces{batch.Build()}}}});
  return request;
}

FetchRequest FetchOf(std::string_view topic, int32_t partitions, int64_t offset) {
  FetchRequest request{.max_wait_ms = 2000, .min_bytes = 1, .topics = {{.topic = topic}}};
  for (int32_t partition = 0; partition < partitions; ++partition) {
    request.topics[0].partitions.push_back(
        {.partition = partition, .fetch_offset = offset, .partition_max_bytes = 1 << 20});
  }
  return request;
}

bool Succeeded(const kafka::ProduceResponse& response) {
  return response.responses.at(0).partition_responses.at(0).error_code == 0;
}

// Of the last topic of the request.
bool Succeeded(const kafka::FetchResponse& response) {
  const auto& records = response.responses.back().partitions.at(0).records;
  return records && !records->empty();
}

bool Succeeded(const kafka::MetadataResponse& response) { return !response.brokers.empty(); }

// Node 1 leads both topics; node 3 follows the healthy one.
class Neighbourhood {
 public:
  Neighbourhood(Trouble trouble, uint64_t seed)
      : trouble_(trouble), cluster_(seed, ShapeFor(trouble)) {
    CHECK(cluster_.Boot()) << cluster_.Ailments();
    admin_ = &Connect();
    CreateTopic(kHealthy, 1, {1, 3});
    // A node deals its connections out to its shards in turn.
    for (size_t i = 0; i < kShards; ++i) producers_.push_back(&Connect());
    for (size_t i = 0; i < kShards; ++i) consumers_.push_back(&Connect());
  }

  std::vector<std::string> Run() {
    StartTrouble();
    world().RunFor(seconds(1));
    const Instant end = world().now() + ProbingTimeOf(trouble_);
    for (int64_t offset = 0; wrong_.empty() && world().now() < end; ++offset) {
      Probe(offset);
      world().RunFor(world().chance().Between(milliseconds(10), milliseconds(300)));
    }
    wrong_.insert(wrong_.end(), cluster_.failures().begin(), cluster_.failures().end());
    return wrong_;
  }

 private:
  template <class Api>
  using Pending = std::shared_ptr<std::optional<kafka::Received<Api>>>;

  sim::World& world() { return cluster_.world(); }

  Client& Connect(const std::string& process = "client") {
    clients_.push_back(std::make_unique<Client>(world().process(process).host(), "node-1:9092"));
    world().RunFor(milliseconds(1));
    return *clients_.back();
  }

  template <class Api>
  static Pending<Api> Send(Client& client, const typename Api::Request& request,
                           int version = kVersion) {
    auto pending = std::make_shared<std::optional<kafka::Received<Api>>>();
    client.Send<Api>(request, version,
                     [pending](auto received) { *pending = std::move(received); });
    return pending;
  }

  // Again and again, each time `pause` after it is answered.
  template <class Api>
  void Repeat(Client& client, const typename Api::Request& request, Duration pause = {}) {
    client.Send<Api>(request, kVersion, [=, this, &client](auto) {
      world().After(pause, [=, this, &client] { Repeat<Api>(client, request, pause); });
    });
  }

  // For the setup. Strings of the response are no longer valid.
  template <class Api>
  typename Api::Response Ask(const typename Api::Request& request, int version = kVersion) {
    const auto pending = Send<Api>(*admin_, request, version);
    CHECK(world().RunUntil([&] { return pending->has_value(); })) << Api::Request::kMessage.name;
    return std::move((*pending)->response);
  }

  void CreateTopic(std::string_view name, int32_t partitions, const std::vector<int32_t>& nodes,
                   std::vector<kafka::CreateTopicsRequest::Config> configs = {}) {
    configs.push_back({.name = "min.insync.replicas", .value = nodes.size() > 1 ? "2" : "1"});
    kafka::CreateTopicsRequest::Topic topic{
        .name = name, .num_partitions = -1, .replication_factor = -1, .configs = configs};
    for (int32_t i = 0; i < partitions; ++i) topic.assignments.push_back({i, nodes});
    CHECK_EQ(Ask<kafka::CreateTopicsApi>({.topics = {topic}}, 7).topics.at(0).error_code, 0);
    CHECK(cluster_.RunUntilHealthy(seconds(10))) << cluster_.Ailments();
    world().RunFor(milliseconds(500));
  }

  void WriteToNeighbour(int32_t partition, size_t bytes) {
    CHECK(Succeeded(Ask<ProduceApi>(ProduceOf(kNeighbour, partition, bytes))));
  }

  void Probe(int64_t offset) {
    const size_t shard = static_cast<size_t>(offset) % kShards;
    Client& producer = *producers_[shard];
    const auto poll = Send<FetchApi>(*consumers_[shard], FetchOf(kHealthy, 1, offset));
    Expect<kafka::MetadataApi>("Metadata", Send<kafka::MetadataApi>(producer, {}));
    Expect<ProduceApi>("Produce", Send<ProduceApi>(producer, ProduceOf(kHealthy, 0, 200)));
    Expect<FetchApi>("a waiting Fetch", poll);
    if (trouble_ != Trouble::kStuckConsumers) return;
    FetchRequest both = FetchOf(kNeighbour, 1, 0);
    both.topics.push_back(FetchOf(kHealthy, 1, offset).topics[0]);
    Expect<FetchApi>("a Fetch of both topics", Send<FetchApi>(*consumers_[shard], both));
  }

  template <class Api>
  void Expect(const std::string& what, const Pending<Api>& pending) {
    if (!world().RunUntil([&] { return pending->has_value(); }, kLatencyMax)) {
      wrong_.push_back(what + " took more than " + std::to_string(kLatencyMax.count()) + " ms");
    } else if (!Succeeded((*pending)->response)) {
      wrong_.push_back(what + " failed");
    }
  }

  void StartTrouble() {
    switch (trouble_) {
      case Trouble::kStalledFollower:
        return StallFollower();
      case Trouble::kStalledDisk:
        return QueueBehindStalledDisk();
      case Trouble::kCrowdedStalledDisk:
        return CrowdStalledDisk();
      case Trouble::kThrottledReassignment:
        return ThrottleReassignment();
      case Trouble::kFlood:
        return Flood();
      case Trouble::kIdleConsumers:
        return AddIdleConsumers();
      case Trouble::kStuckConsumers:
        return AddStuckConsumers();
    }
  }

  void StallFollower() {
    constexpr int32_t kPartitions = 100;
    CreateTopic(kNeighbour, kPartitions, {1, 2});
    world().process("node-2").disk().Stall();
    for (int32_t partition = 0; partition < kPartitions; ++partition) {
      Client& client = Connect();
      const ProduceRequest request = ProduceOf(kNeighbour, partition, 50'000);
      for (int i = 0; i < 3; ++i) Send<ProduceApi>(client, request);
    }
  }

  void StallDisk() {
    CreateTopic(kNeighbour, 1, {1});
    WriteToNeighbour(0, 100);
    sim::Process& leader = world().process("node-1");
    const bool is_on_first = std::ranges::any_of(
        leader.disk(0).Files(), [](const std::string& path) { return path.contains(kNeighbour); });
    leader.disk(is_on_first ? 0 : 1).Stall();
  }

  void CrowdStalledDisk() {
    StallDisk();
    const ProduceRequest request = ProduceOf(kNeighbour, 0, 50'000);
    for (int producers = 0; producers < 64; ++producers) {
      Repeat<ProduceApi>(Connect(), request, /*pause=*/milliseconds(300));
    }
  }

  void QueueBehindStalledDisk() {
    StallDisk();
    // On each shard, large batches use up the partition's share, and small ones queue behind them.
    for (size_t bytes : {100'000, 100}) {
      for (size_t shard = 0; shard < kShards; ++shard) {
        Client& client = Connect();
        for (int i = 0; i < 4; ++i) Send<ProduceApi>(client, ProduceOf(kNeighbour, 0, bytes));
      }
      world().RunFor(milliseconds(100));
    }
  }

  void ThrottleReassignment() {
    // Those of each shard have more data than a stream has credit.
    constexpr int32_t kPartitions = 40 * kShards;
    constexpr int8_t kBroker = 4;
    CreateTopic(kNeighbour, kPartitions, {1},
                {{.name = "follower.replication.throttled.replicas", .value = "*"},
                 {.name = "weir.durability", .value = "cache"}});
    kafka::IncrementalAlterConfigsRequest throttle{
        .resources = {{.resource_type = kBroker, .resource_name = "3"}}};
    throttle.resources[0].configs.push_back(
        {.name = "follower.replication.throttled.rate", .value = "100000"});
    CHECK_EQ(Ask<kafka::IncrementalAlterConfigsApi>(throttle, 1).responses.at(0).error_code, 0);
    kafka::AlterPartitionReassignmentsRequest reassign{.topics = {{.name = kNeighbour}}};
    for (int32_t partition = 0; partition < kPartitions; ++partition) {
      WriteToNeighbour(partition, 1'000'000);
      reassign.topics[0].partitions.push_back({partition, std::vector<int32_t>{1, 3}});
    }
    CHECK_EQ(Ask<kafka::AlterPartitionReassignmentsApi>(reassign, 1).error_code, 0);
  }

  void Flood() {
    CreateTopic(kNeighbour, 1, {1, 2, 3});
    world().network().SetDelay("node-1", "node-2", milliseconds(60), milliseconds(80));
    const ProduceRequest request = ProduceOf(kNeighbour, 0, 50'000);
    for (int producers = 0; producers < 48; ++producers) {
      Client& client = Connect();
      for (int i = 0; i < 2; ++i) Repeat<ProduceApi>(client, request);
    }
  }

  void AddIdleConsumers() {
    constexpr int32_t kPartitions = 100;
    CreateTopic(kNeighbour, kPartitions, {1});
    for (int i = 0; i < 100; ++i) Repeat<FetchApi>(Connect(), FetchOf(kNeighbour, kPartitions, 0));
  }

  void AddStuckConsumers() {
    CreateTopic(kNeighbour, 1, {1});
    WriteToNeighbour(0, 200'000);
    world().AddProcess("stuck");
    std::vector<Client*> stuck;
    for (int i = 0; i < 6; ++i) stuck.push_back(&Connect("stuck"));
    world().network().CutOneWay("node-1", "stuck", sim::CutKind::kStalls);
    for (Client* client : stuck) Send<FetchApi>(*client, FetchOf(kNeighbour, 1, 0));
  }

  const Trouble trouble_;
  cluster::Cluster cluster_;
  std::vector<std::unique_ptr<Client>> clients_;
  Client* admin_ = nullptr;
  // Of the healthy topic, one on each shard.
  std::vector<Client*> producers_;
  std::vector<Client*> consumers_;
  std::vector<std::string> wrong_;
};

}  // namespace

std::vector<std::string> WrongBeside(Trouble trouble, uint64_t seed) {
  return Neighbourhood(trouble, seed).Run();
}

}  // namespace weir::checker
