// SPDX-License-Identifier: Apache-2.0
// What a partition has lost, by the metadata and by what its replicas say of their logs. A corrupt
// range counts as lost only if no running replica has it intact, and the bucket lacks it. Pure.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "common/base/ids.h"
#include "common/metadata/image.h"
#include "common/metadata/topic.h"
#include "proto/node/health.pb.h"

namespace weir::service {

// The end is exclusive.
struct CorruptRange {
  Offset from;
  Offset to;
  bool operator==(const CorruptRange&) const = default;
};

struct Assessment {
  // Corrupt on the leader, and intact nowhere that runs.
  std::vector<CorruptRange> lost;
  // Their replicas may have the lost ranges.
  std::vector<NodeId> offline;
  // Why the leader's other corrupt ranges, if it may have any, are not in `lost`.
  std::string problem;
};

using DescribedReplicas = std::map<NodeId, node::v1::DescribeReplicasResponse::Replica>;

// Its node has a session, and its directory works.
bool IsRunning(const metadata::Image& image, const metadata::Replica& replica);
// The image has the partition.
Assessment Assess(const metadata::Image& image, const PartitionId& id,
                  const DescribedReplicas& replicas);

// As in "7, 10 to 12, 20 and above". The last offsets are inclusive.
std::string OffsetsText(const std::vector<metadata::SuspectedLoss>& losses);
std::string OffsetsText(const std::vector<CorruptRange>& ranges);

}  // namespace weir::service
