// SPDX-License-Identifier: Apache-2.0
#include "controller/features/mirroring/core/epochs.h"

#include <glog/logging.h>

#include <algorithm>
#include <string>
#include <utility>

#include "common/era/era.h"
#include "common/metadata/mirror.h"

namespace weir::decide {

using metadata::kMirrorEpochMargin;

Answer<void> CheckSourceEpoch(LeaderEpoch epoch) {
  if (epoch <= kSourceEpochMax) return {};
  return Refuse(ErrorCode::kPolicyViolation,
                "the leader epoch " + std::to_string(epoch.value()) + " is above " +
                    std::to_string(kSourceEpochMax.value()) +
                    ", which leaves too few for the copy: leave the topic out of the mirror");
}

LeaderEpoch EpochAbove(const metadata::Image& image, LeaderEpoch source) {
  CHECK_LE(source, kSourceEpochMax);
  const LeaderEpoch epoch = std::max(source, LeaderEpoch(0)) + 2 * kMirrorEpochMargin;
  // The era's first epoch marks a partition that awaits the longest log, so no election may reach
  // it from below.
  const LeaderEpoch reserved(era::FirstEpoch(era::Of(image.index)));
  const bool is_near = epoch <= reserved && reserved - epoch < era::kEpochs / 2;
  return is_near ? reserved + 1 : epoch;
}

bool HasEpochMargin(const metadata::Image& image, const PartitionId& id, LeaderEpoch source) {
  return std::max(source, LeaderEpoch(0)) <=
         image.partitions.Find(id)->leader_epoch - kMirrorEpochMargin;
}

void RaiseLeaderEpoch(Draft& draft, const PartitionId& id, LeaderEpoch epoch) {
  metadata::Partition partition = *draft.image().partitions.Find(id);
  CHECK_GT(epoch, partition.leader_epoch);
  if (era::AwaitsLongestLog(draft.image(), partition)) return;
  partition.leader_epoch = epoch;
  draft.Change(id, std::move(partition));
}

void BumpLeaderEpoch(Draft& draft, const PartitionId& id) {
  RaiseLeaderEpoch(draft, id, draft.image().partitions.Find(id)->leader_epoch + 1);
}

void KeepEpochMargin(Draft& draft, const PartitionId& id, LeaderEpoch source) {
  if (HasEpochMargin(draft.image(), id, source)) return;
  RaiseLeaderEpoch(draft, id, EpochAbove(draft.image(), source));
}

}  // namespace weir::decide
