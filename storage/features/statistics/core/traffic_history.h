// SPDX-License-Identifier: Apache-2.0
// One node's last hour of traffic, latency and disk space, and how the histories of several nodes
// merge into one. Pure.
#pragma once

#include <chrono>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <span>
#include <vector>

#include "common/base/ids.h"
#include "common/base/time.h"
#include "common/telemetry/histogram.h"
#include "proto/admin/statistics.pb.h"
#include "proto/node/statistics.pb.h"

namespace weir::statistics {

inline constexpr std::chrono::milliseconds kSampleInterval = std::chrono::seconds(5);
inline constexpr std::chrono::milliseconds kHistoryLength = std::chrono::hours(1);

// The file system of one data directory.
struct DiskSpace {
  // As in host::Space.
  uint64_t file_system = 0;
  int64_t used_bytes = 0;
  int64_t free_bytes = 0;
};

// Counters since the process started, and the disk space now.
struct Totals {
  int64_t in_bytes = 0;
  int64_t out_bytes = 0;
  int64_t in_records = 0;
  int64_t out_records = 0;
  telemetry::Histogram produce = {};
  std::vector<DiskSpace> disks = {};

  Totals& operator+=(const Totals& other);
};

// All nodes sample at the multiples of kSampleInterval, so that their samples can be added up.
// Returns how long to wait for the next one.
Duration TimeToNextSample(WallTime now);

class TrafficHistory {
 public:
  // All counters are zero at `start`.
  explicit TrafficHistory(Instant start) : previous_at_(start) {}

  // Records what has happened since the previous call.
  void Record(const Totals& totals, Instant now, WallTime wall);
  node::v1::GetSamplesResponse SamplesAfter(WallTime after) const;

 private:
  Totals previous_;
  Instant previous_at_;
  // Invariant: the times rise, and span less than kHistoryLength.
  std::deque<node::v1::TrafficSample> samples_;
};

// Interpolates within a bucket of telemetry::Histogram, as Prometheus does. Nothing if all counts
// are zero.
std::optional<double> QuantileMs(std::span<const uint64_t> counts, double quantile);

// One point for each time up to `until` at which some node has a sample. A node that could not be
// asked belongs in `histories` with no samples, so that the points name it as missing.
std::vector<admin::v1::HistoryPoint> MergeHistories(
    const std::map<NodeId, node::v1::GetSamplesResponse>& histories, WallTime until);

}  // namespace weir::statistics
