// SPDX-License-Identifier: Apache-2.0
#include "cli/bench/latencies.h"

#include <algorithm>

namespace weir::cli {
namespace {

// A bucket is a number of nanoseconds rounded up to three digits: 900 to each power of ten.
constexpr int64_t kDigitsMax = 1000;
constexpr int64_t kPerPower = 900;

size_t BucketOf(Duration latency) {
  int64_t digits = std::max<int64_t>(latency.count(), 0);
  int64_t power = 0;
  for (; digits > kDigitsMax; ++power) digits = (digits + 9) / 10;
  return static_cast<size_t>(power * kPerPower + digits);
}

Duration EndOf(size_t bucket) {
  auto digits = static_cast<int64_t>(bucket);
  Duration unit(1);
  for (; digits > kDigitsMax; digits -= kPerPower) unit *= 10;
  return digits * unit;
}

}  // namespace

void Latencies::Add(Duration latency) {
  const size_t bucket = BucketOf(latency);
  if (bucket >= buckets_.size()) buckets_.resize(bucket + 1);
  ++buckets_[bucket];
  ++count_;
  longest_ = std::max(longest_, latency);
}

Duration Latencies::Permille(int permille) const {
  int64_t left = std::max<int64_t>((count_ * permille + 999) / 1000, 1);
  for (size_t bucket = 0; bucket < buckets_.size(); ++bucket) {
    left -= buckets_[bucket];
    if (left <= 0) return std::min(EndOf(bucket), longest_);
  }
  return longest_;
}

std::vector<Latencies::Band> Latencies::Bands() const {
  std::vector<Band> bands;
  Duration up_to = std::chrono::microseconds(1);
  for (size_t bucket = 0, step = 0; bucket < buckets_.size(); ++step) {
    Band band{up_to};
    for (; bucket < buckets_.size() && EndOf(bucket) <= up_to; ++bucket)
      band.count += buckets_[bucket];
    if (band.count > 0 || !bands.empty()) bands.push_back(band);
    up_to = step % 3 == 1 ? up_to * 5 / 2 : up_to * 2;
  }
  return bands;
}

}  // namespace weir::cli
