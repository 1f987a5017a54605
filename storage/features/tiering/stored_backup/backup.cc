// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/stored_backup/backup.h"

#include <algorithm>
#include <ranges>

#include "common/base/planted_bug.h"
#include "common/metadata/config_definition.h"
#include "common/metadata/mirror.h"
#include "common/metadata/route.h"
#include "common/metadata/snapshot.h"
#include "common/metadata/stored_config.h"
#include "storage/features/tiering/core/envelope.h"
#include "storage/features/tiering/core/root.h"
#include "storage/partition/proto_ids.h"

namespace weir::tier {
namespace {

constexpr int kTokenTimeBits = 42;
constexpr int kTokenRandomBits = 20;

// Readers of an image rely on its settings being valid.
Result<void> ValidateBackupConfigs(const metadata::Image& image) {
  for (const auto& [key, value] : image.configs) {
    // Nothing reads the settings of the old cluster's nodes.
    if (key.scope == metadata::ConfigScope::kNode) continue;
    Answer<void> valid = metadata::ValidateStoredConfig(key, value);
    if (PLANTED_BUG("restore: a deleted mirror leaves an unknown setting") &&
        key.key.starts_with("weir.mirror.")) {
      valid = Refuse(ErrorCode::kInvalidConfig, "unknown topic config " + key.key);
    }
    if (!valid) {
      return Fail(Error::Kind::kInvalid,
                  "the backup needs a later version of Weir: " + valid.error().message);
    }
  }
  return {};
}

// They would let whoever reads the bucket log in at another cluster.
metadata::Image WithoutMirrorSecrets(const metadata::Image& image) {
  metadata::Image stripped = image;
  for (const auto& [name, stored] : image.mirrors) {
    metadata::Mirror mirror = stored;
    mirror.secrets.clear();
    stripped.mirrors.Set(name, std::move(mirror));
  }
  return stripped;
}

Result<void> AddStoredCut(const node::v1::LogCut& stored, Backup& backup) {
  auto cut = DecodeCut(stored);
  if (!cut) return std::unexpected(cut.error());
  const PartitionId id = partition::IdOf(stored).value_or(PartitionId());
  const metadata::RemoteLog* log = backup.image.remote_logs.Find(id);
  if (!cut->tail.empty() && (log == nullptr || !log->is_active || log->end != cut->tail[0].base)) {
    return Malformed(EnvelopeKind::kBackup, "a tail does not continue its remote log");
  }
  backup.cuts[id] = *std::move(cut);
  return {};
}

using StoredPositions = google::protobuf::RepeatedPtrField<v1::Backup::RoutePosition>;

void PutRoutePositions(const RoutePositions& positions, StoredPositions& out) {
  for (const auto& [source, position] : positions) {
    v1::Backup::RoutePosition& added = *out.Add();
    added.set_route(source.first);
    added.set_partition(source.second.value());
    added.set_position(position.offset.value());
    if (position.producer != kNoProducer) added.set_producer(position.producer.value());
  }
}

RoutePositions RoutePositionsOf(const StoredPositions& stored) {
  RoutePositions positions;
  for (const v1::Backup::RoutePosition& each : stored) {
    positions[{each.route(), PartitionIndex(each.partition())}] = {
        Offset(each.position()), each.has_producer() ? ProducerId(each.producer()) : kNoProducer};
  }
  return positions;
}

void PutSchemaPages(const SchemaPages& pages, v1::Backup::SchemaPages& out) {
  out.set_prefix(pages.prefix);
  out.set_count(pages.count);
  out.set_schema_count(pages.schema_count);
  out.set_memory_bytes(pages.memory_bytes);
}

SchemaPages SchemaPagesOf(const v1::Backup::SchemaPages& stored) {
  if (stored.count() <= 0) return {};
  return {stored.prefix(), stored.count(), stored.schema_count(), stored.memory_bytes()};
}

}  // namespace

int64_t BackupToken(WallTime taken_at, uint64_t random) {
  const int64_t time = taken_at.ms & ((int64_t{1} << kTokenTimeBits) - 1);
  return kBackupTokenMin + (time << kTokenRandomBits) +
         static_cast<int64_t>(random >> (64 - kTokenRandomBits));
}

std::vector<BackupName> RegisteredBackups(const metadata::Image& image) {
  std::vector<BackupName> names;
  for (const auto& [index, token] : image.backups) {
    if (token < kBackupTokenMin) continue;
    names.push_back({.restore_count = image.bucket.restore_count,
                     .index = index,
                     .taken_at = {(token - kBackupTokenMin) >> kTokenRandomBits},
                     .nonce = token});
  }
  return names;
}

std::string TextOf(const BackupName& name) {
  return std::to_string(name.restore_count) + "-" + std::to_string(name.index.value()) + "-" +
         std::to_string(name.taken_at.ms) + "-" + std::to_string(name.nonce);
}

std::optional<BackupName> ParseBackupName(std::string_view text) {
  std::vector<int64_t> fields;
  for (const auto field : std::views::split(text, '-')) {
    const auto number = metadata::ParseNumber(std::string_view(field));
    if (!number) return std::nullopt;
    fields.push_back(*number);
  }
  if (fields.size() != 4) return std::nullopt;
  const BackupName name{.restore_count = static_cast<int32_t>(fields[0]),
                        .index = LogIndex(fields[1]),
                        .taken_at = {fields[2]},
                        .nonce = fields[3]};
  if (TextOf(name) != text) return std::nullopt;
  return name;
}

std::string BackupsFolder(const ClusterId& origin) { return origin.ToString() + "/backups/"; }

std::string BackupKey(const ClusterId& origin, const BackupName& name) {
  return BackupsFolder(origin) + TextOf(name);
}

std::optional<BackupName> ParseBackupKey(const ClusterId& origin, std::string_view key) {
  const std::string folder = BackupsFolder(origin);
  return key.starts_with(folder) ? ParseBackupName(key.substr(folder.size())) : std::nullopt;
}

std::string TailsFolder(const ClusterId& origin) { return origin.ToString() + "/tails/"; }

std::string TailFolder(const ClusterId& origin, const BackupName& name) {
  return TailsFolder(origin) + TextOf(name) + "/";
}

std::optional<BackupName> BackupOfTail(const ClusterId& origin, std::string_view key) {
  const std::string folder = TailsFolder(origin);
  if (!key.starts_with(folder)) return std::nullopt;
  key.remove_prefix(folder.size());
  return ParseBackupName(key.substr(0, key.find('/')));
}

std::string TailKey(const std::string& folder, const PartitionId& id, Offset base) {
  return folder + id.topic.ToString() + "-" + std::to_string(id.index.value()) + "-" +
         std::to_string(base.value());
}

node::v1::LogCut EncodeCut(const PartitionId& id, const LogCut& cut) {
  node::v1::LogCut out;
  partition::PutId(id, &out);
  if (!cut.tail.empty()) out.set_tail(EncodeManifest({cut.tail}));
  out.set_tail_epoch(cut.tail_epoch.value());
  out.set_open_transaction_count(cut.open_transaction_count);
  out.set_missing_count(cut.missing_count);
  out.set_misses_transactions(cut.misses_transactions);
  out.set_is_unavailable(cut.is_unavailable);
  out.set_lost_tail_start(cut.lost_tail.start.value());
  out.set_lost_tail_end(cut.lost_tail.end.value());
  return out;
}

Result<LogCut> DecodeCut(const node::v1::LogCut& stored) {
  LogCut cut{.tail_epoch = LeaderEpoch(stored.tail_epoch()),
             .open_transaction_count = stored.open_transaction_count(),
             .missing_count = stored.missing_count(),
             .misses_transactions = stored.misses_transactions(),
             .is_unavailable = stored.is_unavailable(),
             .lost_tail = {Offset(stored.lost_tail_start()), Offset(stored.lost_tail_end())}};
  if (stored.tail().empty()) return cut;
  auto tail = DecodeManifest(stored.tail());
  if (!tail) return std::unexpected(tail.error());
  if (std::ranges::any_of(tail->entries, &ManifestEntry::is_page)) {
    return Malformed(EnvelopeKind::kBackup, "a tail lists a page");
  }
  cut.tail = std::move(tail->entries);
  return cut;
}

// No backup is registered while one of a lost history is in the bucket, so one that is older than
// all of a full history is the cluster's own.
bool IsOfLostHistory(const BackupName& name, const metadata::Image& image) {
  if (!name.IsOf(image.bucket)) return false;
  if (!name.is_registered() || PLANTED_BUG("tier: backups are compared by their index")) {
    return name.index > image.index;
  }
  const metadata::BackupHistory& history = image.backups;
  if (history.size() >= metadata::kBackupHistoryMax && name.index < history.front().index) {
    return false;
  }
  return std::ranges::count(history, metadata::RegisteredBackup{name.index, name.nonce}) == 0;
}

Result<void> CheckHistory(std::span<const BackupName> backups, const metadata::Image& image) {
  for (const BackupName& name : std::views::reverse(backups)) {
    if (!IsOfLostHistory(name, image)) continue;
    return Fail(Error::Kind::kInvalid,
                "this cluster's metadata has gone back to before the backup " +
                    BackupKey(image.bucket.origin, name) +
                    "; stop this cluster and restore a new one from that backup, or run weir "
                    "bucket discard-backups to give up the records that only it references");
  }
  return {};
}

std::set<PartitionId> Backup::ShortPartitions() const {
  std::set<PartitionId> partitions;
  for (const auto& [id, cut] : cuts) {
    if (cut.is_short() && image.partitions.Contains(id) && !image.IsMirrored(id.topic)) {
      partitions.insert(id);
    }
  }
  return partitions;
}

void AddFeatureParts(const v1::Backup& stored, Backup& backup) {
  backup.route_positions = RoutePositionsOf(stored.route_positions());
}

std::string EncodeBackup(const Backup& backup) {
  v1::Backup out;
  out.set_taken_at_ms(backup.taken_at.ms);
  out.set_metadata(metadata::WriteSnapshot(WithoutMirrorSecrets(backup.image)));
  out.mutable_groups()->Add(backup.groups.begin(), backup.groups.end());
  PutRoutePositions(backup.route_positions, *out.mutable_route_positions());
  out.mutable_safe()->mutable_groups()->Add(backup.safe.groups.begin(), backup.safe.groups.end());
  PutRoutePositions(backup.safe.routes, *out.mutable_safe()->mutable_routes());
  for (const PartitionId& id : backup.fully_uploaded)
    partition::PutId(id, out.add_fully_uploaded());
  out.set_has_restore_point(backup.has_restore_point);
  for (const auto& [id, cut] : backup.cuts) *out.add_cuts() = EncodeCut(id, cut);
  if (backup.schemas.count > 0) PutSchemaPages(backup.schemas, *out.mutable_schemas());
  for (const PartitionId& id : backup.unavailable) partition::PutId(id, out.add_unavailable());
  if (backup.follows) out.set_follows(TextOf(*backup.follows));
  return Seal(EnvelopeKind::kBackup, out.SerializeAsString());
}

Result<Backup> DecodeBackup(std::string_view bytes) {
  v1::Backup stored;
  RETURN_IF_ERROR(UnsealMessage(EnvelopeKind::kBackup, bytes, stored));
  auto image = metadata::JudgeSnapshot(stored.metadata());
  if (!image) return std::unexpected(image.error());
  RETURN_IF_ERROR(ValidateBackupConfigs(*image));
  Backup backup{.taken_at = {stored.taken_at_ms()}, .image = *std::move(image)};
  for (node::v1::GroupOffsets& group : *stored.mutable_groups()) {
    backup.groups.push_back(std::move(group));
  }
  AddFeatureParts(stored, backup);
  backup.safe = {{stored.safe().groups().begin(), stored.safe().groups().end()},
                 RoutePositionsOf(stored.safe().routes())};
  for (const v1::Backup::Partition& each : stored.fully_uploaded()) {
    const auto id = partition::IdOf(each);
    if (!id) return Malformed(EnvelopeKind::kBackup, "a topic id does not have 16 bytes");
    backup.fully_uploaded.insert(*id);
  }
  for (const v1::Backup::Partition& each : stored.unavailable()) {
    backup.unavailable.insert(partition::IdOf(each).value_or(PartitionId()));
  }
  backup.schemas = SchemaPagesOf(stored.schemas());
  backup.follows = ParseBackupName(stored.follows());
  backup.has_restore_point = stored.has_restore_point();
  for (const node::v1::LogCut& each : stored.cuts()) {
    RETURN_IF_ERROR(AddStoredCut(each, backup));
  }
  return backup;
}

std::optional<WallTime> CompleteUntil(const Backup& backup, const PartitionId& id) {
  if (backup.fully_uploaded.contains(id)) return backup.taken_at;
  const metadata::RemoteLog* log = backup.image.remote_logs.Find(id);
  if (log == nullptr) return std::nullopt;
  const auto root = DecodeRoot(log->root);
  if (!root || root->complete_until == kNoTime) return std::nullopt;
  return root->complete_until;
}

}  // namespace weir::tier
