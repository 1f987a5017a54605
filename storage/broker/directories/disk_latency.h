// SPDX-License-Identifier: Apache-2.0
// How long a disk takes for changes now, also while none of them completes. Takes the time as an
// argument.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <deque>
#include <list>

#include "common/base/time.h"

namespace weir::broker {

class DiskLatency {
 public:
  using Ticket = std::list<Instant>::const_iterator;

  // Less counts as none, so that a healthy disk has no news to report.
  static constexpr Duration kNoticeable = std::chrono::milliseconds(10);

  Ticket Begin(Instant now) { return pending_.insert(pending_.end(), now); }

  void End(Ticket ticket, bool is_sync, Instant now) {
    if (is_sync) syncs_.push_back({now, now - *ticket});
    if (syncs_.size() > kSyncsMax) syncs_.pop_front();
    pending_.erase(ticket);
  }

  // The age of the oldest change that is under way, or what the fastest of the latest syncs took.
  // One slow sync among fast ones therefore counts only while it lasts.
  Duration At(Instant now) const {
    Duration fastest = Duration::max();
    for (const Sync& sync : syncs_) {
      if (now - sync.ended < kSyncsCountFor) fastest = std::min(fastest, sync.took);
    }
    const Duration latency = std::max(pending_.empty() ? Duration() : now - pending_.front(),
                                      fastest == Duration::max() ? Duration() : fastest);
    return latency < kNoticeable ? Duration() : latency;
  }

 private:
  static constexpr size_t kSyncsMax = 3;
  static constexpr Duration kSyncsCountFor = std::chrono::seconds(1);

  struct Sync {
    Instant ended;
    Duration took;
  };

  // Invariant: ascending.
  std::list<Instant> pending_;
  std::deque<Sync> syncs_;
};

}  // namespace weir::broker
