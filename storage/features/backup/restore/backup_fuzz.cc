// SPDX-License-Identifier: Apache-2.0
// Backups and their keys. An input is also sealed, so that mutations get past the checksum.
#include <glog/logging.h>

#include <string>
#include <string_view>
#include <tuple>

#include "common/metadata/apply.h"
#include "common/metadata/records.h"
#include "common/metadata/remote_log_records.h"
#include "storage/features/backup/restore/rehearsal.h"
#include "storage/features/backup/restore/restore_plan.h"
#include "storage/features/backup/restore/restore_preview.h"
#include "storage/features/tiering/core/envelope.h"
#include "storage/features/tiering/stored_backup/backup.h"
#include "tests/fuzz/target.h"

namespace weir::fuzz {
namespace {

ClusterId Origin() { return ClusterId(Uuid::FromRandom(1, 1)); }

tier::Backup SmallBackup() {
  const PartitionId id{TopicId(Uuid::FromRandom(2, 2)), PartitionIndex(0)};
  const std::string enabled = "true";
  tier::Backup backup{.taken_at = {1000}, .fully_uploaded = {id}};
  for (const metadata::v1::Record& record :
       {metadata::ToRecord(metadata::Topic{id.topic, "orders", {}}),
        metadata::ToRecord(id, metadata::Partition{.replicas = {{NodeId(1), {}}}}),
        metadata::ToRecord(metadata::ConfigKey{.key = "remote.storage.enable"}, &enabled),
        metadata::ToRecord(
            id, metadata::RemoteLog{.generation = 1, .is_active = true, .end = Offset(9)})}) {
    backup.image = metadata::Apply(backup.image, record);
  }
  backup.groups.emplace_back().set_group_id("billing");
  backup.groups.back().add_offsets()->set_topic_id(id.topic.ToBytes());
  backup.route_positions[{"copies", id.index}] = {Offset(3)};
  backup.has_restore_point = true;
  backup.schemas = {.prefix = "schemas-", .count = 2, .schema_count = 3, .memory_bytes = 4000};
  backup.cuts[id] = {.tail = {{.base = Offset(9), .end = Offset(12), .bytes = 100}},
                     .open_transaction_count = 1};
  return backup;
}

void Feed(std::string_view bytes) {
  if (const auto name = tier::ParseBackupKey(Origin(), bytes)) {
    CHECK_EQ(tier::BackupKey(Origin(), *name), bytes);
  }
  std::ignore = tier::DecodeBackup(bytes);
  const auto backup = tier::DecodeBackup(tier::Seal(tier::EnvelopeKind::kBackup, bytes));
  if (!backup) return;
  const auto again = tier::DecodeBackup(tier::EncodeBackup(*backup));
  CHECK(again) << again.error();
  CHECK(again->image == backup->image);
  CHECK(again->cuts == backup->cuts);
  CHECK(again->schemas == backup->schemas);
  tier::MetadataBatches(*backup, {});
  tier::PreviewRestore(*backup, {}, true);
  std::ignore = tier::RehearseRestore(tier::EncodeBackup(*backup));
}

}  // namespace

Target MakeTarget() {
  const std::string sealed = tier::EncodeBackup(SmallBackup());
  return {.seeds = {sealed, std::string(tier::Unseal(tier::EnvelopeKind::kBackup, sealed).value()),
                    tier::BackupKey(Origin(), {1, LogIndex(20), {300}, 4000})},
          .feed = Feed,
          // An empty entry is 2 bytes in the object, and a message of its own in memory.
          .bytes_per_byte_max = 400,
          .inputs = 5000};
}

}  // namespace weir::fuzz
