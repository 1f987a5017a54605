// SPDX-License-Identifier: Apache-2.0
// What a shard copies between the bucket and the replicas, apart from uploads: repairs of damaged
// objects, and the downloads that turn tiering off (docs/design/tiered-storage.md). One strand.
#pragma once

#include <functional>
#include <vector>

#include "storage/features/tiering/replicas/damage_reporter.h"
#include "storage/features/tiering/replicas/downloader.h"
#include "storage/features/tiering/replicas/drain_monitor.h"
#include "storage/features/tiering/replicas/repairer.h"
#include "storage/features/tiering/replicas/replica_services.h"

namespace weir::tier {

class ReplicaWork {
 public:
  template <class Response>
  using Done = Callback<void(Answer<Response>)>;

  explicit ReplicaWork(ReplicaEnvironment environment);

  // After the shard's partitions have `after`.
  void Publish(const metadata::Image& before, const metadata::Image& after);

  // The methods of weir.node.v1.NodeTiering, for a partition of this shard.
  void Repair(node::v1::RepairRequest request, Done<node::v1::RepairResponse> done);
  void GetReplica(node::v1::GetReplicaRequest request, Done<node::v1::ReplicaExtent> done);
  void ReadReplica(node::v1::ReadReplicaRequest request, Done<node::v1::ReadReplicaResponse> done);

 private:
  ReplicaServices services_;
  Repairer repairer_;
  DamageReporter reporter_;
  Downloader downloader_;
  DrainMonitor monitor_;
};

struct ReplicaShard {
  host::Strand* strand = nullptr;
  // Called on that strand. Null until the shard has started.
  std::function<ReplicaWork*()> work;
};

// For the strand `home`. `shards` are all of the node, in their order, and outlive the methods.
host::Methods ReplicaMethods(host::Strand& home, const std::vector<ReplicaShard>& shards);

}  // namespace weir::tier
