// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/background_work.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "storage/broker/replicas/partition_state.h"
#include "storage/features/tiering/controller_requests.h"
#include "storage/partition/partition.h"

namespace weir::tier {

BackgroundWork::BackgroundWork(const ShardTier::Parts& parts, const BackupWriter& write_backup,
                               ClaimMonitor& claim, RemoteLogWriter& writer,
                               std::shared_ptr<sharding::TurnQueue> compaction_turns)
    : parts_(parts),

      claim_(claim),
      compactor_(
          {.host = parts.host,
           .clock = *parts.core.clock,
           .image = parts.image,
           .find = std::bind_front(&BackgroundWork::FindCompacted, this),
           .writer = writer,
           .status = parts.status,
           .map_bytes = std::min(parts.core.config->cleaning.run.map_bytes,
                                 static_cast<size_t>(parts.config.maintenance_share_bytes())),
           .object_bytes = parts.config.maintenance_share_bytes(),
           .bytes_per_second = parts.core.config->cleaning.bytes_per_second,
           .pause = parts.core.config->cleaning.pause}) {
  compactor_.Share(std::move(compaction_turns));
  if (parts.core.node->shard() != 0) return;
  maintenance_.emplace(
      Maintenance::Parts{.host = parts.host,
                         .self = parts.core.node->node_id(),
                         .metadata = {parts.image, std::bind_front(RequestCatchUp, &parts_.core)},
                         .claim = claim,
                         .write_backup = write_backup,
                         .status = parts.status});
}

void BackgroundWork::Reconsider() {
  compactor_.ImageChanged();
  if (maintenance_) maintenance_->Reconsider();
}

std::optional<RemoteCompactor::Led> BackgroundWork::FindCompacted(const PartitionId& id) const {
  const partition::Partition* partition = claim_.is_owned() ? parts_.find(id) : nullptr;
  if (partition == nullptr || !partition->leads() || !partition->state().log.compacted) {
    return std::nullopt;
  }
  // A run that had passed an object before its repair would call the new one clean.
  if (partition->state().damaged_start < partition->state().damaged_end) return std::nullopt;
  if (!partition->state().is_tiered) return std::nullopt;
  return RemoteCompactor::Led{
      .epoch = *partition->leading(),
      .config = broker::CompactionOf(metadata::TopicConfigOf(parts_.image(), id.topic)),
      .clean_everywhere = partition->CleanOnReplicas()};
}

}  // namespace weir::tier
