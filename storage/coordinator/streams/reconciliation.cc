// SPDX-License-Identifier: Apache-2.0
#include "storage/coordinator/streams/reconciliation.h"

#include <algorithm>
#include <utility>

#include "common/base/planted_bug.h"
#include "storage/coordinator/core/fold.h"

namespace weir::coordinator::streams {
namespace {

using Progress = Assignment::Progress;

bool OwnsAny(const std::optional<Tasks>& owned, const HeldTasks& tasks) {
  return std::ranges::any_of(
      tasks, [&](const auto& each) { return !owned || owned->contains(each.first); });
}

bool HasArrived(const GroupState& group, const Assignment& assignment) {
  return assignment.progress == Progress::kStable && assignment.epoch == group.target_epoch;
}

bool IsActiveIn(const HeldTasks& tasks, const TaskId& task) {
  const auto found = tasks.find(task);
  return found != tasks.end() && found->second.role == Role::kActive;
}

bool IsReleased(const GroupState& group, const MemberId& member, const TaskId& task, Role role) {
  return std::ranges::all_of(At(group.holders, task), [&](const MemberId& holder) {
    if (holder == member) return true;
    if (At(group.members, holder).process == At(group.members, member).process) return false;
    const Assignment& its = At(group.assignments, holder);
    const bool is_active = IsActiveIn(its.assigned, task) || IsActiveIn(its.revoking, task);
    return role != Role::kActive || !is_active ||
           PLANTED_BUG("streams: a task becomes active before it is released");
  });
}

// A standby that is to become active goes on restoring until then, and is promoted in place.
bool Keeps(const Tasks& target, const TaskId& task, Role role) {
  const auto wanted = target.find(task);
  return wanted != target.end() && (role != Role::kActive || wanted->second == Role::kActive);
}

}  // namespace

Assignment Reconcile(const GroupState& group, const MemberId& member,
                     const std::optional<Tasks>& owned) {
  const Assignment& current = At(group.assignments, member);
  if (HasArrived(group, current) || OwnsAny(owned, current.revoking)) return current;
  const Tasks& target = At(group.targets, member);
  Assignment next{.epoch = current.epoch, .previous_epoch = current.previous_epoch};
  for (const auto& [task, held] : current.assigned) {
    (Keeps(target, task, held.role) ? next.assigned : next.revoking).emplace(task, held);
  }
  if (OwnsAny(owned, next.revoking)) {
    next.progress = Progress::kUnrevoked;
    return next;
  }
  next.revoking.clear();
  if (next.epoch != group.target_epoch) {
    next.previous_epoch = std::exchange(next.epoch, group.target_epoch);
  }
  for (const auto& [task, role] : target) {
    const auto held = next.assigned.find(task);
    if (held != next.assigned.end() && held->second.role == role) continue;
    if (IsReleased(group, member, task, role)) {
      next.assigned[task] = {role, role == Role::kActive ? next.epoch : 0};
    } else {
      next.progress = Progress::kUnreleased;
    }
  }
  return next;
}

const char* StateNameOf(const GroupState& group) {
  if (group.members.empty()) return "Empty";
  if (group.inputs.validated_topology_epoch < 0) return "NotReady";
  if (group.target_epoch != group.epoch) return "Assigning";
  const auto has_arrived = [&](const auto& each) { return HasArrived(group, each.second); };
  return std::ranges::all_of(group.assignments, has_arrived) ? "Stable" : "Reconciling";
}

}  // namespace weir::coordinator::streams
