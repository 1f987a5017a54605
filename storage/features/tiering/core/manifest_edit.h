// SPDX-License-Identifier: Apache-2.0
// Derives the next version of a manifest from the previous one. Appending and dropping write the
// root object and rarely a page; replacing also writes the pages above the replaced objects. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <variant>
#include <vector>

#include "common/base/ids.h"
#include "common/base/time.h"
#include "storage/features/tiering/core/manifest.h"

namespace weir::tier {

// The result of compacting some objects, or of repairing one.
struct Replacement {
  // Consecutive data objects of the manifest. Empty if only `clean_end` changes. A repair may
  // name a page or the root object instead, which is then not read.
  std::vector<ManifestEntry> replaced;
  // In order, and within the offsets of `replaced`. If that includes the log's last object, the
  // last of these has the same end and the same producer state, even if it has no batch.
  std::vector<ManifestEntry> objects;
  // The new RemoteLog::clean_end, if it is higher than the current one.
  Offset clean_end;
  // The objects come from a replica, which may have compacted less. So they count as dirty.
  bool is_repair = false;
};

// Which objects retention removes from the front.
struct Expiry {
  // Those that end at or below this offset.
  Offset start;
  // Those whose retention_time is below this.
  std::optional<WallTime> before = {};
  // Those that fit into this many bytes, together with all that were removed before them.
  int64_t excess_bytes = 0;
  // Age and size count only for those that end at or below this offset.
  Offset limit = Offset::Max();

  bool Covers(Offset end, int64_t bytes, WallTime retention_time) const {
    if (end > limit) return end <= start;
    return end <= start || (before && retention_time < *before) ||
           (excess_bytes > 0 && bytes <= excess_bytes);
  }
};

// Applied in the order of the fields.
struct ManifestEdit {
  std::optional<Replacement> replacement = {};
  std::vector<ManifestEntry> appended = {};
  Expiry expiry = {};
  // For EditedManifest::dirty_bytes.
  Offset clean_end = {};
};

using ManifestPages = std::map<ObjectId, std::shared_ptr<const Manifest>>;

struct EditedManifest {
  // Without entries if no object is left.
  Manifest root;
  // They must be in the bucket before the root is committed.
  ManifestPages new_pages;
  // The end of the last object that expired, or Expiry::start if that is higher.
  Offset start;
  // As in Root.
  int64_t dirty_bytes = 0;
  WallTime dirty_since = kNoTime;
};

// The edit needs this page. Load it, and try again.
struct MissingPage {
  ManifestEntry entry;
};
// The objects to replace are not, or no longer, consecutive objects of the manifest.
struct StaleReplacement {};

using EditOutcome = std::variant<EditedManifest, MissingPage, StaleReplacement>;

// `next_id` names new pages. Ids that it gave to an edit that did not finish are never written.
EditOutcome EditManifest(const Manifest& root, const ManifestEdit& edit, const ManifestPages& pages,
                         const std::function<ObjectId()>& next_id, size_t page_entries);

}  // namespace weir::tier
