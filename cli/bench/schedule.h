// SPDX-License-Identifier: Apache-2.0
// When records are due, counted from the start of a run. At a rate, that never depends on how the
// cluster answers, and a latency counts from there: a stall weighs as much as all the records that
// it held up, and not as the one that met it. Pure.
#pragma once

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <optional>

#include "common/base/time.h"

namespace weir::cli {

struct Schedule {
  // Records a second; 0: as fast as they are taken.
  double rate = 0;
  int64_t records = INT64_MAX;
  Duration duration = std::chrono::days(365);

  int64_t Total() const {
    if (rate == 0) return records;
    return std::min(records, static_cast<int64_t>(
                                 std::ceil(rate * static_cast<double>(duration.count()) / 1e9)));
  }

  // Nothing: the run sends no more. One that is behind has `grace` to catch up.
  std::optional<Duration> DueAt(int64_t record, Duration now, Duration grace) const {
    if (record >= Total()) return std::nullopt;
    if (rate == 0) return now < duration ? std::optional(now) : std::nullopt;
    if (now >= duration + grace) return std::nullopt;
    return Duration(std::llround(static_cast<double>(record) * 1e9 / rate));
  }
};

}  // namespace weir::cli
