// SPDX-License-Identifier: Apache-2.0
#include "storage/features/backup/restore/rewind.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "common/base/concat.h"
#include "common/base/excerpt.h"
#include "common/metadata/internal_topics.h"
#include "common/metadata/tiering.h"
#include "storage/features/backup/restore/restore_plan.h"
#include "storage/partition/proto_ids.h"

namespace weir::tier {
namespace {

using admin::v1::RestoreClusterRequest;
using admin::v1::RestoreClusterResponse;
using node::v1::GroupOffsets;

bool IsRequested(const RestoreClusterRequest& request, const std::string& group) {
  return request.rewind_all_groups() || std::ranges::count(request.rewind_groups(), group) > 0;
}

// Returns how many offsets lie between each group and its safe positions.
std::map<std::string, int64_t> RewindGroups(const RestoreClusterRequest& request, Backup& backup) {
  std::map<std::pair<std::string, PartitionId>, const GroupOffsets::Offset*> safe;
  for (const GroupOffsets& group : backup.safe.groups) {
    for (const GroupOffsets::Offset& each : group.offsets()) {
      safe[{group.group_id(), partition::IdOf(each).value_or(PartitionId())}] = &each;
    }
  }
  // A queue has finished records up to its frontier.
  std::map<std::pair<std::string, PartitionId>, int64_t> frontiers;
  for (GroupOffsets& group : backup.groups) {
    for (const GroupOffsets::QueueState& state : group.states()) {
      const PartitionId id = partition::IdOf(state).value_or(PartitionId());
      frontiers[{group.group_id(), id}] = state.summary().frontier();
    }
    if (IsRequested(request, group.group_id())) group.clear_states();
  }
  std::map<std::string, int64_t> distances;
  for (GroupOffsets& group : backup.groups) {
    for (GroupOffsets::Offset& each : *group.mutable_offsets()) {
      const PartitionId id = partition::IdOf(each).value_or(PartitionId());
      const auto found = safe.find({group.group_id(), id});
      GroupOffsets::Offset earlier = found != safe.end() ? *found->second : GroupOffsets::Offset();
      partition::PutId(id, &earlier);
      const int64_t restored = WithinRestored(backup, id, Offset(earlier.offset())).value();
      if (restored > earlier.offset()) earlier.clear_leader_epoch();
      earlier.set_offset(restored);
      const Offset reached(std::max(each.offset(), frontiers[{group.group_id(), id}]));
      const int64_t distance = WithinRestored(backup, id, reached) - Offset(earlier.offset());
      if (distance <= 0) continue;
      distances[group.group_id()] += distance;
      if (IsRequested(request, group.group_id())) each = std::move(earlier);
    }
  }
  return distances;
}

bool WritesTo(const metadata::Route& route, const std::set<std::string>& topics) {
  return topics.contains(route.invalid_target) ||
         std::ranges::any_of(route.rules,
                             [&](const auto& rule) { return topics.contains(rule.target); });
}

void RewindRoutes(const std::set<std::string>& short_topics, Backup& backup,
                  RestoreClusterResponse& out) {
  for (const auto& [name, route] : backup.image.routes) {
    if (!WritesTo(route, short_topics)) continue;
    const auto is_own = [&](const auto& position) { return position.first.first == name; };
    std::erase_if(backup.route_positions, is_own);
    for (const auto& position : backup.safe.routes) {
      if (is_own(position)) backup.route_positions.insert(position);
    }
    out.add_warnings(Concat("Route ", name, " starts at an earlier position, because one of its ",
                            "targets comes back short. It can repeat copies."));
  }
}

void AddUntieredOutputWarnings(const Backup& backup, RestoreClusterResponse& out) {
  std::set<std::string> emptied;
  for (const auto& [name, id] : backup.image.topic_ids) {
    if (!metadata::IsInternalTopic(name) && !metadata::IsTiered(backup.image, id))
      emptied.insert(name);
  }
  for (const auto& [name, route] : backup.image.routes) {
    if (emptied.contains(route.source) || !WritesTo(route, emptied)) continue;
    out.add_warnings(
        "Route " + name +
        " has a target that was not tiered, which does not get its earlier copies again.");
  }
  if (emptied.empty() || backup.groups.empty()) return;
  out.add_warnings(
      "Groups and queues may have had their output or dead letters in a topic that was not tiered. "
      "To process all of that input again, move them to its start with weir group seek before they "
      "run.");
}

}  // namespace

Answer<void> Rewind(const RestoreClusterRequest& request, Backup& backup,
                    RestoreClusterResponse& out) {
  for (const std::string& name : request.rewind_groups()) {
    if (std::ranges::count(backup.groups, name, &GroupOffsets::group_id) > 0) continue;
    return Refuse(ErrorCode::kOperationNotAttempted,
                  "the backup has no group " + Excerpt(name, 100) +
                      "; a dry run lists the groups that can be moved back");
  }
  std::set<std::string> short_topics;
  for (const PartitionId& id : backup.ShortPartitions()) {
    short_topics.insert(backup.image.topics.Find(id.topic)->name);
  }
  AddUntieredOutputWarnings(backup, out);
  if (request.rewind_all_groups() && short_topics.empty() && request.rewind_groups().empty()) {
    out.add_warnings("No tiered partition is short, so --rewind-all moves no group.");
  }
  // A group that is named may have written to a topic that was not tiered.
  if (short_topics.empty() && request.rewind_groups().empty()) return {};
  for (const auto& [group, distance] : RewindGroups(request, backup)) {
    RestoreClusterResponse::Rewind& added = *out.add_rewinds();
    added.set_group(group);
    added.set_offset_count(distance);
    added.set_requested(IsRequested(request, group));
  }
  if (request.rewind_all_groups() && out.rewinds().empty()) {
    out.add_warnings(
        "No group can be moved back, so no group writes the missing records again. Their input may "
        "have been trimmed.");
  }
  RewindRoutes(short_topics, backup, out);
  return {};
}

}  // namespace weir::tier
