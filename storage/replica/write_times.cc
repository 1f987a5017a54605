// SPDX-License-Identifier: Apache-2.0
#include "storage/replica/write_times.h"

#include <ranges>

namespace weir::replica {
namespace {

// How many marks cover lag_max: their distance is the error of a time.
constexpr int kMarksPerLag = 20;

}  // namespace

void WriteTimes::Wrote(Offset before, Instant now, Duration lag_max) {
  while (!marks_.empty() && now - marks_.front().time > lag_max) marks_.pop_front();
  if (marks_.empty() || now - marks_.back().time >= lag_max / kMarksPerLag) {
    marks_.push_back({now, before});
  }
}

std::optional<Instant> WriteTimes::LastEndedAt(Offset end) const {
  for (const Mark& mark : std::views::reverse(marks_)) {
    if (mark.end <= end) return mark.time;
  }
  return std::nullopt;
}

}  // namespace weir::replica
