// SPDX-License-Identifier: Apache-2.0
// Those who wait until something has come to an offset, each until its time is over. Pure.
#pragma once

#include <algorithm>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "common/base/ids.h"
#include "common/base/time.h"

namespace weir::partition {

template <class Who>
class OffsetWaits {
 public:
  bool empty() const { return waits_.empty(); }

  void Add(Offset until, Instant deadline, Who who) {
    waits_.emplace(until, Wait{deadline, std::move(who)});
  }
  // Who waits for the least, if that is reached.
  std::optional<Who> TakeFirst(Offset reached) {
    if (waits_.empty() || waits_.begin()->first > reached) return std::nullopt;
    return std::move(waits_.extract(waits_.begin()).mapped().who);
  }
  // visit(Who&) for those who wait for more than `after`, and no more than `reached`.
  template <class Visit>
  void ForEachBetween(Offset after, Offset reached, Visit visit) {
    for (auto at = waits_.upper_bound(after); at != waits_.end() && at->first <= reached; ++at) {
      visit(at->second.who);
    }
  }

  std::vector<Who> TakeAll() {
    std::vector<Who> all;
    for (auto& [until, wait] : std::exchange(waits_, {})) all.push_back(std::move(wait.who));
    return all;
  }
  // Those whose time is over; `*next` is no later than the deadline of those who stay.
  std::vector<Who> TakeDue(Instant now, Instant* next) {
    std::vector<Who> due;
    for (auto at = waits_.begin(); at != waits_.end();) {
      if (at->second.deadline <= now) {
        due.push_back(std::move(at->second.who));
        at = waits_.erase(at);
      } else {
        *next = std::min(*next, at->second.deadline);
        ++at;
      }
    }
    return due;
  }

 private:
  struct Wait {
    Instant deadline;
    Who who;
  };
  std::multimap<Offset, Wait> waits_;
};

}  // namespace weir::partition
