// SPDX-License-Identifier: Apache-2.0
// Those who wait until a read from some offset would be answered. Each is told once, and reads
// then, or does not: to watch costs no memory for records, so one client may watch hundreds of
// partitions.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <vector>

#include "common/base/callback.h"
#include "storage/partition/readable.h"
#include "storage/partition/standing_watch.h"
#include "storage/partition/watch_set.h"

namespace weir::partition {

class Watches {
 public:
  using Id = uint64_t;

  explicit Watches(LocalReplica& replica) : replica_(replica), readable_(replica) {}

  // `changed` is called once, never within this call: there is something to read from `offset`, or
  // a read is refused by now.
  Id Watch(Offset offset, Callback<void()> changed, Isolation isolation = Isolation::kUncommitted);
  // The same for entry `place` of a set. False: it is due already, and is not watched.
  bool Watch(Offset offset, WatchSet& set, size_t place);
  // It fires once, when the shown range is not the one that it has seen, or reads are refused.
  void Watch(StandingWatch watch);
  size_t count() const { return watches_.size() + of_sets_.size() + standing_.size(); }
  // Nobody is told any more. One that was told is ignored.
  void Unwatch(Id id) { watches_.erase(id); }

  // More may be shown, or nothing any more.
  void Review();
  // The same after a change that has not moved the high watermark.
  void ReviewAll();
  // Reads are refused from now on.
  void WakeAll();

 private:
  struct Watcher {
    Offset offset;
    Callback<void()> changed;
    Isolation isolation;
  };
  bool IsDue(Offset offset, Isolation isolation) const;
  void Wake(Id id);
  bool IsOutdated(const StandingWatch& watch) const;
  void FireStanding();
  template <class Which>
  void WakeThose(Which which);

  LocalReplica& replica_;
  const Readable readable_;
  std::map<Id, Watcher> watches_;
  WatchList of_sets_;
  // Invariant: they have all seen the same range.
  std::vector<StandingWatch> standing_;
  Id last_ = 0;
  // The high watermark at the last review; the last stable offset moves with it alone.
  Offset told_to_;
  Lifetime lifetime_;
};

}  // namespace weir::partition
