// SPDX-License-Identifier: Apache-2.0
#include "storage/coordinator/group/reconciliation.h"

#include <algorithm>
#include <utility>

#include "common/base/planted_bug.h"

namespace weir::coordinator::group {
namespace {

using Progress = Assignment::Progress;

bool OwnsAny(const std::optional<Partitions>& owned, const Assignment::Held& held) {
  return std::ranges::any_of(
      held, [&](const auto& each) { return !owned || owned->contains(each.first); });
}

bool HasArrived(const Consumers& group, const Assignment& assignment) {
  return assignment.progress == Progress::kStable && assignment.epoch == group.target_epoch;
}

}  // namespace

Assignment Reconcile(const Consumers& group, const MemberId& member,
                     const std::optional<Partitions>& owned) {
  const Assignment& now = At(group.assignments, member);
  if (HasArrived(group, now) || OwnsAny(owned, now.revoking)) return now;
  const Partitions& target = At(group.targets, member);
  Assignment next{.epoch = now.epoch, .previous_epoch = now.previous_epoch};
  for (const auto& held : now.assigned) {
    (target.contains(held.first) ? next.assigned : next.revoking).insert(held);
  }
  if (OwnsAny(owned, next.revoking)) {
    next.progress = Progress::kUnrevoked;
    return next;
  }
  next.revoking.clear();
  if (next.epoch != group.target_epoch) {
    next.previous_epoch = std::exchange(next.epoch, group.target_epoch);
  }
  for (const PartitionId& partition : target) {
    if (next.assigned.contains(partition)) continue;
    const bool is_free = !group.holders.Contains(partition) || now.revoking.contains(partition);
    if (is_free || PLANTED_BUG("group: a partition is given before it is released")) {
      next.assigned.emplace(partition, next.epoch);
    } else {
      next.progress = Progress::kUnreleased;
    }
  }
  return next;
}

bool IsReconciled(const Consumers& group) {
  return group.epoch == group.target_epoch &&
         std::ranges::all_of(group.assignments,
                             [&](const auto& each) { return HasArrived(group, each.second); });
}

}  // namespace weir::coordinator::group
