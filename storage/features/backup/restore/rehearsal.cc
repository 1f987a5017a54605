// SPDX-License-Identifier: Apache-2.0
#include "storage/features/backup/restore/rehearsal.h"

#include <algorithm>
#include <utility>

#include "common/metadata/apply.h"
#include "storage/features/backup/restore/restore_plan.h"
#include "storage/features/backup/restore/restore_preview.h"
#include "storage/features/backup/restore/restored_mirrors.h"

namespace weir::tier {
namespace {

using admin::v1::RestoreClusterResponse;

Result<void> CheckMetadataApplies(const Backup& backup, metadata::Image cluster) {
  for (const MetadataBatch& batch : MetadataBatches(backup, cluster)) {
    for (const metadata::v1::Record& record : batch) {
      // The controller writes a block of its own, above this one.
      if (record.has_producer_ids()) continue;
      auto applied = metadata::Judge(std::move(cluster), record);
      if (!applied) return std::unexpected(applied.error());
      cluster = *std::move(applied);
    }
  }
  return {};
}

bool LacksRecords(const RestoreClusterResponse::Topic& topic) {
  return !topic.tiered() || std::ranges::any_of(topic.partitions(), [](const auto& partition) {
    return partition.missing_count() > 0 || partition.unavailable();
  });
}

}  // namespace

Result<std::vector<std::string>> RehearseRestore(std::string_view encoded) {
  auto backup = DecodeBackup(encoded);
  if (!backup) return std::unexpected(backup.error());
  DropMirroredTails(*backup);
  const metadata::Image cluster;
  const auto preview = PrepareRestore({}, {.image = cluster, .now = backup->taken_at}, *backup);
  if (!preview) return Fail(Error::Kind::kInvalid, preview.error().message);
  RETURN_IF_ERROR(CheckMetadataApplies(*backup, cluster));
  std::vector<std::string> incomplete;
  for (const RestoreClusterResponse::Topic& topic : preview->topics()) {
    if (LacksRecords(topic)) incomplete.push_back(topic.topic());
  }
  return incomplete;
}

}  // namespace weir::tier
