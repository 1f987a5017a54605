// SPDX-License-Identifier: Apache-2.0
#include "controller/decide/clocks.h"

#include <algorithm>
#include <cstdlib>
#include <vector>

namespace weir::decide {
namespace {

// The median, if more than half of `all` clocks are near it. Those that are not heard yet might say
// anything.
std::optional<int64_t> MostOf(std::vector<int64_t> aheads, size_t all) {
  if (aheads.empty()) return std::nullopt;
  std::ranges::sort(aheads);
  const int64_t median = aheads[(aheads.size() - 1) / 2];
  auto agrees = [median](int64_t ahead) { return !Clocks::IsOff(ahead - median); };
  const auto agreeing = static_cast<size_t>(std::ranges::count_if(aheads, agrees));
  return agreeing * 2 > all ? std::optional(median) : std::nullopt;
}

}  // namespace

bool Clocks::IsOff(int64_t ahead_ms) {
  constexpr int64_t kBoundMs =
      std::chrono::duration_cast<std::chrono::milliseconds>(kBound).count();
  return ahead_ms > kBoundMs || ahead_ms < -kBoundMs;
}

void Clocks::Activate(Instant now, WallTime wall) {
  begun_ = now;
  begun_wall_ = wall;
  readings_.clear();
}

WallTime Clocks::Count(Instant now) const {
  return {begun_wall_.ms +
          std::chrono::duration_cast<std::chrono::milliseconds>(now - begun_).count()};
}

void Clocks::Heard(NodeId node, std::optional<int64_t> ahead_ms) {
  // What no clock shows would overflow what is made of it.
  constexpr int64_t kAheadMax = int64_t{1} << 60;
  if (ahead_ms) ahead_ms = std::clamp(*ahead_ms, -kAheadMax, kAheadMax);
  readings_[node] = ahead_ms;
}

Clocks::Comparison Clocks::Compare(const metadata::Image& image, Instant now, WallTime wall) const {
  const int64_t own = wall.ms - Count(now).ms;
  std::vector<int64_t> aheads;
  size_t silent = 0;
  for (const auto& [id, node] : image.nodes) {
    auto reading = readings_.find(id);
    const bool is_heard = reading != readings_.end();
    if (is_heard && reading->second) {
      aheads.push_back(*reading->second);
    } else if (is_heard || node.state != metadata::NodeState::kFenced || now < begun_ + kPatience) {
      ++silent;
    }
  }
  // This clock may be of one machine with a node's, and counts for one: only where there is but
  // one node it is asked as the second.
  if (aheads.size() + silent == 1) aheads.push_back(own);
  Comparison found;
  found.agreed_ahead_ms = MostOf(aheads, aheads.size() + silent);
  const int64_t right = found.agreed_ahead_ms.value_or(own);
  found.own_ahead_ms = own - right;
  found.is_known = found.agreed_ahead_ms || silent == 0;
  found.differ = found.is_known && IsOff(found.own_ahead_ms);
  for (const auto& [id, reading] : readings_) {
    if (!reading) continue;
    const int64_t ahead = *reading - right;
    found.nodes_ahead_ms[id] = ahead;
    found.differ = found.differ || (found.is_known && IsOff(ahead));
  }
  return found;
}

std::string Clocks::Comparison::Apart(int64_t ahead_ms) const {
  return std::to_string(std::abs(ahead_ms) / 1000) + " s " +
         (ahead_ms < 0 ? "behind" : "ahead of") +
         (agreed_ahead_ms ? " the majority of the cluster's clocks"
                          : " the active controller's, and no majority of clocks agrees");
}

}  // namespace weir::decide
