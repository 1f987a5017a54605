// SPDX-License-Identifier: Apache-2.0
// Works out from batches what a share partition needs to know of them: which offsets have records,
// and the due times and keys of new ones. Most batches are not parsed. Pure, and its memory does
// not grow with the size of a record.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

#include "storage/features/queues/share/batch/batch_list.h"
#include "storage/features/queues/share/core/acquisition.h"

namespace weir::share {

struct ScanOptions {
  // The share partition knows the records below it.
  Offset frontier;
  bool hashes_keys = false;
};

struct ScannedSlice {
  // It ends before the batches do if it would have more than kSliceSpansMax spans.
  LogSlice slice;
  // Records with a malformed delay header, which is ignored, and the error of the last one.
  int64_t bad_header_count = 0;
  std::string bad_header_error;
};

// A share partition takes in a slice within one turn of its event loop.
inline constexpr size_t kSliceSpansMax = 4096;

ScannedSlice ScanSlice(const BatchList& batches, const ScanOptions& options);

// The same, or nothing if that would take too long for an event loop.
std::optional<ScannedSlice> TryScanSliceQuickly(const BatchList& batches,
                                                const ScanOptions& options);

}  // namespace weir::share
