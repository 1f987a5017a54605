// SPDX-License-Identifier: Apache-2.0
#include "storage/descriptor_plan.h"

#include <glog/logging.h>

#include <algorithm>
#include <bit>

#include "storage/log/open_files.h"
#include "storage/sharding/shard_slot.h"

namespace weir::storage {
namespace {

// The standard streams, the process's own log, listeners, and connections to the controllers.
constexpr size_t kPerProcess = 32;
// Its event loop, and its sockets on the shared ports.
constexpr size_t kPerThread = 6;
// Its lock and its journal.
constexpr size_t kPerDirectory = 4;
// Listings, syncs of folders and direct I/O each take one while they last.
constexpr size_t kPerThreadAndDirectory = 4;
// A gRPC connection with TLS passes through a pair of sockets.
constexpr size_t kPerTlsChannel = 3;
// One in so many is left for what no plan bounds, such as clients of gRPC and HTTP.
constexpr size_t kUnplannedOneIn = 8;

// For each thread in each data directory.
constexpr size_t kLogFilesMin = 2;
// In each data directory. With fewer, logs spend their time opening and closing them.
constexpr size_t kLogFilesAmple = 256;
// Its active segment, and one that is read. A reader takes more, but those close without a sync.
constexpr size_t kLogFilesPerReplica = 2;
constexpr size_t kClientsMin = 64;

size_t Minus(size_t from, size_t taken) { return from - std::min(from, taken); }

}  // namespace

size_t FeatureConnections(const DescriptorConfig& config, size_t directories) {
  const size_t of_logs = std::min(config.limit / 2, directories * log::OpenFiles::kFilesMax);
  return std::min(config.feature_connections, (config.limit - of_logs) / 4);
}

void DescriptorPlanner::ImageChanged(const metadata::Image& before, const metadata::Image& after) {
  peers_ = 0;
  peer_directories_ = 0;
  for (const auto& [id, node] : after.nodes) {
    if (id == self_) continue;
    ++peers_;
    peer_directories_ += node.directories.size();
  }
  mirrors_ = after.mirrors.size();
  auto changed = [this](const PartitionId& id, const metadata::Partition* was,
                        const metadata::Partition* is) {
    if (was != nullptr) CountStreams(id, *was, -1);
    if (is != nullptr) CountStreams(id, *is, 1);
    if (was != nullptr && was->ReplicaOn(self_) != nullptr) --replicas_;
    if (is != nullptr && is->ReplicaOn(self_) != nullptr) ++replicas_;
  };
  decltype(after.partitions)::Diff(before.partitions, after.partitions, changed);
}

void DescriptorPlanner::CountStreams(const PartitionId& id, const metadata::Partition& partition,
                                     int change) {
  const metadata::Replica* leader = partition.ReplicaOn(partition.leader);
  if (leader == nullptr) return;
  for (const metadata::Replica& follower : partition.replicas) {
    if (&follower == leader || (leader->node != self_ && follower.node != self_)) continue;
    const Stream stream{.shard = sharding::ShardOf(id, threads_),
                        .leader_directory = leader->directory,
                        .follower_directory = follower.directory,
                        .is_throttled = partition.IsJoining(follower.node)};
    const int partitions = partitions_by_stream_[stream] += change;
    CHECK_GE(partitions, 0);
    if (partitions == 0) partitions_by_stream_.erase(stream);
  }
}

size_t DescriptorPlanner::Needed(size_t limit) const {
  DescriptorConfig config = config_;
  config.limit = limit;
  const size_t own = kPerProcess + (kPerThread * threads_) + (kPerDirectory * directories_) +
                     (kPerThreadAndDirectory * threads_ * directories_);
  // In each direction, every thread has a channel for calls, and the node one watch for crashes.
  const size_t per_peer = 2 * ((threads_ * (config.has_internal_tls ? kPerTlsChannel : 1)) + 1);
  // A mirror's source is taken to have as many brokers as this cluster has nodes.
  const size_t per_mirror = (threads_ + 1) * (peers_ + 1);
  return own + (per_peer * peers_) + streams() + (per_mirror * mirrors_) +
         config.bucket_connections + FeatureConnections(config, directories_) +
         (limit / kUnplannedOneIn);
}

DescriptorPlan DescriptorPlanner::Divide(size_t limit, size_t clients_connected) const {
  const size_t tables = threads_ * directories_;
  const size_t logs_min = kLogFilesMin * tables;
  const size_t spare = Minus(limit, Needed(limit));
  // A new topic or a failover opens its streams at once, so those are set aside ahead of time. A
  // large cluster never replicates between all pairs of directories, hence the cap.
  const size_t streams_max = 2 * tables * peer_directories_;
  const size_t shared = Minus(spare, std::min(Minus(streams_max, streams()), limit / 4));
  // Many replicas borrow what clients are far from needing. Rounding keeps the plan from changing
  // with every topic.
  const size_t borrowed =
      clients_connected < shared / 4 ? std::bit_ceil(kLogFilesPerReplica * replicas_) : 0;
  const size_t logs_max = std::max({logs_min, log::OpenFiles::kFilesMax * directories_, borrowed});
  const size_t logs = std::clamp(shared / 2, logs_min, logs_max);
  const size_t clients = std::max(
      {Minus(shared, logs), std::min(clients_connected, Minus(spare, logs_min)), kClientsMin});
  return {.log_files = std::clamp(Minus(spare, clients), logs_min, logs) / tables,
          .clients = clients,
          .is_enough = spare >= logs_min + kClientsMin};
}

bool DescriptorPlanner::IsAmple(const DescriptorPlan& plan) const {
  return plan.is_enough && plan.log_files * threads_ >= kLogFilesAmple;
}

DescriptorPlan DescriptorPlanner::Plan(size_t clients_connected) const {
  DescriptorPlan plan = Divide(config_.limit, clients_connected);
  if (IsAmple(plan)) return plan;
  plan.limit_advised = std::bit_ceil(config_.limit + 1);
  while (!IsAmple(Divide(plan.limit_advised, clients_connected))) plan.limit_advised *= 2;
  return plan;
}

}  // namespace weir::storage
