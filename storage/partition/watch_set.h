// SPDX-License-Identifier: Apache-2.0
// One reader's watches on many partitions. Idle consumers keep a million of them on a node and
// renew them twice a second, so they are entries of intrusive lists: a set is one allocation, and
// it ends without a look at its partitions. A set and its lists live on one strand, and either may
// be destroyed first.
#pragma once

#include <cstddef>
#include <functional>
#include <vector>

#include "common/base/ids.h"
#include "storage/partition/outcomes.h"

namespace weir::partition {

class WatchSet;

// An entry of a circular list. One that is in no list points to itself.
struct WatchLink {
  WatchLink() = default;
  WatchLink(const WatchLink&) = delete;
  WatchLink& operator=(const WatchLink&) = delete;
  ~WatchLink() { Unlink(); }

  void MoveBefore(WatchLink& other);
  void Unlink();

  WatchLink* previous = this;
  WatchLink* next = this;
  WatchSet* set = nullptr;
  Offset offset;
};

class WatchSet {
 public:
  // `changed` is called once for each watch that becomes due. It may watch again or call Clear, but
  // must not destroy the set.
  WatchSet(size_t size, Isolation isolation, std::function<void(size_t place)> changed);
  WatchSet(const WatchSet&) = delete;
  WatchSet& operator=(const WatchSet&) = delete;

  Isolation isolation() const { return isolation_; }
  // Ends all watches.
  void Clear();

 private:
  friend class WatchList;

  const Isolation isolation_;
  const std::function<void(size_t place)> changed_;
  std::vector<WatchLink> links_;
};

// The watches on one partition, oldest first.
class WatchList {
 public:
  void Add(WatchSet& set, size_t place, Offset offset);
  // Removes those that are due, and tells their sets.
  void Wake(const std::function<bool(Offset, Isolation)>& is_due);
  // Takes linear time.
  size_t size() const;

 private:
  WatchLink head_;
};

}  // namespace weir::partition
