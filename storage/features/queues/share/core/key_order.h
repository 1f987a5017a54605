// SPDX-License-Identifier: Apache-2.0
// The queue of each key's records, for order by key. A record keeps its place until its end is
// durable, because a new leader would otherwise deliver it again beside the next one. Pure.
#pragma once

#include <cstddef>
#include <optional>
#include <utility>

#include "common/collections/compact_queue.h"
#include "storage/features/queues/share/core/chunked_set.h"
#include "storage/features/queues/share/core/dirty_pages.h"
#include "storage/features/queues/share/core/run.h"

namespace weir::share {

class KeyOrder {
 public:
  using Place = std::pair<KeyHash, Offset>;

  bool empty() const { return places_.empty(); }
  // The last record of some key.
  Place back() const { return places_.back(); }

  std::optional<Offset> FirstOf(KeyHash key) const {
    const Place* first = places_.LowerBound({key, Offset(0)});
    return first && first->first == key ? std::optional(first->second) : std::nullopt;
  }

  void Add(Place place) { places_.Insert(place); }
  void Remove(Place place) { places_.Erase(place); }

  // The record was finished by the change `version`.
  void Finish(Place place, Version version) { finished_.push_back({place, version}); }

  bool HasFinished(Version durable) const {
    return !finished_.empty() && finished_.begin()->version <= durable;
  }

  // Removes the record that was finished first, and returns its key.
  KeyHash RemoveFinished() {
    const Place place = finished_.front().place;
    finished_.pop_front();
    Remove(place);
    return place.first;
  }

  // As in ChunkedSet.
  size_t estimated_bytes() const { return places_.estimated_bytes(); }
  size_t allocated_bytes() const {
    return places_.allocated_bytes() + finished_.capacity() * sizeof(Finished);
  }

 private:
  struct Finished {
    Place place;
    Version version;
  };

  ChunkedSet<Place> places_;
  CompactQueue<Finished> finished_;
};

}  // namespace weir::share
