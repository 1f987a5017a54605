// SPDX-License-Identifier: Apache-2.0
// When the records that are not in the bucket were committed, as a leader has observed it. It keeps
// a few samples, so it may overestimate a record's age but never underestimates it. Pure.
#pragma once

#include <optional>
#include <vector>

#include "common/base/ids.h"
#include "common/base/time.h"
#include "storage/features/tiering/core/root.h"

namespace weir::tier {

class Backlog {
 public:
  // The leader found the records below `inherited_end` in its log. They count as committed `now`
  // until DateInherited is called.
  Backlog(Offset inherited_end, Instant now);

  void Observe(Offset high_watermark, Instant now);
  void DateInherited(Instant committed_at) { inherited_at_ = committed_at; }
  void DropBelow(Offset uploaded_end);

  Offset inherited_end() const { return inherited_end_; }
  Instant newest_at() const { return newest_at_; }
  Instant CommittedAt(Offset offset) const;
  // Every record that was committed before this time is below `end`. Nothing if that is not known.
  std::optional<Instant> CompleteUntil(Offset end, Instant now) const;

 private:
  // The records from `from` on were committed at `at` or later.
  struct Sample {
    Offset from;
    Instant at;
  };

  Offset inherited_end_;
  Instant inherited_at_;
  Offset observed_end_;
  Instant newest_at_;
  // Invariant: ascending in both fields.
  std::vector<Sample> samples_;
};

// How long the first record above the remote log has waited, for a leader that did not see it
// arrive. Its timestamp is the producer's, and counts only where `root` makes it plausible.
Duration InheritedAge(const Root& root, WallTime timestamp, WallTime now);

}  // namespace weir::tier
