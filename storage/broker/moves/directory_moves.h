// SPDX-License-Identifier: Apache-2.0
// The moves of a shard's replicas between the node's data directories, as AlterReplicaLogDirs asks
// for them. A few run at a time. They are not stored, so a restart cancels them. One strand.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <vector>

#include "common/base/error_code.h"
#include "common/host/once_per_turn.h"
#include "storage/broker/moves/directory_move.h"
#include "storage/broker/replicas/folder_contents.h"

namespace weir::broker {

class DirectoryMoves {
 public:
  // `partitions` outlives it. `changed` is called when is_moving() may have changed.
  DirectoryMoves(host::Host host, Partitions& partitions, ControllerCall call_controller,
                 std::function<void()> changed);

  // Replaces an earlier request. Naming the replica's own directory cancels its move.
  Answer<void> Request(const PartitionId& id, const DirectoryId& directory);
  // After Partitions::Publish.
  void ImageChanged();
  void SetThrottle(int64_t bytes_per_second);
  // Before Partitions::Close. The next start removes the copies, or the replicas that they replace.
  void Stop();

  bool is_moving() const { return !moves_.empty(); }
  // The future replicas, including those whose copy has not begun.
  std::vector<ReplicaSize> FuturesIn(const Directory& directory) const;

 private:
  void Schedule();
  void RemoveEnded();

  DirectoryMove::Environment environment_;
  const std::function<void()> changed_;
  // Where replicas were asked to be, until they are there or cannot get there.
  std::map<PartitionId, Directory*> wanted_;
  std::map<PartitionId, std::unique_ptr<DirectoryMove>> moves_;
  host::OncePerTurn schedule_soon_;
  bool is_stopped_ = false;
};

}  // namespace weir::broker
