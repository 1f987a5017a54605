// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/read/remote_cache.h"

#include <glog/logging.h>

#include <algorithm>
#include <iterator>
#include <utility>

#include "storage/partition/words.h"

namespace weir::tier {
namespace {

constexpr Duration kExpiryCheckInterval = std::chrono::milliseconds(250);
// Before every protection ends.
constexpr Instant kDistantPast{INT64_MIN};

}  // namespace

RemoteCache::RemoteCache(host::Host host, int64_t budget_bytes, int64_t* used_bytes)
    : host_(host),
      budget_bytes_(budget_bytes),
      used_bytes_(*used_bytes),
      admit_soon_(host.strand, [this] { Admit(); }),
      admit_later_(host.strand, [this] { Admit(); }) {}

template <class Self>
auto RemoteCache::Covering(Self& self, const CacheKey& key) {
  const auto after = self.entries_.upper_bound(key);
  if (after == self.entries_.begin()) return self.entries_.end();
  const auto before = std::prev(after);
  const CacheKey& first = before->first;
  const bool covers = first.partition == key.partition && first.object == key.object &&
                      first.content == key.content &&
                      key.position - first.position < before->second.size;
  return covers ? before : self.entries_.end();
}

RemoteCache::Value RemoteCache::Find(const CacheKey& key) const {
  const auto entry = Covering(*this, key);
  return entry == entries_.end() ? nullptr : entry->second.value;
}

bool RemoteCache::Contains(const CacheKey& key) const {
  return Covering(*this, key) != entries_.end();
}

bool RemoteCache::ContainsPartOf(const PartitionId& partition, const ObjectId& object) const {
  const auto first = entries_.lower_bound({partition, object, CacheKey::Content::kManifest});
  return first != entries_.end() && first->first.partition == partition &&
         first->first.object == object;
}

bool RemoteCache::Join(Request& request) {
  const auto entry = Covering(*this, request.key);
  if (entry == entries_.end()) return false;
  if (!entry->second.value) {
    entry->second.waiters.push_back(std::move(request.done));
    return true;
  }
  if (!entry->second.rank.is_needed) SetRank(entry, false, host_.clock.Now());
  host_.strand.Post(
      [done = std::move(request.done), value = entry->second.value]() mutable { done(value); });
  return true;
}

void RemoteCache::LoadMetadata(Request request) {
  if (Join(request)) return;
  Evict(request.size, kDistantPast);
  Start(std::move(request), true);
}

void RemoteCache::LoadRecords(Request request, Instant waiting_since) {
  if (Join(request)) return;
  // Unread records are evicted a turn later, because the same fetch may be about to ask for them.
  if (queue_.empty() && Evict(request.size, kDistantPast)) return Start(std::move(request), false);
  queue_.emplace(waiting_since, Queued{std::move(request), host_.clock.Now() + kQueuedMax});
  admit_soon_.Ask();
}

bool RemoteCache::Prefetch(Request request) {
  if (Join(request)) return true;
  if (!queue_.empty()) return false;
  const Instant abandoned = host_.clock.Now() - kAbandonedAfter;
  while (needed_bytes_ + static_cast<int64_t>(request.size) > read_ahead_bytes()) {
    const auto oldest = FirstNeeded();
    if (oldest == ranks_.end() || oldest->first.time > abandoned) return false;
    Erase(entries_.find(oldest->second));
  }
  if (!Evict(request.size, abandoned)) return false;
  Start(std::move(request), false);
  return true;
}

void RemoteCache::Admit() {
  const Instant now = host_.clock.Now();
  while (!queue_.empty()) {
    Request& request = queue_.begin()->second.request;
    if (!Join(request)) {
      // With nothing left to wait for, even a batch that is larger than the budget is read.
      if (!Evict(request.size, now) && needed_bytes_ > 0) break;
      Start(std::move(request), false);
    }
    queue_.erase(queue_.begin());
  }
  if (now >= next_expiry_check_) ExpireQueued(now);
  const auto oldest = FirstNeeded();
  const Instant evictable = oldest == ranks_.end() ? Instant::Never() : oldest->first.time;
  admit_later_.Set(queue_.empty() ? Instant::Never() : std::min(next_expiry_check_, evictable));
}

void RemoteCache::ExpireQueued(Instant now) {
  next_expiry_check_ = now + kExpiryCheckInterval;
  for (auto queued = queue_.begin(); queued != queue_.end();) {
    if (queued->second.expiry > now) {
      ++queued;
      continue;
    }
    partition::AnswerLater<Result<Value>>(
        host_.strand, std::move(queued->second.request.done),
        Fail(Error::Kind::kInUse, "the cache for remote reads is full"));
    queued = queue_.erase(queued);
  }
}

void RemoteCache::Start(Request request, bool is_metadata) {
  const auto entry =
      entries_.emplace(request.key, Entry{.size = request.size, .is_metadata = is_metadata}).first;
  entry->second.waiters.push_back(std::move(request.done));
  SetRank(entry, true, Instant::Never());
  used_bytes_ += static_cast<int64_t>(request.size);
  request.download(lifetime_.Bind([this, key = request.key](Result<Downloaded> downloaded) {
    Finish(key, std::move(downloaded));
  }));
}

void RemoteCache::Finish(const CacheKey& key, Result<Downloaded> downloaded) {
  const auto found = entries_.find(key);
  CHECK(found != entries_.end());
  Entry& entry = found->second;
  used_bytes_ -= static_cast<int64_t>(entry.size);
  std::vector<Done> waiters = std::exchange(entry.waiters, {});
  Result<Value> result;
  if (downloaded) {
    result = entry.value = Charged(std::move(downloaded->value), downloaded->bytes);
    const Instant now = host_.clock.Now();
    SetRank(found, !entry.is_metadata, entry.is_metadata ? now : now + kUnreadProtection);
    Evict(0, kDistantPast);
  } else {
    result = std::unexpected(std::move(downloaded.error()));
    Erase(found);
  }
  if (!queue_.empty()) admit_soon_.Ask();
  for (Done& done : waiters) done(result);
}

RemoteCache::Value RemoteCache::Charged(Value value, int64_t bytes) {
  used_bytes_ += bytes;
  auto release = lifetime_.Bind([this, bytes] {
    used_bytes_ -= bytes;
    if (!queue_.empty()) admit_soon_.Ask();
  });
  const void* address = value.get();
  return {address, [value = std::move(value), release](const void*) mutable {
            value = nullptr;
            release();
          }};
}

// Returns whether `bytes` more fit. It spares what is protected beyond `protected_until`.
bool RemoteCache::Evict(uint64_t bytes, Instant protected_until) {
  while (used_bytes_ + static_cast<int64_t>(bytes) > budget_bytes_) {
    if (ranks_.empty()) return false;
    const auto& [rank, key] = *ranks_.begin();
    if (rank.is_needed && rank.time > protected_until) return false;
    Erase(entries_.find(key));
  }
  return true;
}

void RemoteCache::MarkAboutToBeRead(const CacheKey& key) {
  const auto entry = Covering(*this, key);
  CHECK(entry != entries_.end());
  const Rank rank = entry->second.rank;
  const Instant now = host_.clock.Now();
  if (!rank.is_needed) return SetRank(entry, false, now);
  // Only once, or a client that never takes these records could keep others out for ever.
  if (rank.time >= now + kPartlyReadProtection) return;
  if (!std::exchange(entry->second.is_renewed, true)) {
    SetRank(entry, true, now + kPartlyReadProtection);
  }
}

void RemoteCache::MarkPartlyRead(const CacheKey& key) {
  const auto entry = Covering(*this, key);
  CHECK(entry != entries_.end());
  const Rank rank = entry->second.rank;
  const Instant now = host_.clock.Now();
  // Reads never extend the protection, or a slow reader could keep others out for ever.
  SetRank(entry, rank.is_needed,
          rank.is_needed ? std::min(rank.time, now + kPartlyReadProtection) : now);
  if (!queue_.empty()) admit_soon_.Ask();
}

void RemoteCache::MarkRead(const CacheKey& key) {
  const auto entry = Covering(*this, key);
  CHECK(entry != entries_.end());
  SetRank(entry, false, host_.clock.Now());
  if (!queue_.empty()) admit_soon_.Ask();
}

Bytes RemoteCache::Lend(const CacheKey& key, const Bytes& slice) {
  const auto found = Covering(*this, key);
  CHECK(found != entries_.end());
  Entry& entry = found->second;
  if (auto loan = entry.loan.lock()) return {std::move(loan), slice.view()};
  const auto bytes = static_cast<int64_t>(entry.size);
  if (lent_bytes_ + bytes > budget_bytes_ / 4) return Bytes::FromString(slice.ToString());
  lent_bytes_ += bytes;
  Callback<void()> returned =
      lifetime_.Bind([this, bytes, value = entry.value] { lent_bytes_ -= bytes; });
  std::shared_ptr<const void> loan(
      entry.value.get(),
      [&strand = host_.strand, returned = std::move(returned)](const void*) mutable {
        strand.Post(std::exchange(returned, nullptr));
      });
  entry.loan = loan;
  return {std::move(loan), slice.view()};
}

void RemoteCache::SetRank(Entries::iterator entry, bool is_needed, Instant time) {
  Entry& ranked = entry->second;
  Unrank(ranked);
  ranked.rank = {is_needed, time, ++last_sequence_};
  ranks_.emplace(ranked.rank, entry->first);
  if (is_needed && !ranked.is_metadata) needed_bytes_ += static_cast<int64_t>(ranked.size);
}

void RemoteCache::Unrank(const Entry& entry) {
  ranks_.erase(entry.rank);
  if (entry.rank.is_needed && !entry.is_metadata) needed_bytes_ -= static_cast<int64_t>(entry.size);
}

void RemoteCache::Erase(Entries::iterator entry) {
  Unrank(entry->second);
  entries_.erase(entry);
}

std::map<RemoteCache::Rank, CacheKey>::const_iterator RemoteCache::FirstNeeded() const {
  return ranks_.lower_bound({.is_needed = true, .time = kDistantPast});
}

}  // namespace weir::tier
