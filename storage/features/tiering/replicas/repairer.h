// SPDX-License-Identifier: Apache-2.0
// Repairs the objects of the partitions that a shard leads, one partition at a time. It first
// commits a report as Root::damaged, which makes the replicas keep their copies and tells the next
// leader. The mark goes when the objects verify. One strand.
#pragma once

#include <map>
#include <memory>
#include <vector>

#include "proto/node/node_tiering.pb.h"
#include "storage/features/tiering/replicas/chore.h"
#include "storage/features/tiering/replicas/object_repair.h"
#include "storage/features/tiering/replicas/replica_services.h"

namespace weir::tier {

class Repairer {
 public:
  using Done = Callback<void(Answer<node::v1::RepairResponse>)>;

  // `services` outlives it.
  explicit Repairer(ReplicaServices& services);

  void MarksChanged() { chore_.Wake(); }
  // Answers after the next pass over the partition.
  void Serve(const node::v1::RepairRequest& request, Done done);

 private:
  // Of one partition in one leader epoch.
  struct Damaged {
    LeaderEpoch epoch;
    // What the root is to have, and the part of it that no pass has begun with yet.
    OffsetRanges marked = {};
    OffsetRanges reported = {};
    // For the next pass.
    OffsetRanges given_up = {};
    std::vector<Done> waiting = {};
    Instant due = {};
    Duration backoff = {};
  };

  // Null unless this shard leads it.
  Damaged* Track(const PartitionId& id);
  void Reconcile();
  bool IsDue(const PartitionId& id, const Damaged& damaged) const;
  host::Task<Chore::Pause> Step();
  host::Task<void> Pass(PartitionId id);
  void UpdateStatus(const PartitionId& id, const OffsetRanges& checked, const RepairReport& report);

  ReplicaServices& services_;
  std::map<PartitionId, Damaged> partitions_;
  std::unique_ptr<Rewrite> rewrite_;
  Chore chore_;
};

}  // namespace weir::tier
