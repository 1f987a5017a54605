// SPDX-License-Identifier: Apache-2.0
// While tiering is being turned off, each replica of the shard downloads what it lacks of its
// remote log, from the newest records backwards. Partitions take turns. One strand.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "storage/features/tiering/replicas/chore.h"
#include "storage/features/tiering/replicas/damage_reporter.h"
#include "storage/features/tiering/replicas/replica_services.h"

namespace weir::tier {

class Downloader {
 public:
  // Both outlive it.
  Downloader(ReplicaServices& services, DamageReporter& reporter);

  void MarksChanged() { chore_.Wake(); }
  // Its log start may be about to fall.
  bool IsDownloading(const PartitionId& id) const { return running_ == id; }
  // Why its last attempt failed.
  std::optional<Error> ErrorOf(const PartitionId& id) const;

 private:
  struct Download {
    std::vector<Offset> segment_starts;
    std::optional<Error> error;
    Instant retry_at;
    Duration backoff{};
  };

  bool IsDue(const PartitionId& id) const;
  host::Task<Chore::Pause> Step();
  host::Task<void> AddSegment(PartitionId id);

  ReplicaServices& services_;
  DamageReporter& reporter_;
  std::map<PartitionId, Download> downloads_;
  std::optional<PartitionId> running_;
  Chore chore_;
};

}  // namespace weir::tier
