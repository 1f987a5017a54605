// SPDX-License-Identifier: Apache-2.0
#include "storage/features/statistics/core/traffic_history.h"

#include <algorithm>
#include <numeric>
#include <set>
#include <utility>

#include "common/api/caveats.h"

namespace weir::statistics {
namespace {

using node::v1::TrafficSample;
using telemetry::Histogram;

constexpr int64_t kIntervalMs = kSampleInterval.count();
// Rates over a shorter time would be mostly noise.
constexpr std::chrono::milliseconds kSampleDurationMin = std::chrono::seconds(1);

// Timers fire a little early or late by the wall clock.
int64_t NearestSampleTime(WallTime now) {
  return (now.ms + kIntervalMs / 2) / kIntervalMs * kIntervalMs;
}

// Counts each file system once.
class DiskSum {
 public:
  // False if it was counted before.
  bool Add(const DiskSpace& disk) {
    if (disk.file_system != 0 && !counted_.insert(disk.file_system).second) return false;
    used_bytes_ += disk.used_bytes;
    free_bytes_ += disk.free_bytes;
    return true;
  }

  template <class Message>
  void PutInto(Message& message) const {
    message.set_disk_used_bytes(used_bytes_);
    message.set_disk_free_bytes(free_bytes_);
  }

 private:
  std::set<uint64_t> counted_;
  int64_t used_bytes_ = 0;
  int64_t free_bytes_ = 0;
};

void PutDisks(const std::vector<DiskSpace>& disks, TrafficSample& sample) {
  DiskSum sum;
  for (const DiskSpace& disk : disks) {
    if (!sum.Add(disk)) continue;
    node::v1::FileSystemSample& out = *sample.add_file_systems();
    out.set_id(disk.file_system);
    out.set_used_bytes(disk.used_bytes);
    out.set_free_bytes(disk.free_bytes);
  }
  sum.PutInto(sample);
}

TrafficSample Difference(const Totals& before, const Totals& after) {
  TrafficSample sample;
  sample.set_in_bytes(after.in_bytes - before.in_bytes);
  sample.set_out_bytes(after.out_bytes - before.out_bytes);
  sample.set_in_records(after.in_records - before.in_records);
  sample.set_out_records(after.out_records - before.out_records);
  for (size_t i = 0; i < after.produce.counts.size(); ++i) {
    sample.add_produce_counts(after.produce.counts[i] - before.produce.counts[i]);
  }
  PutDisks(after.disks, sample);
  return sample;
}

// The samples of one time, added up.
class SampleSum {
 public:
  // In the order of the node ids.
  void Add(NodeId node, const TrafficSample& sample) {
    const double seconds = static_cast<double>(sample.duration_ms()) / 1000;
    auto rate = [&](int64_t count) { return static_cast<double>(count) / seconds; };
    sum_.set_in_bytes_per_second(sum_.in_bytes_per_second() + rate(sample.in_bytes()));
    sum_.set_out_bytes_per_second(sum_.out_bytes_per_second() + rate(sample.out_bytes()));
    sum_.set_in_records_per_second(sum_.in_records_per_second() + rate(sample.in_records()));
    sum_.set_out_records_per_second(sum_.out_records_per_second() + rate(sample.out_records()));
    for (const node::v1::FileSystemSample& each : sample.file_systems()) {
      disks_.Add({each.id(), each.used_bytes(), each.free_bytes()});
    }
    if (sample.file_systems().empty()) {
      disks_.Add({.used_bytes = sample.disk_used_bytes(), .free_bytes = sample.disk_free_bytes()});
    }
    // Another version may have other buckets.
    if (sample.produce_counts_size() == std::ssize(produce_.counts)) {
      std::ranges::transform(produce_.counts, sample.produce_counts(), produce_.counts.begin(),
                             std::plus());
    }
    nodes_.push_back(node);
  }

