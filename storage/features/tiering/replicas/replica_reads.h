// SPDX-License-Identifier: Apache-2.0
// Both sides of the calls by which a node learns what a replica holds, and reads it together with
// its aborted transactions. One strand. `services` outlives the tasks.
#pragma once

#include <vector>

#include "proto/node/node_tiering.pb.h"
#include "storage/features/tiering/core/offset_ranges.h"
#include "storage/features/tiering/replicas/replica_services.h"
#include "storage/log/format/transaction_index.h"

namespace weir::tier {

// It leaves download_error empty.
host::Task<Answer<node::v1::ReplicaExtent>> ServeExtent(ReplicaServices& services,
                                                        node::v1::GetReplicaRequest request);
host::Task<Answer<node::v1::ReadReplicaResponse>> ServeRecords(
    ReplicaServices& services, node::v1::ReadReplicaRequest request);

host::Task<Result<node::v1::ReplicaExtent>> GetReplicaExtent(ReplicaServices& services, NodeId node,
                                                             PartitionId id, Offset offset = {});

struct ReplicaBatches {
  // Their checksums are verified. Empty at the end of the range.
  Bytes batches;
  std::vector<log::AbortedTransaction> aborted;
  // Of the last batch.
  LeaderEpoch last_epoch = kNoLeaderEpoch;
  WallTime largest_timestamp{-1};
};

// Reads a range from one replica, piece by piece.
class ReplicaReader {
 public:
  // `epoch` is the replica's ReplicaExtent::shared_epoch.
  ReplicaReader(ReplicaServices& services, NodeId node, PartitionId id, LeaderEpoch epoch,
                OffsetRange range)
      : services_(services), node_(node), id_(id), epoch_(epoch), unread_(range) {}

  host::Task<Result<ReplicaBatches>> Next();

 private:
  ReplicaServices& services_;
  const NodeId node_;
  const PartitionId id_;
  const LeaderEpoch epoch_;
  OffsetRange unread_;
};

}  // namespace weir::tier
