// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/client/client.h"

#include <algorithm>
#include <set>
#include <tuple>

#include "common/host/sleep.h"
#include "storage/kafka/client/connector.h"
#include "storage/kafka/client/responses.h"
#include "storage/kafka/client/single_flight.h"

namespace weir::kafka::client {
namespace {

// After this, Any tries no further address. Its next call begins with those that it left out.
constexpr Duration kSearchTimeMax = std::chrono::seconds(15);
// From this version on, ListOffsets has an isolation level.
constexpr int kListOffsetsVersionMin = 2;
constexpr int32_t kListOffsetsTimeoutMs = 10'000;
constexpr int32_t kConsumerReplicaId = -1;
constexpr int64_t kLatestTimestamp = -1;
constexpr int64_t kEarliestTimestamp = -2;

bool IsUnreachable(const Refusal& refusal) {
  return refusal.code == ErrorCode::kNetworkException ||
         refusal.code == ErrorCode::kRequestTimedOut;
}

Answer<NodeId> LeaderOf(const ClusterMetadata& cluster, const TopicPartition& name) {
  const PartitionMetadata* partition = cluster.Find(name);
  if (partition != nullptr && partition->leader != kNoNode) return partition->leader;
  const std::string which =
      "partition " + std::to_string(name.partition) + " of topic " + name.topic;
  if (partition != nullptr) return Refuse(ErrorCode::kLeaderNotAvailable, which + " has no leader");
  const auto topic = cluster.topics.find(name.topic);
  const bool has_error = topic != cluster.topics.end() && topic->second.error != ErrorCode::kNone;
  const ErrorCode code = has_error ? topic->second.error : ErrorCode::kUnknownTopicOrPartition;
  return Refuse(code, which + " is not available: " + std::string(NameOf(code)));
}

// `partitions` are sorted. With their leader epochs, a former leader cannot report a stale offset.
ListOffsetsRequest ListOffsetsRequestFor(const ClusterMetadata& cluster,
                                         const std::vector<TopicPartition>& partitions,
                                         Boundary boundary) {
  ListOffsetsRequest request{
      .replica_id = kConsumerReplicaId,
      .isolation_level = static_cast<int8_t>(boundary == Boundary::kLastStable),
      .timeout_ms = kListOffsetsTimeoutMs};
  for (const TopicPartition& name : partitions) {
    if (request.topics.empty() || request.topics.back().name != name.topic) {
      request.topics.push_back({.name = name.topic});
    }
    request.topics.back().partitions.push_back(
        {.partition_index = name.partition,
         .current_leader_epoch = cluster.Find(name)->leader_epoch.value(),
         .timestamp = boundary == Boundary::kLogStart ? kEarliestTimestamp : kLatestTimestamp});
  }
  return request;
}

host::Task<Offsets> ListOffsetsAt(Client client, MetadataPtr cluster, NodeId leader,
                                  std::vector<TopicPartition> partitions, Boundary boundary) {
  const Answer<ConnectionPtr> connection = co_await client.Shared(cluster->brokers.at(leader));
  if (!connection) co_return ReadOffsets(std::unexpected(connection.error()), partitions);
  const auto response =
      co_await (*connection)
          ->Call<ListOffsetsApi>(ListOffsetsRequestFor(*cluster, partitions, boundary),
                                 {.version_min = kListOffsetsVersionMin});
  co_return ReadOffsets(response, partitions);
}

host::Task<Offsets> ListOffsetsAtLeaders(host::Host host, Client client, MetadataPtr cluster,
                                         std::set<TopicPartition> partitions, Boundary boundary) {
  Offsets offsets;
  std::map<NodeId, std::vector<TopicPartition>> by_leader;
  for (const TopicPartition& partition : partitions) {
    if (const Answer<NodeId> leader = LeaderOf(*cluster, partition)) {
      by_leader[*leader].push_back(partition);
    } else {
      offsets.emplace(partition, std::unexpected(leader.error()));
    }
  }
  std::vector<host::Task<Offsets>> requests;
  requests.reserve(by_leader.size());
  for (auto& [leader, led] : by_leader) {
    requests.push_back(ListOffsetsAt(client, cluster, leader, std::move(led), boundary));
  }
  if (requests.empty()) co_await host::Yield(host.strand);
  std::vector<Offsets> responses = co_await host::All(std::move(requests));
  for (Offsets& response : responses) offsets.merge(response);
  co_return offsets;
}

}  // namespace

// Each task holds the state, which therefore owns no callback of theirs.
struct Client::State {
  using Self = std::shared_ptr<State>;

  struct Peer {
    bool is_connected() const { return connection && connection->is_usable(); }

    ConnectionPtr connection;
    SingleFlight<Answer<ConnectionPtr>> connecting;
    // The number of the last attempt to connect to it.
    uint64_t attempt = 0;
  };

  State(const host::Host& own_host, Config config)
      : host(own_host), connector(own_host, std::move(config)) {}

  static host::Task<Answer<ConnectionPtr>> Connect(Self self, host::Endpoint to) {
    co_return co_await self->connector.Connect(std::move(to));
  }

