// SPDX-License-Identifier: Apache-2.0
// The first pass of a run: reads the dirty objects, in order, into a map of their keys. Pure.
#pragma once

#include <cstddef>

#include "common/base/error.h"
#include "storage/compaction/core/aborted_ranges.h"
#include "storage/compaction/core/batch_filter.h"
#include "storage/compaction/core/offset_map.h"
#include "storage/features/tiering/core/data_object.h"

namespace weir::tier {

class KeyScan {
 public:
  // The scan ends after the object with which it has this many aborted transactions.
  static constexpr size_t kAbortedMax = 100'000;

  KeyScan(Offset first_dirty, size_t map_bytes, compaction::KeyHasher hasher)
      : map_(map_bytes, hasher), mapped_end_(first_dirty) {}

  // False if the scan cannot take another object. The next run continues at mapped_end().
  Result<bool> Take(const DataObject& object);

  // The last record of each key below this offset is in the map.
  Offset mapped_end() const { return mapped_end_; }

  // The caller adds the time and the limits for tombstones. The result refers to this scan.
  compaction::FilterScope Scope() const;

 private:
  compaction::OffsetMap map_;
  Offset mapped_end_;
  compaction::AbortedRanges aborted_;
  size_t aborted_count_ = 0;
};

}  // namespace weir::tier
