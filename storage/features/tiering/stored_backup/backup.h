// SPDX-License-Identifier: Apache-2.0
// A backup: one object with all that a restore needs besides the partitions' own objects. It
// contains the users' SCRAM keys, and no secret of a mirror. Pure.
//
//   ORIGIN/backups/RESTORE-COUNT-INDEX-TIME-NONCE
//   ORIGIN/tails/RESTORE-COUNT-INDEX-TIME-NONCE/TOPIC-ID-PARTITION-BASE
//   ORIGIN/tails/RESTORE-COUNT-INDEX-TIME-NONCE/schemas-PAGE
#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/error.h"
#include "common/metadata/image.h"
#include "proto/node/group_offsets.pb.h"
#include "proto/node/restore_points.pb.h"
#include "proto/tiering/backup.pb.h"
#include "storage/features/tiering/core/manifest.h"
#include "storage/features/tiering/core/offset_ranges.h"

namespace weir::tier {

inline constexpr int64_t kBackupTokenMin = int64_t{1} << 32;

// The newest backup has the greatest name.
struct BackupName {
  int32_t restore_count = 0;
  // Of its metadata. 0: a restore's copy of the backup that it uses.
  LogIndex index = {};
  WallTime taken_at = {};
  // Random, or from kBackupTokenMin on the token with which the backup was registered. Then
  // `index` is that of the registration.
  int64_t nonce = 0;

  bool is_registered() const { return nonce >= kBackupTokenMin; }
  // Written by the cluster with this claim, and not by its predecessor or by its restore.
  bool IsOf(const metadata::BucketClaim& claim) const {
    return restore_count == claim.restore_count && index > LogIndex(0);
  }
  auto operator<=>(const BackupName&) const = default;
};

// A token contains the backup's time, so that its registration gives its whole name.
int64_t BackupToken(WallTime taken_at, uint64_t random);
// The backups that `image` has registered, which need not have been written. A token of an earlier
// version has no time, and gives a name that does not exist.
std::vector<BackupName> RegisteredBackups(const metadata::Image& image);

// The last part of its key, by which operators choose it.
std::string TextOf(const BackupName& name);
// Nothing unless TextOf returns exactly this text.
std::optional<BackupName> ParseBackupName(std::string_view text);

// Ends with '/'.
std::string BackupsFolder(const ClusterId& origin);
std::string BackupKey(const ClusterId& origin, const BackupName& name);
// Nothing unless BackupKey returns exactly this text.
std::optional<BackupName> ParseBackupKey(const ClusterId& origin, std::string_view key);

// The folder of all backups' tails, that of one backup, and the backup that a key in it belongs to.
std::string TailsFolder(const ClusterId& origin);
std::string TailFolder(const ClusterId& origin, const BackupName& name);
std::optional<BackupName> BackupOfTail(const ClusterId& origin, std::string_view key);
std::string TailKey(const std::string& folder, const PartitionId& id, Offset base);

// Whether another history of this cluster wrote it, which the metadata has lost by going back in
// time. `image` is at least as new as the listing that showed `name`.
bool IsOfLostHistory(const BackupName& name, const metadata::Image& image);
// Fails, with the operator's choices, if one of `backups` is.
Result<void> CheckHistory(std::span<const BackupName> backups, const metadata::Image& image);

// How a partition at a restore point differs from its remote log (docs/design/restore.md).
struct LogCut {
  // Data objects with the records from the remote end on. They list the open transactions as
  // aborted.
  std::vector<ManifestEntry> tail = {};
  // Of the tail's last batch.
  LeaderEpoch tail_epoch = kNoLeaderEpoch;
  int32_t open_transaction_count = 0;
  // Offsets that are in neither the remote log nor the tail, and whether transactions have some.
  int64_t missing_count = 0;
  bool misses_transactions = false;
  // It had no working leader, so it is not known how many offsets it lacks.
  bool is_unavailable = false;
  // A restore has left out this tail, because it is missing or corrupt.
  OffsetRange lost_tail = {};

  bool is_short() const { return missing_count > 0 || is_unavailable; }
  bool operator==(const LogCut&) const = default;
};

node::v1::LogCut EncodeCut(const PartitionId& id, const LogCut& cut);
Result<LogCut> DecodeCut(const node::v1::LogCut& stored);

// The schema registry, in objects of its own. They may be in the folder of an earlier backup.
struct SchemaPages {
  // Of their keys. It is empty if there are none.
  std::string prefix = {};
  int32_t count = 0;
  // As in storage::SchemaArchive::Export.
  int64_t schema_count = 0;
  int64_t memory_bytes = 0;

  std::string KeyOf(int32_t index) const { return prefix + std::to_string(index); }
  bool HasKey(std::string_view key) const { return count > 0 && key.starts_with(prefix); }
  bool operator==(const SchemaPages&) const = default;
};

// What an operator who has asked for it must know of a new backup.
struct WrittenBackup {
  BackupName name;
  // The topics of which a restore lacks records.
  std::vector<std::string> incomplete_topics = {};
};

struct RoutePosition {
  Offset offset;
  // Under it, the targets know which later records they have. kNoProducer: it must not be reused.
  ProducerId producer = kNoProducer;
  bool operator==(const RoutePosition&) const = default;
};

// By route and source partition.
using RoutePositions = std::map<std::pair<std::string, PartitionIndex>, RoutePosition>;

struct Positions {
  std::vector<node::v1::GroupOffsets> groups = {};
  RoutePositions routes = {};
};

struct Backup {
  // Before the offsets and positions were read.
  WallTime taken_at = {};
  metadata::Image image = {};
  // A group may have several entries.
  std::vector<node::v1::GroupOffsets> groups = {};
  // One without a checkpoint is left out.
  RoutePositions route_positions = {};
  // The partitions whose remote log in `image`, with its tail, has all that was committed at
  // `taken_at`.
  std::set<PartitionId> fully_uploaded = {};
  // The offsets, the remote logs and their cuts are from one moment between transactions.
  bool has_restore_point = false;
  // Only those that differ from their remote log. Invariant: a tail begins at the end of an active
  // one.
  std::map<PartitionId, LogCut> cuts = {};
  // They were read after all records of the backup were written.
  SchemaPages schemas = {};
  // The newest backup that was complete before this one was registered. No backup from this one on
  // has an older version of a remote log than that.
  std::optional<BackupName> follows = {};
  // Partitions of internal topics. What they store is as in an earlier backup.
  std::set<PartitionId> unavailable = {};
  // If a cut is short: earlier positions, up to which all output is in the backup. One that is left
  // out stands for the log start.
  Positions safe = {};

  LogCut CutOf(const PartitionId& id) const {
    const auto found = cuts.find(id);
    return found != cuts.end() ? found->second : LogCut();
  }
  // Without a mirror's partitions, which no group writes to.
  std::set<PartitionId> ShortPartitions() const;
};

// Takes over the fields that other features fill in.
void AddFeatureParts(const v1::Backup& stored, Backup& backup);

std::string EncodeBackup(const Backup& backup);
// kCorrupt, or kInvalid for a backup of a later version.
Result<Backup> DecodeBackup(std::string_view bytes);

// Each record that was committed before this time is in the partition's remote log. Nothing if that
// is not known.
std::optional<WallTime> CompleteUntil(const Backup& backup, const PartitionId& id);

}  // namespace weir::tier