  static host::Task<Answer<ConnectionPtr>> ConnectPeer(Self self, host::Endpoint to) {
    self->peers[to].attempt = ++self->attempts;
    Answer<ConnectionPtr> connection = co_await self->connector.Connect(to);
    self->peers[to].connection = connection.value_or(nullptr);
    co_return connection;
  }

  static host::Task<Answer<ConnectionPtr>> Shared(Self self, host::Endpoint to) {
    co_await host::Yield(self->host.strand);
    Peer& peer = self->peers[to];
    if (peer.is_connected()) co_return peer.connection;
    co_return co_await peer.connecting.Join(ConnectPeer(self, to));
  }

  static host::Task<Answer<ConnectionPtr>> Any(Self self) {
    const Instant until = self->host.clock.Now() + kSearchTimeMax;
    std::optional<Refusal> failure;
    for (const host::Endpoint& address : self->Candidates()) {
      Answer<ConnectionPtr> connection = co_await Shared(self, address);
      if (connection) co_return connection;
      // A rejected login or another cluster says more than a broker that is down.
      if (!failure || (IsUnreachable(*failure) && !IsUnreachable(connection.error()))) {
        failure = connection.error();
      }
      if (self->host.clock.Now() >= until) break;
    }
    if (failure) co_return std::unexpected(*failure);
    co_await host::Yield(self->host.strand);
    co_return Refuse(ErrorCode::kInvalidConfig, "there is no bootstrap server: give a host:port");
  }

  static host::Task<Answer<MetadataPtr>> Metadata(Self self,
                                                  std::optional<std::vector<std::string>> topics,
                                                  std::optional<host::Endpoint> broker) {
    const Answer<ConnectionPtr> connection = co_await (broker ? Shared(self, *broker) : Any(self));
    if (!connection) co_return std::unexpected(connection.error());
    auto cluster = co_await RequestMetadata(*connection, std::move(topics),
                                            self->connector.config().cluster_id, {});
    if (!cluster) {
      // The next request goes to another broker, which may do better.
      (*connection)->Close();
      co_return std::unexpected(cluster.error());
    }
    self->Learn(*cluster);
    co_return std::make_shared<const ClusterMetadata>(*std::move(cluster));
  }

  // Connected ones come first, and then those that were tried longest ago.
  std::vector<host::Endpoint> Candidates() {
    std::vector<std::tuple<bool, uint64_t, size_t, host::Endpoint>> ranked;
    std::set<host::Endpoint> listed;
    const auto add = [&](const host::Endpoint& address) {
      if (!listed.insert(address).second) return;
      const Peer& peer = peers[address];
      ranked.emplace_back(!peer.is_connected(), peer.attempt, ranked.size(), address);
    };
    std::ranges::for_each(brokers, add);
    std::ranges::for_each(connector.config().bootstrap_servers, add);
    std::ranges::sort(ranked);
    std::vector<host::Endpoint> addresses;
    addresses.reserve(ranked.size());
    for (auto& each : ranked) addresses.push_back(std::get<host::Endpoint>(std::move(each)));
    return addresses;
  }

  void Learn(const ClusterMetadata& cluster) {
    brokers.clear();
    for (const auto& [id, address] : cluster.brokers) brokers.insert(address);
    const std::vector<host::Endpoint>& bootstrap = connector.config().bootstrap_servers;
    std::erase_if(peers, [&](const auto& entry) {
      const auto& [address, peer] = entry;
      return !brokers.contains(address) && std::ranges::count(bootstrap, address) == 0 &&
             !peer.connecting.is_running() && !peer.is_connected();
    });
  }

  const host::Host host;
  Connector connector;
  // Those of the latest metadata.
  std::set<host::Endpoint> brokers;
  std::map<host::Endpoint, Peer> peers;
  uint64_t attempts = 0;
};

const PartitionMetadata* ClusterMetadata::Find(const TopicPartition& partition) const {
  const auto topic = topics.find(partition.topic);
  const auto index = static_cast<size_t>(partition.partition);
  if (topic == topics.end() || index >= topic->second.partitions.size()) return nullptr;
  return &topic->second.partitions[index];
}

Client::Client(host::Host host, Config config)
    : state_(std::make_shared<State>(host, std::move(config))) {}

host::Task<Answer<ConnectionPtr>> Client::Connect(host::Endpoint to) const {
  return State::Connect(state_, std::move(to));
}

host::Task<Answer<ConnectionPtr>> Client::Shared(host::Endpoint to) const {
  return State::Shared(state_, std::move(to));
}

host::Task<Answer<ConnectionPtr>> Client::Any() const { return State::Any(state_); }

host::Task<Answer<MetadataPtr>> Client::Metadata(std::optional<std::vector<std::string>> topics,
                                                 std::optional<host::Endpoint> broker) const {
  if (topics) {
    std::ranges::sort(*topics);
    topics->erase(std::ranges::unique(*topics).begin(), topics->end());
  }
  return State::Metadata(state_, std::move(topics), std::move(broker));
}

host::Task<Offsets> Client::ListOffsets(MetadataPtr metadata,
                                        std::vector<TopicPartition> partitions,
                                        Boundary boundary) const {
  return ListOffsetsAtLeaders(state_->host, *this, std::move(metadata),
                              {partitions.begin(), partitions.end()}, boundary);
}

void Client::Close() const { state_->connector.Close(); }

}  // namespace weir::kafka::client
