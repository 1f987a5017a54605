// SPDX-License-Identifier: Apache-2.0
#include "storage/features/statistics/core/lag_history.h"

#include <algorithm>
#include <iterator>
#include <utility>

namespace weir::statistics {

bool LagHistory::Track(const std::string& group, Instant now) {
  const bool is_new = !groups_.contains(group);
  if (is_new && groups_.size() == kGroupsMax) {
    auto requested_at = [](const auto& each) { return each.second.requested_at; };
    groups_.erase(std::ranges::min_element(groups_, {}, requested_at));
  }
  groups_[group].requested_at = now;
  return is_new;
}

std::vector<std::string> LagHistory::GroupsToSample(Instant now) {
  std::erase_if(groups_,
                [&](const auto& each) { return now - each.second.requested_at >= kRetention; });
  std::vector<std::string> ids;
  ids.reserve(groups_.size());
  for (const auto& [id, tracked] : groups_) ids.push_back(id);
  return ids;
}

void LagHistory::Record(const std::string& group, WallTime at, const std::vector<TopicLag>& lags) {
  const auto tracked = groups_.find(group);
  if (tracked == groups_.end()) return;
  std::deque<Sample>& samples = tracked->second.samples;
  // The clock was set back.
  while (!samples.empty() && samples.back().at >= at) samples.pop_back();
  Sample sample{.at = at};
  std::ranges::copy_if(lags, std::back_inserter(sample.lags),
                       [](const TopicLag& each) { return each.lag != 0; });
  samples.push_back(std::move(sample));

  size_t stored = 0;
  for (const Sample& each : samples) stored += each.lags.size();
  const WallTime expired{at.ms - kRetention.count()};
  while (samples.size() > 1 && (stored > kTopicLagsMax || samples.front().at <= expired)) {
    stored -= samples.front().lags.size();
    samples.pop_front();
  }
}

std::vector<LagHistory::Point> LagHistory::PointsOf(
    const std::string& group, const std::function<bool(const TopicId&)>& shows) const {
  const auto tracked = groups_.find(group);
  if (tracked == groups_.end()) return {};
  // The same few topics recur in every sample, and an ACL check costs more than a lookup.
  std::map<TopicId, bool> is_shown;
  std::vector<Point> points;
  for (const Sample& sample : tracked->second.samples) {
    Point point{.at = sample.at};
    bool is_known = true;
    for (const auto& [topic, lag] : sample.lags) {
      const auto [decision, is_new] = is_shown.try_emplace(topic);
      if (is_new) decision->second = shows(topic);
      if (!decision->second) continue;
      is_known = is_known && lag >= 0;
      point.lag += lag;
    }
    if (is_known) points.push_back(point);
  }
  return points;
}

}  // namespace weir::statistics
