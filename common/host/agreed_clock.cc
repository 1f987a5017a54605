// SPDX-License-Identifier: Apache-2.0
#include "common/host/agreed_clock.h"

#include <algorithm>
#include <chrono>

#include "common/base/planted_bug.h"

namespace weir::host {

void AgreedClock::Learn(const ClusterTime& told) {
  is_agreed_ = told.agreed.has_value();
  if (is_agreed_) last_ = told.agreed;
}

WallTime AgreedClock::WallNow() const {
  const WallTime own = own_.WallNow();
  const auto agreed = Carried();
  return agreed && IsOff(own, *agreed) ? *agreed : own;
}

std::optional<WallTime> AgreedClock::AgreedNow() const {
  const WallTime own = own_.WallNow();
  if (PLANTED_BUG("clock: one decides alone")) return own;
  const auto agreed = Carried();
  if (!is_agreed_ || IsOff(own, *agreed)) return std::nullopt;
  // Nothing goes before both say that it is time.
  return std::min(own, *agreed);
}

std::optional<WallTime> AgreedClock::Carried() const {
  if (!last_) return std::nullopt;
  const Duration since = own_.Now() - last_->at;
  return WallTime{last_->wall.ms +
                  std::chrono::duration_cast<std::chrono::milliseconds>(since).count()};
}

bool AgreedClock::IsOff(WallTime own, WallTime agreed) const {
  const auto bound = std::chrono::duration_cast<std::chrono::milliseconds>(last_->bound);
  return own.ms - agreed.ms > bound.count() || agreed.ms - own.ms > bound.count();
}

}  // namespace weir::host
