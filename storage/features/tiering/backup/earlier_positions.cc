// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/backup/earlier_positions.h"

#include <algorithm>
#include <utility>

#include "common/metadata/internal_topics.h"
#include "storage/partition/proto_ids.h"

namespace weir::tier {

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
      if (log != nullptr) each.set_offset(std::max(each.offset(), log->start.value()));
    }
    backup.groups.push_back(std::move(group));
  }
}

}  // namespace weir::tier
