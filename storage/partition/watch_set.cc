// SPDX-License-Identifier: Apache-2.0
#include "storage/partition/watch_set.h"

#include <utility>

namespace weir::partition {

void WatchLink::MoveBefore(WatchLink& other) {
  Unlink();
  previous = other.previous;
  next = &other;
  previous->next = this;
  other.previous = this;
}

void WatchLink::Unlink() {
  previous->next = next;
  next->previous = previous;
  previous = next = this;
}

WatchSet::WatchSet(size_t size, Isolation isolation, std::function<void(size_t place)> changed)
    : isolation_(isolation), changed_(std::move(changed)), links_(size) {}

void WatchSet::Clear() {
  for (WatchLink& link : links_) link.Unlink();
}

void WatchList::Add(WatchSet& set, size_t place, Offset offset) {
  WatchLink& link = set.links_.at(place);
  link.set = &set;
  link.offset = offset;
  link.MoveBefore(head_);
}

void WatchList::Wake(const std::function<bool(Offset, Isolation)>& is_due) {
  // A set that is told may add and remove watches, also some that are due.
  WatchLink due;
  for (WatchLink* next = head_.next; next != &head_;) {
    WatchLink& link = *std::exchange(next, next->next);
    if (is_due(link.offset, link.set->isolation_)) link.MoveBefore(due);
  }
  while (due.next != &due) {
    WatchLink& link = *due.next;
    link.Unlink();
    link.set->changed_(static_cast<size_t>(&link - link.set->links_.data()));
  }
}

size_t WatchList::size() const {
  size_t size = 0;
  for (const WatchLink* link = head_.next; link != &head_; link = link->next) ++size;
  return size;
}

}  // namespace weir::partition
