// SPDX-License-Identifier: Apache-2.0
#include "storage/features/queues/share/core/locks.h"

#include <glog/logging.h>

namespace weir::share {

LockId Locks::Create(const std::string& member, Instant expiry) {
  ++last_;
  locks_.emplace_hint(locks_.end(), last_, Lock{member, expiry});
  expiries_.emplace(expiry, last_);
  return last_;
}

void Locks::Add(const Run& run) {
  Lock& lock = locks_.at(run.lock);
  lock.records += run.size();
  if (!lock.ranges.empty() && lock.ranges.back().second == run.first) {
    lock.ranges.back().second = run.end;
  } else {
    lock.ranges.emplace_back(run.first, run.end);
  }
}

void Locks::Remove(const Run& run) {
  const auto lock = locks_.find(run.lock);
  CHECK(lock != locks_.end());
  CHECK_GE(lock->second.records, run.size());
  lock->second.records -= run.size();
  if (lock->second.records > 0) return;
  expiries_.erase({lock->second.expiry, run.lock});
  locks_.erase(lock);
}

bool Locks::IsHeldBy(const Run& run, const std::string& member) const {
  return run.state == RecordState::kAcquired && locks_.at(run.lock).member == member;
}

std::vector<LockId> Locks::LocksOf(const std::string& member) const {
  std::vector<LockId> held;
  for (const auto& [id, lock] : locks_) {
    if (lock.member == member) held.push_back(id);
  }
  return held;
}

Instant Locks::next_expiry() const {
  return expiries_.empty() ? Instant::Never() : expiries_.begin()->first;
}

std::optional<LockId> Locks::FindExpired(Instant now) const {
  if (next_expiry() > now) return std::nullopt;
  return expiries_.begin()->second;
}

}  // namespace weir::share
