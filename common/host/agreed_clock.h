// SPDX-License-Identifier: Apache-2.0
// A process's clock beside those of its cluster. A clock that runs wrong decides nothing: records
// are stamped with the time that the others agree on, and none is deleted for its age.
//
// One strand, but for Now().
#pragma once

#include <optional>

#include "common/host/clock.h"

namespace weir::host {

// What a process was told of its cluster's time.
struct ClusterTime {
  // Most clocks showed `wall` when this process's monotonic clock showed `at`.
  struct Agreed {
    Instant at;
    WallTime wall;
    // Clocks that are further apart do not show the same time.
    Duration bound{};
  };
  // Nothing: too few clocks agree, or nobody has said so yet.
  std::optional<Agreed> agreed;
};

class AgreedClock final : public Clock {
 public:
  // `own` outlives this. Until it is told otherwise, no time is agreed on.
  explicit AgreedClock(const Clock& own) : own_(own) {}

  void Learn(const ClusterTime& told);

  Instant Now() const override { return own_.Now(); }

  // To stamp what is written: this clock's time, unless the others agreed last that it is another.
  WallTime WallNow() const override;

  // To delete by: nothing where this clock differs from what most agree on, or they on none. What
  // was agreed on is carried on by the monotonic clock, so that a clock that jumps is off at once,
  // and a process whose session broke goes on for as long as both still say the same.
  std::optional<WallTime> AgreedNow() const;

 private:
  // What the clocks show by now that agreed last; nothing where none have.
  std::optional<WallTime> Carried() const;
  bool IsOff(WallTime own, WallTime agreed) const;

  const Clock& own_;
  // `last_` still holds.
  bool is_agreed_ = false;
  std::optional<ClusterTime::Agreed> last_;
};

}  // namespace weir::host
