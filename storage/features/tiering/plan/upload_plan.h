// SPDX-License-Identifier: Apache-2.0
// Decides whether a partition's next object is due, and how far it may reach. Pure.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <optional>

#include "common/base/ids.h"
#include "common/base/time.h"
#include "storage/features/tiering/plan/backlog.h"
#include "storage/features/tiering/plan/topic_policy.h"
#include "storage/log/retention.h"

namespace weir::tier {

// The leader's log from some offset on, as in log::Suffix.
struct LogTail {
  uint64_t bytes = 0;
  uint64_t bytes_min = 0;
  std::optional<Offset> closed_end;
  log::SegmentAge first;
};

// The leader's log at one moment.
struct LocalLog {
  Offset start;
  Offset stable_end;
  Offset high_watermark;
  std::function<LogTail(Offset)> tail_from;
};

struct Moment {
  Instant now;
  WallTime wall;
};

struct UploadPlan {
  // If an object is due: it ends here or earlier, and has at most `bytes` unless one batch is
  // larger.
  std::optional<Offset> limit = {};
  int64_t bytes = 0;
  // Otherwise: when one may become due without further records.
  Instant review_at = Instant::Never();
};

class UploadPlanner {
 public:
  // A new replica copies what is not uploaded, so a reassignment flushes once and ends delays.
  void SetMoving(bool is_moving, Offset high_watermark);
  void FlushUntil(Offset end) { flush_until_ = std::max(flush_until_, end); }

  // `from` is where the next object begins.
  UploadPlan Plan(const TopicPolicy& policy, const LocalLog& log, const Backlog& backlog,
                  Offset from, Moment at);

 private:
  // Everything below it is due, however little that is.
  Offset flush_until_;
  bool is_moving_ = false;
};

}  // namespace weir::tier
