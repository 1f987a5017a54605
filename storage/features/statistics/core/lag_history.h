// SPDX-License-Identifier: Apache-2.0
// The recent lag of the groups that somebody has asked about, in bounded memory. It is kept by
// topic, so that each caller gets the sum of only the topics that they may see. Pure.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "common/base/ids.h"
#include "common/base/time.h"

namespace weir::statistics {

class LagHistory {
 public:
  static constexpr std::chrono::milliseconds kInterval = std::chrono::seconds(10);
  // How long a sample is kept, and how long a group is tracked after the last request for it.
  static constexpr std::chrono::milliseconds kRetention = std::chrono::hours(1);
  static constexpr size_t kGroupsMax = 32;
  // For each group: an hour of 50 lagging topics. A group with more has a shorter history.
  static constexpr size_t kTopicLagsMax = 18'000;

  struct TopicLag {
    TopicId topic;
    // Negative: unknown.
    int64_t lag = 0;
  };
  struct Point {
    WallTime at;
    int64_t lag = 0;
    bool operator==(const Point&) const = default;
  };

  // May evict the group that was requested least recently. True if the group is new here.
  bool Track(const std::string& group, Instant now);
  void Forget(const std::string& group) { groups_.erase(group); }
  // Forgets the groups that nobody has requested for kRetention, and returns the others.
  std::vector<std::string> GroupsToSample(Instant now);

  // Does nothing for a group that is not tracked.
  void Record(const std::string& group, WallTime at, const std::vector<TopicLag>& lags);
  // Leaves out the samples in which the lag of a shown topic is unknown.
  std::vector<Point> PointsOf(const std::string& group,
                              const std::function<bool(const TopicId&)>& shows) const;

 private:
  struct Sample {
    WallTime at;
    // Without the topics whose lag is zero.
    std::vector<TopicLag> lags;
  };
  struct TrackedGroup {
    Instant requested_at;
    // Invariant: the times rise.
    std::deque<Sample> samples;
  };

  std::map<std::string, TrackedGroup> groups_;
};

}  // namespace weir::statistics
