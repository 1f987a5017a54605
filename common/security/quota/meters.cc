// SPDX-License-Identifier: Apache-2.0
#include "common/security/quota/meters.h"

#include <algorithm>

namespace weir::security {
namespace {

using Seconds = std::chrono::duration<double>;

constexpr std::chrono::seconds kSampleLength{1};

// In whole milliseconds, as clients are told it. The rate may be zero.
Duration TimeToWorkOff(double excess, double rate) {
  if (excess <= 0) return {};
  if (excess >= rate * Seconds(kQuotaDelayMax).count()) return kQuotaDelayMax;
  return std::chrono::round<std::chrono::milliseconds>(Seconds(excess / rate));
}

}  // namespace

void SampledRate::Record(double amount, Instant now) {
  if (amount <= 0) return;
  if (samples_.empty() || now - samples_.back().start >= kSampleLength) {
    std::erase_if(samples_,
                  [now](const Sample& old) { return now - old.start >= kQuotaWindowMax; });
    samples_.push_back({.start = now});
  }
  samples_.back().amount += amount;
}

Duration SampledRate::Delay(double quota, Instant now, double extra) const {
  double total = extra;
  Duration window = kQuotaWindowMin;
  for (const Sample& sample : samples_) {
    if (now - sample.start >= kQuotaWindowMax) continue;
    total += sample.amount;
    window = std::max(window, now - sample.start);
  }
  return TimeToWorkOff(total - (quota * Seconds(window).count()), quota);
}

Duration SampledRate::TimeUntilEmpty(Instant now) const {
  if (samples_.empty()) return {};
  const Duration left = samples_.back().start + kQuotaWindowMax - now;
  return std::chrono::ceil<std::chrono::milliseconds>(std::max(left, Duration()));
}

void TokenBucket::Take(double amount, double rate, Instant now) {
  missing_ = std::max(0.0, MissingAt(rate, now) + amount);
  updated_at_ = now;
}

Duration TokenBucket::Delay(double rate, Instant now) const {
  return TimeToWorkOff(MissingAt(rate, now) - (rate * Seconds(kQuotaWindowMax).count()), rate);
}

double TokenBucket::MissingAt(double rate, Instant now) const {
  return std::max(0.0, missing_ - (rate * Seconds(now - updated_at_).count()));
}

}  // namespace weir::security
