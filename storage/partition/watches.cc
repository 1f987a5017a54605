// SPDX-License-Identifier: Apache-2.0
#include "storage/partition/watches.h"

#include <utility>
#include <vector>

namespace weir::partition {

Watches::Id Watches::Watch(Offset offset, Callback<void()> changed, Isolation isolation) {
  const Id id = ++last_;
  watches_.emplace(id, Watcher{offset, std::move(changed), isolation});
  if (IsDue(offset, isolation)) replica_.host.strand.Post(lifetime_.Bind([this, id] { Wake(id); }));
  return id;
}

bool Watches::Watch(Offset offset, WatchSet& set, size_t place) {
  if (IsDue(offset, set.isolation())) return false;
  of_sets_.Add(set, place, offset);
  return true;
}

void Watches::Watch(StandingWatch watch) {
  if (IsOutdated(watch)) return watch.Fire();
  if (!standing_.empty() && standing_.front().seen != watch.seen) FireStanding();
  // On a partition that never changes, nothing else removes those that their readers have ended.
  if (standing_.size() == standing_.capacity()) {
    std::erase_if(standing_, [](const StandingWatch& each) { return each.changed.expired(); });
    standing_.reserve(2 * standing_.size());
  }
  standing_.push_back(std::move(watch));
}

bool Watches::IsOutdated(const StandingWatch& watch) const {
  return !readable_.MayShow() ||
         watch.seen != ShownRange{replica_.log_start(), replica_.rules->high_watermark()};
}

void Watches::FireStanding() {
  for (const StandingWatch& watch : std::exchange(standing_, {})) watch.Fire();
}

bool Watches::IsDue(Offset offset, Isolation isolation) const {
  return !readable_.MayShow() || readable_.Prepare(offset, isolation);
}

void Watches::Wake(Id id) {
  auto watcher = watches_.extract(id);
  if (!watcher.empty()) watcher.mapped().changed();
}

void Watches::Review() {
  if (!readable_.MayShow()) return WakeAll();
  if (!standing_.empty() && IsOutdated(standing_.front())) FireStanding();
  // Also where nobody watches: it may fall, and come back.
  const Offset end = readable_.end(Isolation::kUncommitted);
  if (std::exchange(told_to_, end) == end) return;
  ReviewAll();
}

void Watches::ReviewAll() {
  WakeThose([this](Offset offset, Isolation isolation) { return IsDue(offset, isolation); });
}

void Watches::WakeAll() {
  FireStanding();
  WakeThose([](Offset, Isolation) { return true; });
}

// One that is told may end the watches of others.
template <class Which>
void Watches::WakeThose(Which which) {
  std::vector<Id> due;
  for (const auto& [id, watcher] : watches_) {
    if (which(watcher.offset, watcher.isolation)) due.push_back(id);
  }
  for (Id id : due) Wake(id);
  of_sets_.Wake(which);
}

}  // namespace weir::partition
