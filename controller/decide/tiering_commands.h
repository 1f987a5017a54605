// SPDX-License-Identifier: Apache-2.0
// The commands of tiered storage. Values.
#pragma once

#include <cstdint>
#include <vector>

#include "common/base/ids.h"
#include "common/metadata/remote_log.h"
#include "proto/metadata/records.pb.h"

namespace weir::decide {

// A leader replaces the remote logs of its partitions.
struct CommitRemoteLogs {
  struct Commit {
    PartitionId partition;
    LeaderEpoch leader_epoch;
    // Its generation is one above the one that it replaces.
    metadata::RemoteLog log;
  };
  NodeId node;
  std::vector<Commit> commits;
};

// The first claim, or the beginning or the end of a restore.
struct ClaimBucket {
  metadata::BucketClaim claim;
};

// Adds a backup to the cluster's history.
struct RegisterBackup {
  int64_t token = 0;
};

// Recreates what some records of a backup describe.
struct RestoreMetadata {
  metadata::BucketClaim claim;
  // A remote log directly follows its partition.
  std::vector<metadata::v1::Record> records;
  // For the placement of replicas.
  uint64_t seed = 0;
};

}  // namespace weir::decide