  bool Includes(NodeId node) const { return std::ranges::binary_search(nodes_, node); }

  admin::v1::HistoryPoint PointAt(int64_t time_ms) const {
    admin::v1::HistoryPoint point = sum_;
    point.set_time_ms(time_ms);
    disks_.PutInto(point);
    point.set_produce_p99_ms(QuantileMs(produce_.counts, 0.99).value_or(-1));
    return point;
  }

 private:
  admin::v1::HistoryPoint sum_;
  DiskSum disks_;
  Histogram produce_;
  std::vector<NodeId> nodes_;
};

}  // namespace

Totals& Totals::operator+=(const Totals& other) {
  in_bytes += other.in_bytes;
  out_bytes += other.out_bytes;
  in_records += other.in_records;
  out_records += other.out_records;
  produce += other.produce;
  disks.insert(disks.end(), other.disks.begin(), other.disks.end());
  return *this;
}

Duration TimeToNextSample(WallTime now) {
  return std::chrono::milliseconds(NearestSampleTime(now) + kIntervalMs - now.ms);
}

void TrafficHistory::Record(const Totals& totals, Instant now, WallTime wall) {
  const auto duration = std::chrono::round<std::chrono::milliseconds>(now - previous_at_);
  if (duration < kSampleDurationMin) return;
  TrafficSample sample = Difference(previous_, totals);
  sample.set_time_ms(NearestSampleTime(wall));
  sample.set_duration_ms(duration.count());
  previous_ = totals;
  previous_at_ = now;
  // The clock was set back.
  while (!samples_.empty() && samples_.back().time_ms() >= sample.time_ms()) samples_.pop_back();
  const int64_t expired_ms = sample.time_ms() - kHistoryLength.count();
  samples_.push_back(std::move(sample));
  while (samples_.front().time_ms() <= expired_ms) samples_.pop_front();
}

node::v1::GetSamplesResponse TrafficHistory::SamplesAfter(WallTime after) const {
  node::v1::GetSamplesResponse response;
  auto sample = std::ranges::upper_bound(samples_, after.ms, {}, &TrafficSample::time_ms);
  for (; sample != samples_.end(); ++sample) *response.add_samples() = *sample;
  return response;
}

std::optional<double> QuantileMs(std::span<const uint64_t> counts, double quantile) {
  const uint64_t total = std::reduce(counts.begin(), counts.end());
  if (total == 0) return std::nullopt;
  double rank = quantile * static_cast<double>(total);
  double lower_ms = 0;
  for (size_t i = 0; i < std::min(counts.size(), Histogram::kBoundsUs.size()); ++i) {
    const double upper_ms = static_cast<double>(Histogram::kBoundsUs[i]) / 1000;
    const auto count = static_cast<double>(counts[i]);
    if (count > 0 && rank <= count) return lower_ms + (upper_ms - lower_ms) * rank / count;
    rank -= count;
    lower_ms = upper_ms;
  }
  return lower_ms;
}

std::vector<admin::v1::HistoryPoint> MergeHistories(
    const std::map<NodeId, node::v1::GetSamplesResponse>& histories, WallTime until) {
  std::map<int64_t, SampleSum> sums;
  for (const auto& [node, history] : histories) {
    for (const TrafficSample& sample : history.samples()) {
      if (sample.time_ms() > until.ms || sample.duration_ms() <= 0) continue;
      sums[sample.time_ms()].Add(node, sample);
    }
  }
  std::vector<admin::v1::HistoryPoint> points;
  for (const auto& [time_ms, sum] : sums) {
    points.push_back(sum.PointAt(time_ms));
    for (const auto& [node, history] : histories) {
      if (sum.Includes(node)) continue;
      points.back().add_missing_nodes(node.value());
      api::AddCaveat(points.back(), "", api::kPartial, "Some nodes have no sample of this time.");
    }
  }
  return points;
}

}  // namespace weir::statistics
