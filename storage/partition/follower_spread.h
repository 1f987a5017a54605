// SPDX-License-Identifier: Apache-2.0
// For how long the slowest in-sync follower has lacked records that the fastest one has. Pure.
#pragma once

#include <iterator>
#include <list>

#include "common/base/time.h"
#include "storage/replica/followers.h"

namespace weir::partition {

class FollowerSpread {
 public:
  // `received` is as of `heard_at`. Returns when the slowest follower is `patience` behind, unless
  // it catches up. That may be in the past.
  Instant Observe(const replica::Received& received, Duration patience, Instant heard_at) {
    while (!leads_.empty() && leads_.front().end <= received.by_all) leads_.pop_front();
    if (received.by_any > (leads_.empty() ? received.by_all : leads_.back().end)) {
      leads_.push_back({received.by_any, heard_at});
    }
    while (leads_.size() > 1 && std::next(leads_.begin())->since + patience <= heard_at)
      leads_.pop_front();
    return leads_.empty() ? Instant::Never() : leads_.front().since + patience;
  }

 private:
  struct Lead {
    Offset end;
    Instant since;
  };

  // How far the fastest follower has been ahead. Invariant: ascending. An empty list, unlike an
  // empty deque, costs an idle partition no memory.
  std::list<Lead> leads_;
};

}  // namespace weir::partition
