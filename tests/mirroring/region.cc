// SPDX-License-Identifier: Apache-2.0
#include "tests/mirroring/region.h"

#include <algorithm>
#include <functional>

#include "common/records/batch_builder.h"
#include "controller/controller.h"
#include "proto/admin/records.pb.h"
#include "storage/kafka/schema/offset_commit.h"
#include "storage/kafka/schema/offset_fetch.h"
#include "storage/kafka/schema/produce.h"
#include "storage/storage_node.h"
#include "tests/cluster/security_admin.h"
#include "tests/kafka/queues/topic_messages.h"

namespace weir::mirroring {
namespace {

namespace v1 = admin::v1;
using kafka::coordinated::Addressee;
using kafka::coordinated::Agent;

constexpr char kProxiedListener[] = "proxied";
constexpr char kProxiedPort[] = ":9094";
// These name topics by name, and have zstd and leader epochs.
constexpr int kProduceVersion = 11;
constexpr int kFetchVersion = 12;
constexpr int kOffsetsVersion = 7;

host::Endpoint ProxyAddressOf(const std::string& region, int node) {
  return region + "-proxy:" + std::to_string(9000 + node);
}

// Each node gets a second listener, whose advertised address is the proxy's.
cluster::ClusterShape BehindProxy(const std::string& region, cluster::ClusterShape shape) {
  shape.place_node = [region, place = shape.place_node](const std::string& name, host::Host host,
                                                        storage::StorageNodeConfig& config) {
    config.listen.kafka.push_back({kProxiedListener, name + kProxiedPort});
    config.advertised.kafka.push_back(
        {kProxiedListener, ProxyAddressOf(region, config.id.value())});
    config.keeping.cleaning.pause = std::chrono::milliseconds(250);
    return place ? place(name, host, config) : host;
  };
  return shape;
}

Proxy ProxyOf(const std::string& region, cluster::Cluster& cluster) {
  std::vector<host::Endpoint> addresses;
  std::vector<host::Endpoint> targets;
  for (const std::string& node : cluster.node_names()) {
    targets.push_back(node + kProxiedPort);
    addresses.push_back(ProxyAddressOf(region, static_cast<int>(targets.size())));
  }
  return {cluster.AddClient(region + "-proxy").host(), addresses, targets};
}

std::string FirstPartitionName(const std::string& topic) {
  return "topics/" + topic + "/partitions/0";
}

host::Task<kafka::coordinated::Reply<kafka::FetchApi>> FetchAt(Agent& agent, std::string topic,
                                                               int partition, int64_t offset,
                                                               int8_t isolation_level) {
  const kafka::FetchRequest::Partition wanted{
      .partition = partition, .fetch_offset = offset, .partition_max_bytes = 1 << 20};
  const kafka::FetchRequest request{.max_wait_ms = 100,
                                    .min_bytes = 1,
                                    .isolation_level = isolation_level,
                                    .topics = {{.topic = topic, .partitions = {wanted}}}};
  co_return co_await agent.Insist<kafka::FetchApi>(
      {Addressee::kLeader, topic, PartitionIndex(partition)}, request, kFetchVersion,
      [](const auto& response) { return response.responses.at(0).partitions.at(0).error_code; });
}

}  // namespace

void PrintTo(const LogContents& log, std::ostream* out) {
  *out << "from " << log.start << " to " << log.high_watermark << ", stable to "
       << log.last_stable_offset << ", with batches at";
  for (const auto& [offset, batch] : log.batches) {
    *out << ' ' << offset << " (" << std::hash<std::string>()(batch) % 1000 << ')';
  }
}

Region::Region(sim::World& world, const std::string& name, uint64_t seed,
               cluster::ClusterShape shape)
    : cluster_(world, name + "-", seed, BehindProxy(name, std::move(shape))),
      proxy_(ProxyOf(name, cluster_)),
      admin_(cluster_.client_process().host(), cluster_.routing(), {kPatience, kPatience / 2}),
      agent_(cluster_.client_process().host(), cluster_.kafka_bootstrap()) {
  agent_.AlsoExpect(ErrorCode::kPolicyViolation);
  CHECK(cluster_.Boot()) << name << " does not boot";
  Configure("cluster",
            {{"offsets.topic.num.partitions", "1"}, {"transaction.state.log.num.partitions", "1"}});
}

const metadata::Image& Region::image() {
  CHECK(cluster_.world().RunUntil([this] {
    controller::Controller* active = cluster_.active();
    return active != nullptr && active->machine().is_active();
  })) << "no controller becomes active";
  return cluster_.metadata();
}

void Region::Run(host::Task<void> task) {
  bool is_done = false;
  host::Spawn(std::move(task), [&] { is_done = true; });
  CHECK(cluster_.world().RunUntil([&] { return is_done; }, kPatience))
      << "a client does not finish";
}

void Region::CreateTopic(const std::string& topic, int partitions, Settings settings) {
  settings.emplace("min.insync.replicas", "2");
  EXPECT_TRUE(cluster_.CreateTopic(topic, partitions, 3, settings)) << topic;
  EXPECT_TRUE(cluster::SecurityAdmin(cluster_).AwaitNodes());
}

void Region::DeleteTopic(const std::string& topic) {
  Call<v1::DeleteTopicResponse>("Topics/DeleteTopic",
                                Named<v1::DeleteTopicRequest>("topics/" + topic));
}

void Region::Configure(const std::string& resource, const Settings& settings) {
  auto request = Named<v1::UpdateConfigsRequest>("configs/" + resource);
  for (const auto& [key, value] : settings) {
    v1::Config& config = *request.add_set();
    config.set_key(key);
    config.set_value(value);
  }
  Call<v1::UpdateConfigsResponse>("Configs/UpdateConfigs", request);
  EXPECT_TRUE(cluster::SecurityAdmin(cluster_).AwaitNodes());
}

std::string Region::SettingOf(const std::string& topic, const std::string& key) {
  const auto response = Call<v1::GetConfigsResponse>(
      "Configs/GetConfigs", Named<v1::GetConfigsRequest>("configs/topics/" + topic));
  const auto found = std::ranges::find(response.configs(), key, &v1::Config::key);
  return found == response.configs().end() ? "" : found->value();
}

void Region::Trim(const std::string& topic, int64_t offset) {
  auto request = Named<v1::TrimRecordsRequest>("topics/" + topic);
  request.add_partitions(0);
  request.set_offset(offset);
  Call<v1::TrimRecordsResponse>("Records/TrimRecords", request);
}

std::string Region::Health() {
  const auto health = Call<v1::GetHealthResponse>("Cluster/GetHealth", v1::GetHealthRequest());
  std::string lines;
  for (const v1::Finding& finding : health.findings()) lines += finding.message() + '\n';
  return lines;
}

kafka::coordinated::Topic Region::topic(const std::string& name) {
  const metadata::Topic* found = image().TopicNamed(name);
  CHECK(found != nullptr) << "there is no topic " << name;
  return {name, found->id, image().PartitionCount(found->id)};
}

metadata::Partition Region::PartitionOf(const std::string& name) {
  const PartitionId id{TopicId(topic(name).id), PartitionIndex(0)};
  return *image().partitions.Find(id);
}

std::string Region::LeaderOf(const std::string& topic) {
  return cluster_.NodeName(PartitionOf(topic).leader.value());
}

std::string Region::FollowerOf(const std::string& topic) {
  const metadata::Partition partition = PartitionOf(topic);
  const NodeId first = partition.isr.at(0);
  return cluster_.NodeName((first == partition.leader ? partition.isr.at(1) : first).value());
}

void Region::MoveLeader(const std::string& topic) {
  Heal();
  const metadata::Partition partition = PartitionOf(topic);
  std::vector<NodeId> nodes;
  for (const metadata::Replica& replica : partition.replicas) nodes.push_back(replica.node);
  std::ranges::rotate(nodes, std::ranges::find(nodes, partition.leader) + 1);
  v1::ReassignPartitionsRequest reassignment;
  auto& move = *reassignment.add_moves();
  move.set_name(FirstPartitionName(topic));
  for (const NodeId node : nodes) move.add_replicas(node.value());
  Call<v1::ReassignPartitionsResponse>("Partitions/ReassignPartitions", reassignment);
  v1::ElectLeadersRequest election;
  election.add_names(FirstPartitionName(topic));
  election.set_election(v1::ElectLeadersRequest::ELECTION_PREFERRED);
  Call<v1::ElectLeadersResponse>("Partitions/ElectLeaders", election);
  EXPECT_EQ(PartitionOf(topic).leader, nodes.front());
  EXPECT_TRUE(cluster::SecurityAdmin(cluster_).AwaitNodes());
}

void Region::ElectUncleanly(const std::string& topic, const std::string& survivor) {
  for (const std::string& node : cluster_.node_names()) {
    if (node != survivor) cluster_.Kill(node);
  }
  cluster_.Restart(survivor);
  // The controller has to notice that the others are down.
  while (PartitionOf(topic).leader != kNoNode || !cluster_.world().process(survivor).serving()) {
    cluster_.world().RunFor(std::chrono::milliseconds(100));
  }
  v1::ElectLeadersRequest request;
  request.add_names(FirstPartitionName(topic));
  request.set_election(v1::ElectLeadersRequest::ELECTION_UNCLEAN);
  Call<v1::ElectLeadersResponse>("Partitions/ElectLeaders", request);
  // Until it serves, it would give way to the others when they return.
  cluster_.world().RunFor(std::chrono::seconds(1));
  EXPECT_EQ(LeaderOf(topic), survivor);
  Heal();
}

void Region::Heal() {
  sim::World& world = cluster_.world();
  const std::vector<std::string> nodes = cluster_.node_names();
  for (const auto& names : {cluster_.controller_names(), nodes}) {
    for (const std::string& name : names) {
      if (!world.process(name).alive()) cluster_.Restart(name);
    }
  }
  const auto is_serving = [&](const std::string& name) { return world.process(name).serving(); };
  const Instant deadline = world.now() + kPatience;
  while (!std::ranges::all_of(nodes, is_serving) || !cluster_.Healthy()) {
    ASSERT_LT(world.now(), deadline) << cluster_.Ailments();
    world.RunFor(std::chrono::milliseconds(20));
  }
}

Answer<int64_t> Region::Produce(const std::string& topic, Bytes batch, int partition) {
  kafka::ProduceRequest request{.acks = -1, .timeout_ms = 2000};
  request.topic_data.push_back({topic, {}, {{partition, Pieces{std::move(batch)}}}});
  const auto reply = Run(agent_.Insist<kafka::ProduceApi>(
      {Addressee::kLeader, topic, PartitionIndex(partition)}, request, kProduceVersion,
      [](const auto& response) {
        return response.responses.at(0).partition_responses.at(0).error_code;
      }));
  const auto& result = reply.response.responses.at(0).partition_responses.at(0);
  if (!reply.ok()) return Refuse(reply.code, std::string(result.error_message.value_or("")));
  return result.base_offset;
}

void Region::Write(const std::string& topic, const Values& values, int partition) {
  for (const std::string& value : values) {
    records::BatchBuilder batch;
    batch.Add(now(), value, value);
    const Answer<int64_t> offset = Produce(topic, batch.Build(), partition);
    ASSERT_TRUE(offset) << offset.error();
  }
}

kafka::coordinated::Transactor Region::Begin(const std::string& id, const std::string& name,
                                             const Values& values) {
  kafka::coordinated::Transactor transactor(agent_, id, std::chrono::minutes(10));
  std::vector<kafka::coordinated::Keyed> batch;
  for (const std::string& value : values) batch.push_back({value, value});
  Run(transactor.Init());
  EXPECT_TRUE(Run(transactor.Produce(topic(name), PartitionIndex(0), batch)));
  return transactor;
}

LogContents Region::ReadLog(const std::string& topic, int partition) {
  LogContents log{
      .start = Run(kafka::queues::FetchLogStart(agent_, topic, PartitionIndex(partition))).value()};
  for (int64_t next = log.start;;) {
    const auto reply = Run(FetchAt(agent_, topic, partition, next, 0));
    const auto& result = reply.response.responses.at(0).partitions.at(0);
    log.last_stable_offset = result.last_stable_offset;
    log.high_watermark = result.high_watermark;
    records::BatchRun run(Join(result.records.value_or(Pieces())));
    while (const auto batch = run.Next().value()) {
      log.batches[batch->header.base_offset.value()] = batch->bytes.ToString();
      next = batch->header.end_offset().value();
    }
    if (next >= log.high_watermark) return log;
  }
}

ValuesByOffset Region::Read(const std::string& topic, int partition) {
  ValuesByOffset values;
  for (Offset next = Run(kafka::queues::FetchLogStart(agent_, topic, PartitionIndex(partition)));
       ;) {
    const auto reply = Run(FetchAt(agent_, topic, partition, next.value(), 1));
    const auto fetched =
        kafka::coordinated::Sift(reply.response.responses.at(0).partitions.at(0), next);
    for (const auto& [offset, value] : fetched.values) values[offset.value()] = value;
    next = fetched.next;
    if (next >= fetched.last_stable_offset) return values;
  }
}

std::vector<std::string> Region::ReadReplicas(const std::string& name) {
  Heal();
  // Followers learn the high watermark and the log start offset from their leader.
  cluster_.world().RunFor(std::chrono::seconds(1));
  const PartitionId id{TopicId(topic(name).id), PartitionIndex(0)};
  std::vector<std::string> logs;
  for (const metadata::Replica& replica : PartitionOf(name).replicas) {
    partition::Partition& held = *cluster_.node(cluster_.NodeName(replica.node.value()))->Find(id);
    std::string& log = logs.emplace_back();
    for (Offset next = held.log()->start(); next < held.high_watermark();) {
      std::optional<Result<Bytes>> read;
      held.ReadCommitted(next, 1 << 20, [&](Result<Bytes> got) { read = std::move(got); });
      CHECK(cluster_.world().RunUntil([&] { return read.has_value(); }));
      log += read->value().view();
      records::BatchRun run(read->value());
      while (const auto batch = run.Next().value()) next = batch->header.end_offset();
    }
  }
  return logs;
}

std::optional<ReplicaEnds> Region::EndsAt(const std::string& node, const PartitionId& id) {
  const storage::StorageNode* running = cluster_.node(node);
  const partition::Partition* held = running != nullptr ? running->Find(id) : nullptr;
  if (held == nullptr || !held->is_open()) return std::nullopt;
  return ReplicaEnds{held->log()->end().value(), held->high_watermark().value()};
}

void Region::Commit(const std::string& group, const std::string& topic, CommittedOffset committed) {
  const kafka::OffsetCommitRequest request{
      .group_id = group,
      .topics = {{.name = topic, .partitions = {{0, committed.offset, committed.leader_epoch}}}}};
  const auto reply = Run(agent_.Insist<kafka::OffsetCommitApi>(
      {Addressee::kGroup, group}, request, kOffsetsVersion,
      [](const auto& response) { return response.topics.at(0).partitions.at(0).error_code; }));
  EXPECT_TRUE(reply.ok()) << NameOf(reply.code);
}

CommittedOffset Region::Committed(const std::string& group, const std::string& topic) {
  kafka::OffsetFetchRequest request{.group_id = group};
  request.topics.emplace().push_back({topic, {0}});
  const auto reply = Run(
      agent_.Insist<kafka::OffsetFetchApi>({Addressee::kGroup, group}, request, kOffsetsVersion));
  const auto& found = reply.response.topics.at(0).partitions.at(0);
  return {found.committed_offset, found.committed_leader_epoch};
}

}  // namespace weir::mirroring
