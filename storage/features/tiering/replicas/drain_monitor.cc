// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/replicas/drain_monitor.h"

#include <algorithm>
#include <chrono>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "storage/features/tiering/replicas/replica_reads.h"
#include "storage/partition/words.h"

namespace weir::tier {
namespace {

constexpr Duration kDrainPollInterval = std::chrono::milliseconds(250);
// A restart or a failover is no stall.
constexpr Duration kStalledAfter = std::chrono::seconds(10);

std::optional<Error> ObstacleOf(NodeId node, const Result<node::v1::ReplicaExtent>& extent,
                                bool is_in_sync) {
  std::string text;
  if (!extent) {
    text = "cannot be asked (" + extent.error().message +
           "). Start it, or take its replica away with weir partition reassign";
  } else if (!extent->download_error().empty()) {
    text = "cannot download: " + extent->download_error();
  } else if (!is_in_sync && !extent->has_downloaded()) {
    text = "downloads once its replica is in sync";
  } else {
    return std::nullopt;
  }
  return Error{Error::Kind::kUnavailable, partition::Text("node ", node, " ", text)};
}

}  // namespace

DrainMonitor::DrainMonitor(ReplicaServices& services)
    : services_(services), chore_(services.env.host, [this] { return Step(); }) {}

bool DrainMonitor::IsDraining(const PartitionId& id) const {
  const auto marks = services_.marks.find(id);
  return marks != services_.marks.end() && marks->second.is_draining && services_.Leader(id);
}

host::Task<Chore::Pause> DrainMonitor::Step() {
  const auto is_over = [this](const auto& each) { return !IsDraining(each.first); };
  std::erase_if(services_.env.status.downloads, is_over);
  std::erase_if(stalled_since_, is_over);
  if (services_.marks.empty()) co_return std::nullopt;
  std::vector<PartitionId> led;
  for (const auto& [id, marks] : services_.marks) {
    if (IsDraining(id)) led.push_back(id);
  }
  const Instant began = services_.Now();
  for (const PartitionId& id : led) co_await Poll(id);
  // With thousands of partitions, the polls take at most half of the time.
  co_return std::max(kDrainPollInterval, services_.Now() - began);
}

host::Task<void> DrainMonitor::Poll(PartitionId id) {
  if (!IsDraining(id)) co_return;
  const metadata::RemoteLog remote = services_.RemoteLogOf(id);
  const LeaderEpoch epoch = *services_.Leader(id)->leading();
  const replica::Assignment assignment = services_.Leader(id)->state().assignment;
  const std::vector<NodeId> replicas = services_.ReplicasOf(id);
  DownloadStatus status;
  bool is_drained = true;
  for (const NodeId node : replicas) {
    if (remote.is_empty() && node != services_.env.peers.self()) continue;
    const auto extent = co_await GetReplicaExtent(services_, node, id);
    is_drained = is_drained && extent && extent->has_downloaded() &&
                 extent->generation() == remote.generation &&
                 LeaderEpoch(extent->shared_epoch()) == epoch;
    const Offset start = extent ? std::min(Offset(extent->log_start()), remote.end) : remote.end;
    status.lag_offsets = std::max(status.lag_offsets, start - remote.start);
    if (!status.error) status.error = ObstacleOf(node, extent, assignment.isr.contains(node));
  }
  if (!IsDraining(id) || services_.Leader(id)->leading() != epoch) co_return;
  Publish(id, std::move(status));
  if (is_drained && replicas == services_.ReplicasOf(id)) {
    services_.env.uploader.FinishDraining(id, remote.generation);
  }
}

void DrainMonitor::Publish(const PartitionId& id, DownloadStatus status) {
  const Instant now = services_.Now();
  if (!status.error) {
    stalled_since_.erase(id);
  } else if (now - stalled_since_.try_emplace(id, now).first->second < kStalledAfter) {
    status.error.reset();
  }
  services_.env.status.downloads[id] = std::move(status);
}

}  // namespace weir::tier
