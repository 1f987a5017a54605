// SPDX-License-Identifier: Apache-2.0
#include "storage/log/format/segment.h"

#include <glog/logging.h>
#include <algorithm>
#include <bit>
#include <utility>
#include <vector>

namespace weir::log {
namespace {

// Entries are at least this fraction of their position apart. A segment of 1 GiB then has 12,000 of
// them at most, not 262,000, and a lookup reads up to 512 KiB.
constexpr uint64_t kIndexResolution = 2048;

}  // namespace

void SegmentFold::Add(const records::BatchHeader& header, uint64_t interval, Indexes* indexes) {
  CHECK_GE(header.base_offset, end);
  if (header.max_timestamp > largest) {
    largest = header.max_timestamp;
    largest_at = header.last_offset();
  }
  if (bytes == 0) first_timestamp = header.max_timestamp;
  if (bytes_since_entry > std::max(interval, bytes / kIndexResolution)) {
    ++offset_entries;
    if (largest > last_time_entry) {
      last_time_entry = largest;
      ++time_entries;
    }
    if (indexes) {
      indexes->offsets.Add(header.last_offset(), bytes);
      indexes->times.MaybeAdd(largest, largest_at);
    }
    bytes_since_entry = 0;
  }
  bytes_since_entry += header.size();
  bytes += header.size();
  end = header.end_offset();
}

void SegmentFold::Finish(Indexes& indexes) {
  if (!indexes.times.MaybeAdd(largest, largest_at)) return;
  last_time_entry = largest;
  ++time_entries;
}

// At an entry of the offset index the time index has all that came before it: so both can be
// cut there, and nothing but what follows need be read again.
uint64_t SegmentFold::Rewind(uint64_t position, Indexes& indexes) {
  indexes.offsets.TruncateTo(position);
  auto from = indexes.offsets.last_position();
  if (!from) {
    indexes = Indexes(base);
    *this = SegmentFold(base);
    return 0;
  }
  indexes.times.TruncateTo(indexes.offsets.last_offset());
  largest = last_time_entry = indexes.times.largest();
  largest_at = indexes.times.largest_at();
  offset_entries = static_cast<uint32_t>(indexes.offsets.size());
  time_entries = static_cast<uint32_t>(indexes.times.size());
  bytes = *from;
  // Where the batch there begins is not known; it is the next to be added.
  end = base;
  bytes_since_entry = 0;
  return *from;
}

void SegmentFold::Thin(uint32_t entries_max, Indexes& indexes) {
  CHECK_GT(entries_max, 0U);
  const OffsetIndex& dense = indexes.offsets;
  if (dense.size() <= entries_max) return;
  // The first entry of each stretch stays. With a power of two as its length, a later call keeps
  // some of the same entries, and the gaps stay even.
  const uint64_t stretch = std::bit_ceil(bytes / entries_max + 1);
  const uint64_t newest = *dense.last_position();
  Indexes thin(base);
  std::vector<Offset> kept;
  for (uint64_t position = 0; position < newest;) {
    position = dense.PositionAfter(position | (stretch - 1)).value_or(newest);
    kept.push_back(*dense.LastOf(position));
    thin.offsets.Add(kept.back(), position);
  }
  // Rewind needs the largest timestamp up to each offset entry, and Add goes on from the last one.
  TimeIndex& times = indexes.times;
  std::vector<std::pair<WallTime, Offset>> peaks;
  peaks.emplace_back(times.largest(), times.largest_at());
  for (auto last = kept.rbegin(); last != kept.rend(); ++last) {
    times.TruncateTo(*last);
    peaks.emplace_back(times.largest(), times.largest_at());
  }
  for (auto peak = peaks.rbegin(); peak != peaks.rend(); ++peak) {
    thin.times.MaybeAdd(peak->first, peak->second);
  }
  indexes = std::move(thin);
  offset_entries = static_cast<uint32_t>(indexes.offsets.size());
  time_entries = static_cast<uint32_t>(indexes.times.size());
}

}  // namespace weir::log
