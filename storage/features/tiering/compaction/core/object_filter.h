// SPDX-License-Identifier: Apache-2.0
// The second pass of a run: decides what remains of each object, and merges small remainders. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/error.h"
#include "storage/compaction/core/batch_filter.h"
#include "storage/features/tiering/core/data_object.h"
#include "storage/features/tiering/core/manifest.h"

namespace weir::tier {

// What remains of one object, or of several consecutive ones.
struct Remainder {
  // Bounds the work of one commit.
  static constexpr size_t kSourcesMax = 256;

  // Whether the two are worth storing as one object. An unchanged object is merged only if it is
  // less than half full.
  bool CanAbsorb(const Remainder& next, int64_t object_bytes_max) const;
  void Absorb(Remainder next);

  // Also if no batch remains, because a rebuilt manifest would otherwise list the sources again.
  Result<BuiltObject> Build() const;

  std::vector<ManifestEntry> sources;
  // False only for a single object that stays as it is.
  bool is_changed = false;
  Pieces batches;
  int64_t bytes = 0;
  // Those that still have records here.
  std::vector<log::AbortedTransaction> aborted;
  // At the end of the last source.
  log::Producers producers;
  std::optional<WallTime> tombstone_deadline;
};

class ObjectFilter {
 public:
  explicit ObjectFilter(compaction::FilterScope scope);

  // Takes every object of the remote log in order, from the first one. The result shares no memory
  // with `object`. `ends_log`: no object follows it in the manifest.
  Result<Remainder> Filter(const ManifestEntry& entry, DataObject object, bool ends_log);

 private:
  void NoteDeadline(const records::BatchHeader& header, Remainder& remainder) const;

  const std::optional<WallTime> now_;
  const Offset tombstone_limit_;
  compaction::BatchFilter filter_;
};

}  // namespace weir::tier
