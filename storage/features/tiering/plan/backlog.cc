// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/plan/backlog.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <iterator>

#include "storage/features/tiering/plan/topic_policy.h"

namespace weir::tier {
namespace {

constexpr Duration kSampleInterval = std::chrono::milliseconds(100);
constexpr size_t kSamplesMax = 16;

}  // namespace

Backlog::Backlog(Offset inherited_end, Instant now)
    : inherited_end_(inherited_end),
      inherited_at_(now),
      observed_end_(inherited_end),
      newest_at_(now) {}

void Backlog::Observe(Offset high_watermark, Instant now) {
  if (high_watermark <= observed_end_) return;
  if (samples_.empty() || now - samples_.back().at >= kSampleInterval) {
    samples_.push_back({observed_end_, now});
  }
  observed_end_ = high_watermark;
  newest_at_ = now;
  if (samples_.size() <= kSamplesMax) return;
  // Drops the sample whose neighbours are closest in time, which loses the least precision.
  auto span_without = [this](size_t i) { return samples_[i + 1].at - samples_[i - 1].at; };
  size_t dropped = 1;
  for (size_t i = 2; i + 1 < samples_.size(); ++i) {
    if (span_without(i) < span_without(dropped)) dropped = i;
  }
  samples_.erase(samples_.begin() + static_cast<ptrdiff_t>(dropped));
}

void Backlog::DropBelow(Offset uploaded_end) {
  if (uploaded_end >= observed_end_) {
    samples_ = std::vector<Sample>();
    return;
  }
  const auto after = std::ranges::upper_bound(samples_, uploaded_end, {}, &Sample::from);
  if (after != samples_.begin()) samples_.erase(samples_.begin(), std::prev(after));
}

Instant Backlog::CommittedAt(Offset offset) const {
  const auto after = std::ranges::upper_bound(samples_, offset, {}, &Sample::from);
  return after == samples_.begin() ? inherited_at_ : std::prev(after)->at;
}

std::optional<Instant> Backlog::CompleteUntil(Offset end, Instant now) const {
  if (end < inherited_end_) return std::nullopt;
  return end >= observed_end_ ? now : CommittedAt(end);
}

Duration InheritedAge(const Root& root, WallTime timestamp, WallTime now) {
  const WallTime earliest = std::min(now, std::max(root.activated_at, root.complete_until));
  const WallTime since = timestamp > earliest && timestamp <= now ? timestamp : earliest;
  return ClampedMilliseconds(now.ms - since.ms);
}

}  // namespace weir::tier
