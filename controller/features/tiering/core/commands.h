// SPDX-License-Identifier: Apache-2.0
// The commands of tiered storage. Values.
#pragma once

#include <cstdint>
#include <vector>

#include "common/base/ids.h"
#include "common/metadata/remote_log.h"

namespace weir::decide {

// A leader replaces the remote logs of its partitions.
struct CommitRemoteLogs {
  static constexpr bool kIsOfFeature = true;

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
  static constexpr bool kIsOfFeature = true;

  metadata::BucketClaim claim;
};

}  // namespace weir::decide
