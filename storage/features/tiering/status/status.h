// SPDX-License-Identifier: Apache-2.0
// What one shard knows about the state of tiered storage. The uploader, the remote reader and the
// maintenance loop write it, and metrics, health and the admin API read it. Repairs begin with the
// damage in it. Values, on the shard's strand.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>

#include "common/base/error.h"
#include "common/base/ids.h"
#include "common/base/time.h"

namespace weir::tier {

// Of a tiered partition that the shard leads.
struct UploadStatus {
  // Of the batches in the local log that are not in the bucket yet.
  int64_t pending_bytes = 0;
  // Since when the oldest stable record of those has waited. Empty if there is none, or if uploads
  // are disabled.
  std::optional<Instant> pending_since;
  // Why the last upload or commit failed, or what uploads wait for. A success clears it.
  std::optional<Error> error;
};

// Of one topic, since the process started.
struct ReadCounts {
  // Lookups of a block of records.
  int64_t cache_hits = 0;
  int64_t cache_misses = 0;
};

enum class ClaimState {
  // No check has completed yet.
  kUnknown,
  kOwned,
  // The prefix belongs to another cluster.
  kForeign,
  // A cluster that was restored from the bucket has taken it over.
  kSuperseded,
  // The cluster has a claim, but its marker is not in the bucket.
  kMarkerMissing,
};

struct ClaimStatus {
  // As of the last check that the bucket answered.
  ClaimState state = ClaimState::kUnknown;
  // Why the last check failed or did not find kOwned. A check that finds kOwned clears it.
  std::optional<Error> error;
};

struct ScrubStatus {
  bool is_running = false;
  // Of the running scrub, or else of the last one.
  std::optional<WallTime> started_at;
  int64_t checked_objects = 0;
  int64_t checked_bytes = 0;
  // Of the last scrub that completed.
  std::optional<WallTime> completed_at;
  // Why the last scrub was interrupted.
  std::optional<Error> error;
  bool has_found_damage = false;

  // A scrub has not succeeded because its findings are gone: it has skipped what a damaged
  // manifest lists, and its backup may precede the repair.
  std::optional<Error> Failure(bool is_damage_listed) const {
    if (error || is_running || !has_found_damage || is_damage_listed) return error;
    return Error{
        Error::Kind::kUnavailable,
        "it found damaged objects, which have since been repaired or removed; scrub again"};
  }
};

// Of the shard that runs the maintenance loop.
struct MaintenanceStatus {
  // When this shard took over.
  Instant since;
  // When the newest complete backup that is known was taken.
  std::optional<WallTime> backed_up_at;
  // Why the last backup or sweep failed or was skipped. A success clears it.
  std::optional<Error> backup_error;
  std::optional<Error> sweep_error;
  std::optional<WallTime> swept_at;
  ScrubStatus scrub;
};

// A referenced object that is missing, fails its checksum or cannot be read.
struct DamagedObject {
  PartitionId partition;
  // The offsets [start, end) that cannot be read.
  Offset start;
  Offset end;
  // kNotFound, kCorrupt or kUnreadable.
  Error error;
};

// Of a partition that the shard leads, while its tiering is being turned off.
struct DownloadStatus {
  // What the replica that is furthest behind lacks.
  int64_t lag_offsets = 0;
  // Why a replica has made no progress for a while, and what to do about it.
  std::optional<Error> error;
};

struct Status {
  static constexpr size_t kDamagedMax = 100;

  void AddDamaged(const std::string& key, const DamagedObject& object) {
    const bool is_new = !damaged.contains(key);
    if (damaged.size() < kDamagedMax) damaged.insert_or_assign(key, object);
    if (is_new && damage_found) damage_found(object);
  }

  std::map<PartitionId, UploadStatus> uploads;
  std::map<PartitionId, DownloadStatus> downloads;
  std::map<PartitionId, Error> compaction_failures;
  std::map<TopicId, ReadCounts> reads;
  int64_t cache_bytes = 0;
  int64_t upload_memory_bytes = 0;
  // Empty on a shard that does not check the claim.
  std::optional<ClaimStatus> claim;
  std::optional<MaintenanceStatus> maintenance;
  // By key. An entry is erased when its object verifies again or is no longer referenced.
  std::map<std::string, DamagedObject> damaged;
  // Starts the repair, also of an object for which `damaged` has no room.
  std::function<void(const DamagedObject&)> damage_found;
};

}  // namespace weir::tier
