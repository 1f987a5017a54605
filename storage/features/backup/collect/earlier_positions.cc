// SPDX-License-Identifier: Apache-2.0
#include "storage/features/backup/collect/earlier_positions.h"

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "common/metadata/internal_topics.h"
#include "common/metadata/route.h"
#include "storage/partition/proto_ids.h"

namespace weir::tier {
namespace {

// Nothing if the backup has none of the partition's records.
std::optional<Offset> EndIn(const Backup& backup, const PartitionId& id) {
  const metadata::RemoteLog* log = backup.image.remote_logs.Find(id);
  if (log == nullptr || !log->is_active) return std::nullopt;
  const LogCut cut = backup.CutOf(id);
  return cut.tail.empty() ? log->end : cut.tail.back().end;
}

std::pair<LogIndex, TopicId> IdentityOf(const metadata::Image& image, const std::string& name) {
  const metadata::Route* route = image.routes.Find(name);
  const TopicId* source = route != nullptr ? image.topic_ids.Find(route->source) : nullptr;
  if (source == nullptr) return {};
  return {route->created_in, *source};
}

// A group that has moved back, or was deleted, writes that output again.
void LowerToCurrent(const Backup& backup, Positions& safe) {
  using Key = std::pair<std::string, std::optional<PartitionId>>;
  std::map<Key, const node::v1::GroupOffsets::Offset*> current;
  for (const node::v1::GroupOffsets& group : backup.groups) {
    for (const auto& each : group.offsets())
      current[{group.group_id(), partition::IdOf(each)}] = &each;
  }
  for (node::v1::GroupOffsets& group : safe.groups) {
    for (auto& each : *group.mutable_offsets()) {
      const auto found = current.find({group.group_id(), partition::IdOf(each)});
      if (found == current.end()) {
        each.set_offset(0);
      } else if (found->second->offset() < each.offset()) {
        each = *found->second;
      }
    }
  }
}

}  // namespace

RoutePositions CarriedOver(RoutePositions positions, const Backup& previous, const Backup& backup) {
  std::erase_if(positions, [&](const auto& each) {
    const std::string& route = each.first.first;
    return IdentityOf(previous.image, route) != IdentityOf(backup.image, route);
  });
  for (auto& [source, position] : positions) position.producer = kNoProducer;
  return positions;
}

void TakeOverUnavailableGroups(const Backup& previous, Backup& backup) {
  const auto is_unavailable = [&](const node::v1::GroupOffsets& group) {
    const auto home = metadata::HomeOf(backup.image, metadata::kOffsetsTopic, group.group_id());
    return home && backup.unavailable.contains(*home);
  };
  // The coordinator may have failed between two pages.
  std::erase_if(backup.groups, is_unavailable);
  for (node::v1::GroupOffsets group : previous.groups) {
    if (!is_unavailable(group)) continue;
    for (node::v1::GroupOffsets::Offset& each : *group.mutable_offsets()) {
      // Below the log start, a consumer might jump to the end.
      const auto* log =
          backup.image.remote_logs.Find(partition::IdOf(each).value_or(PartitionId()));
      if (log == nullptr || each.offset() >= log->start.value()) continue;
      each.set_offset(log->start.value());
      each.clear_leader_epoch();
    }
    backup.groups.push_back(std::move(group));
  }
}

Positions SafePositions(const Backup& previous, const Backup& backup) {
  if (!previous.has_restore_point) return {};
  for (const PartitionId& id : backup.ShortPartitions()) {
    if (!previous.image.partitions.Contains(id)) continue;
    const std::optional<Offset> before = EndIn(previous, id);
    if (!before || before > EndIn(backup, id)) return {};
  }
  Positions safe = previous.ShortPartitions().empty()
                       ? Positions{previous.groups, previous.route_positions}
                       : previous.safe;
  safe.routes = CarriedOver(std::move(safe.routes), previous, backup);
  LowerToCurrent(backup, safe);
  for (node::v1::GroupOffsets& group : safe.groups) group.clear_states();
  return safe;
}

}  // namespace weir::tier
