// SPDX-License-Identifier: Apache-2.0
// What this version can go along with: the features that it knows, and the levels of each.
#pragma once

#include <vector>

#include "common/metadata/node.h"

namespace weir::metadata {

// The level of the metadata log's records, and from which one on a partition says whose replicas
// are outdated.
inline constexpr char kMetadataFeature[] = "metadata";
inline constexpr int32_t kOutdatedLevel = 2;
// From this one on there are transactions. A node from before it would keep their records, and not
// remember which were aborted.
inline constexpr int32_t kTransactionsLevel = 3;
// From this one on operations and their moves are records.
inline constexpr int32_t kOperationsLevel = 4;
// From this one on users, ACLs, roles, quotas and delegation tokens are records.
inline constexpr int32_t kSecurityLevel = 5;
// From this one on there are share groups, streams groups, routes and subscriptions to client
// metrics. An earlier node that took over a partition would know none of them.
inline constexpr int32_t kQueuesLevel = 6;
// From this one on partitions can be tiered, and replicas can move between the disks of a node.
inline constexpr int32_t kTieringLevel = 7;
// From this one on the bucket records what a consistent restore needs, and tiering can be turned
// off without a loss. An earlier node would ignore both, and run new routes by the old rules.
inline constexpr int32_t kLosslessLevel = 8;
// From this one on a node can be marked as degraded, a route's owner can change, and dead letters
// have an owner. An earlier process would reject the mark, and go on with the rights that it had.
inline constexpr int32_t kDegradationLevel = 9;
// From this one on there is a schema registry. An earlier node that took over its log would let
// clients write to it, and an earlier process would reject an ACL on a subject.
inline constexpr int32_t kSchemasLevel = 10;
// From this one on there are mirrors. An earlier node would let clients write to their topics.
inline constexpr int32_t kMirroringLevel = 11;
// From this one on the bucket keeps several backups, and restored routes inherit producer ids. An
// earlier node would delete all but the newest backup.
inline constexpr int32_t kRecoveryLevel = 12;
// From this one on a partition records its last unclean election and its wait for a leader that has
// shut down, and a route its first leader epochs. An earlier process would reject those records.
inline constexpr int32_t kElectionsLevel = 13;
// From this one on a topic can name its schema context, and routes get pattern version 4. An
// earlier node would decode their records in another way.
inline constexpr int32_t kSchemaContextsLevel = 14;
// From this one on a topic can prefer racks for its leaders, and mirrors copy roles and quotas. An
// earlier controller would ignore the racks, and forget what a mirror has copied.
inline constexpr int32_t kRacksLevel = 15;
// From this one on a mirror remembers what its source has copied from this cluster. An earlier
// controller would forget that.
inline constexpr int32_t kMirrorEchoesLevel = 16;
// From this one on a topic records that it was created in a cluster with a bucket. An earlier
// process would reject that record.
inline constexpr int32_t kSafeDefaultsLevel = 17;

inline const std::vector<FeatureRange>& SupportedFeatures() {
  static const std::vector<FeatureRange> supported = {{kMetadataFeature, 1, kSafeDefaultsLevel}};
  return supported;
}

}  // namespace weir::metadata
