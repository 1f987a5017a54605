// SPDX-License-Identifier: Apache-2.0
#include "storage/internal_client/batch/fitted_batch.h"

#include <algorithm>
#include <cstdint>
#include <utility>

#include "common/base/planted_bug.h"
#include "common/records/contents.h"
#include "common/records/limits.h"

namespace weir::storage {
namespace {

using records::Compression;

// Higher levels need hundreds of MiB. This one compresses a few MiB in a second, and seldom saves
// more than half over the usual one.
constexpr int kStrongZstdLevel = 19;
constexpr size_t kStrongZstdBytesMax = 16 << 20;

}  // namespace

Bytes Compressed(const Bytes& plain, Compression compression, int level) {
  if (compression == Compression::kNone) return plain;
  return records::Repacked(records::ParseHeader(plain.view()).value(),
                           plain.view().substr(records::kHeaderBytes), compression, level);
}

size_t BatchBytesMaxOf(const metadata::TopicConfig& config) {
  return static_cast<size_t>(
      std::min({config.max_message_bytes, config.segment_bytes, int64_t{records::kBatchBytesMax}}));
}

Bytes FitBatch(const Bytes& plain, Compression preferred, size_t bytes_max) {
  if (PLANTED_BUG("share: copies are not compressed")) return plain;
  Bytes best = plain;
  const auto fits = [&](Bytes candidate) {
    if (candidate.size() < best.size()) best = std::move(candidate);
    return best.size() <= bytes_max;
  };
  if (fits(Compressed(plain, preferred))) return best;
  if (preferred != Compression::kZstd && fits(Compressed(plain, Compression::kZstd))) return best;
  if (plain.size() <= kStrongZstdBytesMax && best.size() <= 2 * bytes_max) {
    fits(Compressed(plain, Compression::kZstd, kStrongZstdLevel));
  }
  return best;
}

}  // namespace weir::storage
