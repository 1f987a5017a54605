// SPDX-License-Identifier: Apache-2.0
#include "storage/broker/moves/directory_moves.h"

#include <algorithm>
#include <string>
#include <utility>

#include "common/metadata/tiering.h"

namespace weir::broker {
namespace {

constexpr size_t kMovesMax = 4;

Answer<void> CheckMove(const Partitions& partitions, const PartitionId& id,
                       const Directory& target) {
  const partition::Partition* replica = partitions.Find(id);
  const uint64_t bytes = replica != nullptr && replica->is_open() ? replica->log()->bytes() : 0;
  if (target.free() && *target.free() < target.min_free() + bytes) {
    return Refuse(ErrorCode::kKafkaStorageError,
                  "the replica has " + std::to_string(bytes) + " bytes, and " + target.path() +
                      " has " + std::to_string(*target.free()) + " free, of which " +
                      std::to_string(target.min_free()) + " are reserved");
  }
  return {};
}

}  // namespace

DirectoryMoves::DirectoryMoves(host::Host host, Partitions& partitions,
                               ControllerCall call_controller, std::function<void()> changed)
    : environment_{host, partitions, std::move(call_controller)},
      changed_(std::move(changed)),
      schedule_soon_(host.strand, [this] { Schedule(); }) {}

Answer<void> DirectoryMoves::Request(const PartitionId& id, const DirectoryId& directory) {
  const KeptReplicas& kept = environment_.partitions.kept();
  const auto found = std::ranges::find(kept.directories(), directory, &Directory::id);
  if (found == kept.directories().end()) {
    return Refuse(ErrorCode::kLogDirNotFound, "the node has no such data directory");
  }
  Directory* target = *found;
  const Directory* source = kept.HomeOf(id);
  if (source == nullptr || is_stopped_) {
    return Refuse(ErrorCode::kReplicaNotAvailable, "the replica is not on this node now");
  }
  if (!source->works() || !target->works()) {
    return Refuse(ErrorCode::kKafkaStorageError, "one of the two data directories has failed");
  }
  const auto wanted = wanted_.find(id);
  const bool is_repeated = wanted != wanted_.end() && wanted->second == target;
  if (target != source && !is_repeated) {
    RETURN_IF_ERROR(CheckMove(environment_.partitions, id, *target));
  }
  wanted_[id] = target;
  const auto move = moves_.find(id);
  if (move != moves_.end() && (&move->second->target() != target || move->second->has_failed())) {
    move->second->Cancel();
  }
  schedule_soon_.Ask();
  return {};
}

void DirectoryMoves::RemoveEnded() {
  std::erase_if(moves_, [this](const auto& entry) {
    const auto& [id, move] = entry;
    if (!move->has_ended()) return false;
    const auto wanted = wanted_.find(id);
    const bool is_wanted = wanted != wanted_.end() && wanted->second == &move->target();
    if (is_wanted && move->has_failed()) wanted_.erase(wanted);
    return true;
  });
}

void DirectoryMoves::Schedule() {
  if (is_stopped_) return;
  RemoveEnded();
  const KeptReplicas& kept = environment_.partitions.kept();
  std::erase_if(wanted_, [&](const auto& entry) {
    const auto& [id, target] = entry;
    const Directory* source = kept.HomeOf(id);
    return !moves_.contains(id) && (source == nullptr || source == target);
  });
  for (const auto& [id, target] : wanted_) {
    if (moves_.size() >= kMovesMax) break;
    if (moves_.contains(id)) continue;
    moves_[id] = std::make_unique<DirectoryMove>(environment_, id, *kept.HomeOf(id), *target,
                                                 [this] { schedule_soon_.Ask(); });
  }
  changed_();
}

void DirectoryMoves::ImageChanged() {
  for (const auto& [id, move] : moves_) move->Review();
}

void DirectoryMoves::SetThrottle(int64_t bytes_per_second) {
  environment_.throttle.Set(bytes_per_second, environment_.host.clock.Now());
}

void DirectoryMoves::Stop() {
  is_stopped_ = true;
  wanted_.clear();
  moves_.clear();
}

std::vector<ReplicaSize> DirectoryMoves::FuturesIn(const Directory& directory) const {
  std::vector<ReplicaSize> futures;
  for (const auto& [id, target] : wanted_) {
    if (target != &directory || environment_.partitions.DirectoryOf(id) == target) continue;
    ReplicaSize future{.id = id, .is_future = true};
    Offset end;
    const auto move = moves_.find(id);
    if (move != moves_.end() && &move->second->target() == target) {
      future.bytes = move->second->future().bytes();
      end = move->second->future().end();
    }
    const partition::Partition* replica = environment_.partitions.Find(id);
    if (replica != nullptr && replica->is_open()) {
      const log::Log& log = *replica->log();
      future.lag = std::max<int64_t>(0, log.end() - std::max(end, log.start()));
    }
    futures.push_back(future);
  }
  return futures;
}

}  // namespace weir::broker
