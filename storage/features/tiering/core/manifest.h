// SPDX-License-Identifier: Apache-2.0
// The list of a partition's data objects, as a tree of immutable objects. Its root object lists the
// oldest and the newest data objects directly, and those in between through pages. Pure.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/error.h"
#include "common/base/ids.h"
#include "common/base/time.h"
#include "storage/features/tiering/core/keys.h"

namespace weir::tier {

inline constexpr WallTime kNoTime{-1};

// A data object, or a page with the totals of the data objects below it.
struct ManifestEntry {
  ObjectId id;
  // 0 for a data object. The entries of a page are one level below it.
  int32_t level = 0;
  // It has the records in [base, end). The first batch may begin below `base`, and any offset may
  // be missing.
  Offset base;
  Offset end;
  // Of the record batches.
  int64_t bytes = 0;
  int64_t object_count = 1;
  // The largest timestamp of the first batch, and of all batches.
  WallTime first_timestamp = kNoTime;
  WallTime largest_timestamp = kNoTime;
  // The earliest time at which compaction may remove a tombstone or a marker. Compaction sets it.
  std::optional<WallTime> tombstone_deadline = {};

  // When it was built. Of a page: the latest of its objects that have no timestamps.
  WallTime created_at = kNoTime;
  // Of a data object only: the sizes of the sections after its batches.
  uint32_t index_bytes = 0;
  uint32_t producers_bytes = 0;

  bool is_page() const { return level > 0; }
  uint64_t object_bytes() const {
    return static_cast<uint64_t>(bytes) + index_bytes + producers_bytes;
  }
  // What retention.ms counts from.
  WallTime retention_time() const {
    if (is_page()) return std::max(largest_timestamp, created_at);
    return largest_timestamp.ms >= 0 ? largest_timestamp : created_at;
  }
  bool operator==(const ManifestEntry&) const = default;
};

std::string KeyOf(const PartitionKeys& keys, const ManifestEntry& entry);

// The root object or a page.
struct Manifest {
  // Invariant: not empty when stored, in the order of offsets, and without overlap.
  std::vector<ManifestEntry> entries;
  bool operator==(const Manifest&) const = default;
};

// The entry of a page that holds `entries`, which are not empty.
ManifestEntry Summarize(const ObjectId& id, std::span<const ManifestEntry> entries);
// kCorrupt unless `content` is what `page` summarizes.
Result<void> CheckPage(const ManifestEntry& page, const Manifest& content);

std::string EncodeManifest(const Manifest& manifest);
// kCorrupt, or kInvalid for a later version of the format.
Result<Manifest> DecodeManifest(std::string_view bytes);

}  // namespace weir::tier
