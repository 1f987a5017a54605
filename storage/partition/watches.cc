// SPDX-License-Identifier: Apache-2.0
#include "storage/partition/watches.h"

#include <utility>
#include <vector>

namespace weir::partition {

Watches::Id Watches::Watch(Offset offset, Callback<void()> changed, Isolation isolation) {
  const Id id = ++last_;
  auto at = watches_.emplace(id, Watcher{offset, std::move(changed), isolation}).first;
  if (IsDue(at->second)) replica_.host.strand.Post(lifetime_.Bind([this, id] { Wake(id); }));
  return id;
}

bool Watches::IsDue(const Watcher& watcher) const {
  return !readable_.MayShow() || watcher.offset < readable_.end(watcher.isolation);
}

void Watches::Wake(Id id) {
  auto watcher = watches_.extract(id);
  if (!watcher.empty()) watcher.mapped().changed();
}

void Watches::Review() {
  if (!readable_.MayShow()) return WakeAll();
  // Also where nobody watches: it may fall, and come back.
  const Offset end = readable_.end(Isolation::kUncommitted);
  if (std::exchange(told_to_, end) == end) return;
  WakeThose([this](const Watcher& watcher) { return IsDue(watcher); });
}

void Watches::WakeAll() {
  WakeThose([](const Watcher&) { return true; });
}

// One that is told may end the watches of others.
template <class Which>
void Watches::WakeThose(Which which) {
  std::vector<Id> due;
  for (const auto& [id, watcher] : watches_) {
    if (which(watcher)) due.push_back(id);
  }
  for (Id id : due) Wake(id);
}

}  // namespace weir::partition
