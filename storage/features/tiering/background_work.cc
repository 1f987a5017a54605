// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/background_work.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "storage/broker/replicas/partition_state.h"
#include "storage/features/tiering/backup/take_backup.h"
#include "storage/features/tiering/controller_requests.h"
#include "storage/partition/partition.h"

namespace weir::tier {

BackgroundWork::BackgroundWork(const ShardTier::Parts& parts, ShardTier::BackgroundParts background,
                               ClaimMonitor& claim, RemoteLogWriter& writer,
                               std::shared_ptr<sharding::TurnQueue> compaction_turns)
    : parts_(parts),
      background_(std::move(background)),
      claim_(claim),
      compactor_(
          {.host = parts.host,
           .clock = parts.clock,
           .image = parts.image,
           .find = std::bind_front(&BackgroundWork::FindCompacted, this),
           .writer = writer,
           .map_bytes = std::min(background_.cleaning.run.map_bytes,
                                 static_cast<size_t>(parts.config.maintenance_share_bytes())),
           .object_bytes = parts.config.maintenance_share_bytes(),
           .bytes_per_second = background_.cleaning.bytes_per_second,
           .pause = background_.cleaning.pause}) {
  compactor_.Share(std::move(compaction_turns));
  if (parts.shard != 0) return;
  const auto write_backup = [this](TaskScope& scope, metadata::Image image) {
    return WriteBackup(scope,
                       {.peers = background_.peers,
                        .client = background_.client,
                        .back_up_features = background_.back_up_features,
                        .schema_archive = background_.schema_archive(),
                        .schema_pages = schema_pages_,
                        .failures = backup_failures_,
                        .catch_up = std::bind_front(&BackgroundWork::CatchUp, this),
                        .register_backup = std::bind_front(&BackgroundWork::RegisterBackup, this),
                        .offset_bytes_max = parts_.config.backup_bytes},
                       std::move(image));
  };
  maintenance_.emplace(
      Maintenance::Parts{.host = parts.host,
                         .self = parts.self,
                         .metadata = {parts.image, std::bind_front(&BackgroundWork::CatchUp, this)},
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

void BackgroundWork::CatchUp(Callback<void(Result<void>)> done) {
  RequestMetadataIndex(parts_.call_controller, OnceApplied(std::move(done)));
}

void BackgroundWork::RegisterBackup(int64_t token, Callback<void(Result<void>)> done) {
  RequestBackupRegistration(parts_.call_controller, token, OnceApplied(std::move(done)));
}

Callback<void(Result<LogIndex>)> BackgroundWork::OnceApplied(Callback<void(Result<void>)> done) {
  auto await = [this, done = std::move(done)](Result<LogIndex> index) mutable {
    if (!index) return done(std::unexpected(index.error()));
    background_.catalog.Await(*index, [done = std::move(done)](Answer<void> applied) mutable {
      if (applied) return done({});
      done(Fail(Error::Kind::kUnavailable, applied.error().message));
    });
  };
  return lifetime_.Bind(std::move(await));
}

}  // namespace weir::tier
