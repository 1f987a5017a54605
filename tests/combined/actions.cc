// SPDX-License-Identifier: Apache-2.0
#include "tests/combined/actions.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/metadata/internal_topics.h"
#include "proto/admin/records.pb.h"
#include "proto/admin/tiering.pb.h"
#include "tests/cluster/security_admin.h"
#include "tests/scenario/storage_faults.h"

namespace weir::combined {
namespace {

namespace v1 = admin::v1;

constexpr char kEventsName[] = "topics/events";

bool AddPartitions(Deployment& deployment) {
  Workload& workload = deployment.workload();
  // Records then reach the new partition before the queue's first fetch does.
  workload.is_queue_paused = deployment.chance().Happens(0.7);
  if (workload.is_queue_paused) deployment.RunBetween(300, 400);
  auto request = Named<v1::AddPartitionsRequest>(kEventsName);
  request.set_partition_count(workload.topics.at(kEvents).partitions + 1);
  const auto added =
      deployment.site().Call<v1::AddPartitionsResponse>("Topics/AddPartitions", request);
  deployment.Describe(deployment.now());
  if (workload.is_queue_paused) deployment.RunBetween(300, 800);
  workload.is_queue_paused = false;
  return added.has_value();
}

Settings DrawChange(Deployment& deployment) {
  const auto one_of = [&](const char* key, std::initializer_list<const char*> values) {
    return Settings{{key, deployment.DrawFrom(values)}};
  };
  const bool may_compact = deployment.plan().Has(Feature::kCompaction);
  switch (deployment.chance().Below(9)) {
    case 0:
      return may_compact ? one_of("cleanup.policy", {"delete", "compact", "compact,delete"})
                         : one_of("cleanup.policy", {"delete", ""});
    case 1:
      return one_of("retention.ms", {"-1", "3000"});
    case 2:
      return one_of("min.cleanable.dirty.ratio", {"0.01", "0.5", "0.9"});
    case 3:
      return one_of("min.compaction.lag.ms", {"0", "1000"});
    case 4:
      return one_of("min.insync.replicas", {"1", "2"});
    case 5:
      return one_of("internal.segment.bytes", {"1000", "1500", "6000"});
    case 6:
      return one_of("compression.type", {"producer", "snappy", "uncompressed"});
    case 7:
      return {{"remote.log.copy.disable", "true"}, {"local.retention.bytes", "-2"}};
    default:
      return {{"remote.log.copy.disable", "false"},
              {"local.retention.bytes", deployment.DrawFrom({"1", "3000", "-2"})}};
  }
}

bool ChangeSettings(Deployment& deployment) {
  if (deployment.workload().has_queue && deployment.chance().Coin()) {
    const std::string is_ordered = deployment.DrawFrom({"true", "false"});
    deployment.Tell("  set weir.share.order.by.key=" + is_ordered);
    if (is_ordered == "false") deployment.EndKeyOrder();
    deployment.Require(
        deployment.site().Configure("groups/workers", {{"weir.share.order.by.key", is_ordered}}),
        "the queue is not configured");
    deployment.NoteKeyOrder();
  }
  Settings settings;
  for (int i = 0; i < 3; ++i) settings.merge(DrawChange(deployment));
  return deployment.Configure(settings);
}

bool TrimPartition(Deployment& deployment) {
  const metadata::TopicConfig config = deployment.events_config();
  if (config.is_compacted && !config.is_deleted_by_age) {
    deployment.Configure({{"cleanup.policy", "compact,delete"}});
  }
  const PartitionIndex index = deployment.DrawPartition();
  auto request = Named<v1::TrimRecordsRequest>(kEventsName);
  request.add_partitions(index.value());
  request.set_end(true);
  request.set_validate_only(true);
  Site& site = deployment.site();
  const auto preview = site.Call<v1::TrimRecordsResponse>("Records/TrimRecords", request);
  if (!preview) return false;
  const auto& found = preview->partitions(0);
  const Offset end(
      deployment.chance().Between(found.old_log_start_offset(), found.high_watermark()));
  deployment.Tell("  partition " + std::to_string(index.value()) + " below " +
                  std::to_string(end.value()));
  request.set_offset(end.value());
  request.set_validate_only(false);
  const WallTime from = site.now();
  const auto trimmed = site.Call<v1::TrimRecordsResponse>("Records/TrimRecords", request);
  deployment.history().trims.push_back(
      {deployment.workload().IdOf(kEvents, index), end, {from, site.now()}, trimmed.has_value()});
  return trimmed.has_value();
}

// Nobody reads the old topic again unless a restore brings it back, and then it must be whole.
bool Recreate(Deployment& deployment) {
  deployment.CrashApplications();
  const auto deleted = deployment.site().Call<v1::DeleteTopicResponse>(
      "Topics/DeleteTopic", Named<v1::DeleteTopicRequest>(kEventsName));
  if (!deployment.Require(deleted, "the topic is not deleted")) return false;
  deployment.RunBetween(0, 300);
  const WallTime at = deployment.now();
  deployment.CreateEvents();
  // As in Kafka, a node that is cut off serves the old topic to clients that ask by name.
  deployment.Require(cluster::SecurityAdmin(deployment.site().cluster()).AwaitNodes(),
                     "the nodes lag");
  deployment.Describe(at);
  deployment.StartApplications();
  return true;
}

bool Reassign(Deployment& deployment, int replicas_min) {
  sim::Chance& chance = deployment.chance();
  std::vector<NodeId> nodes = {NodeId(1), NodeId(2), NodeId(3)};
  for (size_t i = 1; i < nodes.size(); ++i) std::swap(nodes[i], nodes[chance.Below(i + 1)]);
  nodes.resize(chance.Between(replicas_min, kNodes));
  const PartitionIndex index = deployment.DrawPartition();
  if (!deployment.Reassign(index, nodes)) return false;
  if (chance.Coin()) return true;
  deployment.RunBetween(50, 400);
  return deployment.ElectPreferred(index);
}

// A new replica begins at the end of the bucket, so it has less on its disk than the leader.
void PerhapsAddReplica(Deployment& deployment) {
  if (deployment.chance().Coin() && Reassign(deployment, kNodes)) deployment.RunBetween(50, 400);
}

bool SetSecurity(Deployment& deployment, bool is_on) {
  deployment.CrashApplications();
  deployment.site().RestartSecured(is_on);
  if (deployment.Heal()) deployment.StartApplications();
  return true;
}

bool SetTiering(Deployment& deployment, bool is_on) {
  if (deployment.events_config().tiering.is_enabled == is_on) return false;
  if (!is_on) PerhapsAddReplica(deployment);
  return deployment.Configure({{"remote.storage.enable", is_on ? "true" : "false"},
                               {"remote.log.copy.disable", "false"},
                               {"remote.log.delete.on.disable", "false"}});
}

// It announces the loss of what is only in the bucket, so the operator first looks what that is.
bool DeleteRemoteLog(Deployment& deployment) {
  if (!deployment.events_config().tiering.is_enabled) return false;
  // Local retention would move the local start between the look and the change. It follows
  // retention.ms even where the cleanup policy deletes nothing by age.
  deployment.Configure({{"local.retention.bytes", "-2"}});
  if (!deployment.events_config().is_deleted_by_age) deployment.Configure({{"retention.ms", "-1"}});
  PerhapsAddReplica(deployment);
  if (!deployment.Heal()) return false;
  deployment.RunBetween(100, 200);
  const auto tiering = deployment.site().Call<v1::TopicTiering>(
      "Tiering/GetTopicTiering", Named<v1::GetTopicTieringRequest>(kEventsName));
  const auto is_unknown = [](const auto& each) { return each.local_start_offset() < 0; };
  if (!tiering || std::ranges::any_of(tiering->partitions(), is_unknown)) return false;
  for (const auto& each : tiering->partitions()) {
    deployment.Tell("  partition " + std::to_string(each.partition()) + " below " +
                    std::to_string(each.local_start_offset()));
    deployment.history().trims.push_back(
        {deployment.workload().IdOf(kEvents, PartitionIndex(each.partition())),
         Offset(each.local_start_offset()),
         {deployment.now(), deployment.now()}});
  }
  return deployment.Configure(
      {{"remote.storage.enable", "false"}, {"remote.log.delete.on.disable", "true"}});
}

bool Purge(Deployment& deployment) {
  Workload& workload = deployment.workload();
  workload.is_queue_paused = deployment.chance().Coin();
  if (workload.is_queue_paused) deployment.RunBetween(300, 600);
  const WallTime from = deployment.now();
  const auto purged = deployment.site().Call<v1::PurgeQueueResponse>(
      "Queues/PurgeQueue", Named<v1::PurgeQueueRequest>(kQueue));
  deployment.history().purges.push_back({from, deployment.now()});
  workload.is_queue_paused = false;
  return purged.has_value();
}

// Returns the node that leads the registry's log, which is then in the middle of several changes.
std::optional<std::string> BusyRegistryLeader(Deployment& deployment) {
  const metadata::Image& image = deployment.site().image();
  const metadata::Topic* log = image.TopicNamed(metadata::kSchemasTopic);
  if (log == nullptr) return std::nullopt;
  const NodeId leader = image.partitions.Find({log->id, PartitionIndex(0)})->leader;
  if (leader == kNoNode) return std::nullopt;
  deployment.applications().schemas().StartBurst();
  deployment.site().RunFor(std::chrono::microseconds(deployment.chance().Between(2000, 8000)));
  return "node-" + std::to_string(leader.value());
}

// It begins and ends with a whole cluster, because other actions may leave a single copy.
bool KillAndCorrupt(Deployment& deployment) {
  if (!deployment.Heal()) return false;
  sim::Chance& chance = deployment.chance();
  cluster::Cluster& cluster = deployment.site().cluster();
  scenario::StorageFaults faults(cluster,
                                 [&](const std::string& line) { deployment.Tell("  " + line); });
  std::vector<std::string> victims = cluster.node_names();
  const auto shuffle = [&] {
    for (size_t i = 1; i < victims.size(); ++i) std::swap(victims[i], victims[chance.Below(i + 1)]);
  };
  shuffle();
  if (chance.Happens(0.6)) victims.resize(1);
  for (const std::string& victim : victims) faults.Remember(victim);
  for (const std::string& victim : victims) {
    deployment.RunBetween(0, chance.Coin() ? 5 : 600);
    const bool loses_power = chance.Coin();
    deployment.Tell("  " + victim + (loses_power ? " loses power" : " is killed"));
    loses_power ? cluster.PowerLoss(victim) : cluster.Kill(victim);
  }
  shuffle();
  for (const std::string& victim : victims) {
    deployment.RunBetween(10, 800);
    faults.CorruptCrashed(victim, chance);
    deployment.Tell("  " + victim + " returns");
    cluster.Restart(victim);
  }
  if (!deployment.Heal()) return false;
  return deployment.site().Await([&] { return faults.Unhealed().empty(); }) ||
         deployment.Require(false, faults.Unhealed().front());
}

bool Kill(Deployment& deployment) {
  if (deployment.plan().has_storage_faults && deployment.chance().Happens(0.8)) {
    return KillAndCorrupt(deployment);
  }
  sim::Chance& chance = deployment.chance();
  cluster::Cluster& cluster = deployment.site().cluster();
  std::vector<std::string> victims =
      chance.Happens(0.15) ? cluster.controller_names() : cluster.node_names();
  if (chance.Happens(0.8)) victims = {victims[chance.Below(victims.size())]};
  if (deployment.workload().has_schemas && chance.Coin()) {
    if (const auto leader = BusyRegistryLeader(deployment)) victims = {*leader};
  }
  const bool loses_power = chance.Happens(0.3);
  for (const std::string& victim : victims) {
    const std::chrono::milliseconds time(chance.Between(50, 2500));
    deployment.Tell("  " + victim + (loses_power ? " loses power for " : " is killed for ") +
                    std::to_string(time.count()) + " ms");
    deployment.site().Kill(victim, loses_power, time);
  }
  return true;
}

bool BreakBucket(Deployment& deployment) {
  using State = sim::BucketFaults::State;
  const bool is_down = deployment.chance().Coin();
  const std::chrono::milliseconds time(deployment.chance().Between(300, 3000));
  if (deployment.chance().Happens(0.3)) {
    deployment.Tell("  slow for " + std::to_string(time.count()) + " ms");
    deployment.site().SlowBucket(std::chrono::milliseconds(900), time);
    return true;
  }
  deployment.Tell(std::string(is_down ? "  down" : "  read-only") + " for " +
                  std::to_string(time.count()) + " ms");
  deployment.site().BreakBucket(is_down ? State::kDown : State::kReadOnly, time);
  return true;
}

std::string DrawServer(Deployment& deployment) {
  const std::vector<std::string> servers = deployment.site().servers();
  return servers[deployment.chance().Below(servers.size())];
}

// Some of these faults end before the node is fenced, and some after.
std::chrono::milliseconds DrawFaultTime(Deployment& deployment, const std::string& what) {
  const std::chrono::milliseconds time(deployment.chance().Between(200, 4500));
  deployment.Tell("  " + what + " for " + std::to_string(time.count()) + " ms");
  return time;
}

bool Stall(Deployment& deployment) {
  const std::string victim = DrawServer(deployment);
  deployment.site().Stall(victim, DrawFaultTime(deployment, victim + " stands still"));
  return true;
}

bool PartitionNetwork(Deployment& deployment) {
  const std::string victim = DrawServer(deployment);
  std::optional<std::string> from = DrawServer(deployment);
  if (from == victim || deployment.chance().Coin()) from.reset();
  const auto kind = deployment.chance().Coin() ? sim::CutKind::kBreaks : sim::CutKind::kStalls;
  const std::string what = victim + " is cut off from " + from.value_or("all servers");
  deployment.site().Isolate(victim, from, kind, DrawFaultTime(deployment, what));
  return true;
}

}  // namespace

bool Redrive(Deployment& deployment) {
  auto request = Named<v1::RedriveQueueRequest>(kQueue);
  do {
    const auto response =
        deployment.site().Call<v1::RedriveQueueResponse>("Queues/RedriveQueue", request);
    deployment.history().redrives.push_back(deployment.now());
    if (!response) {
      deployment.Tell("  " + response.error().message);
      return false;
    }
    *request.mutable_remaining() = response->remaining();
  } while (!request.remaining().empty());
  return true;
}

bool Perform(Action action, Deployment& deployment) {
  switch (action) {
    case Action::kAddPartitions:
      return AddPartitions(deployment);
    case Action::kChangeSettings:
      return ChangeSettings(deployment);
    case Action::kTrim:
      return TrimPartition(deployment);
    case Action::kRecreate:
      return Recreate(deployment);
    case Action::kReassign:
      return Reassign(deployment, 1);
    case Action::kTurnSecurityOn:
    case Action::kTurnSecurityOff:
      return SetSecurity(deployment, action == Action::kTurnSecurityOn);
    case Action::kTurnTieringOn:
    case Action::kTurnTieringOff:
      return SetTiering(deployment, action == Action::kTurnTieringOn);
    case Action::kDeleteRemoteLog:
      return DeleteRemoteLog(deployment);
    case Action::kElectUncleanly:
      return ElectUncleanly(deployment);
    case Action::kPurge:
      return Purge(deployment);
    case Action::kRestore:
      return DestroyAndRestore(deployment);
    case Action::kReplaySlowly:
      return ReplaySlowly(deployment);
    case Action::kKill:
      return Kill(deployment);
    case Action::kBreakBucket:
      return BreakBucket(deployment);
    case Action::kStall:
      return Stall(deployment);
    case Action::kPartitionNetwork:
      return PartitionNetwork(deployment);
    case Action::kRedrive:
      return Redrive(deployment);
    case Action::kRecoverQuorum:
      return RecoverQuorum(deployment);
  }
  std::unreachable();
}

}  // namespace weir::combined
