// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/maintenance/core/garbage.h"

#include <algorithm>

#include "common/base/planted_bug.h"
#include "common/era/era.h"
#include "storage/features/tiering/core/root.h"

namespace weir::tier {
namespace {

SweepScope ScopeOfChange(const SweepTarget& last, const SweepTarget& target, bool has_unsettled) {
  if (target.leader_epoch != last.leader_epoch) return SweepScope::kEverything;
  if (target.generation == last.generation) return SweepScope::kNothing;
  if (target.discard_count != last.discard_count || has_unsettled || !target.manifest) {
    return SweepScope::kEverything;
  }
  // Objects may also have come and expired since the partition was empty.
  const bool has_expired = !last.manifest || target.oldest_end != last.oldest_end;
  return has_expired ? SweepScope::kExpired : SweepScope::kManifests;
}

}  // namespace

Result<SweepTarget> SweepTarget::Of(const metadata::Image& image, const PartitionId& id) {
  const metadata::Partition* partition = image.partitions.Find(id);
  const metadata::RemoteLog* found = image.remote_logs.Find(id);
  const metadata::RemoteLog remote = found == nullptr ? metadata::RemoteLog() : *found;
  const auto root = DecodeRoot(remote.root);
  if (!root) return std::unexpected(root.error());
  LeaderEpoch epoch = partition != nullptr ? partition->leader_epoch : LeaderEpoch(0);
  // After a recovery, the leader may still need the objects of earlier epochs.
  if (remote.is_active && era::Of(root->floor.epoch) < era::Of(epoch)) epoch = root->floor.epoch;
  return SweepTarget{.keys = {image.bucket.origin, id},
                     .generation = remote.generation,
                     .leader_epoch = epoch,
                     .manifest = root->manifest,
                     .floor = root->floor,
                     .discard_count = root->discard_count,
                     .oldest_end = root->oldest.end,
                     .end = remote.end};
}

// The controller accepts no commit from an earlier leader epoch.
bool SweepTarget::IsSettled(const ObjectId& id) const {
  if (PLANTED_BUG("tiering: the sweep ignores the floor")) return true;
  if (PLANTED_BUG("tiering: a deposed leader's objects stay")) {
    return id.serial.epoch == floor.epoch && id.serial < floor;
  }
  return id.serial < std::max(floor, Serial{leader_epoch, 0});
}

SweepScope ChooseSweepScope(const SweepTargets& targets, const SweptPartition* last, Instant now,
                            Duration listing_interval) {
  if (last == nullptr || now - last->listed_at >= listing_interval) return SweepScope::kEverything;
  return std::max(ScopeOfChange(last->targets.current, targets.current, last->has_unsettled),
                  ScopeOfChange(last->targets.kept, targets.kept, last->has_unsettled));
}

}  // namespace weir::tier
