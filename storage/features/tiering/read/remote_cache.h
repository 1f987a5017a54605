// SPDX-License-Identifier: Apache-2.0
// One shard's memory for what it downloads from the bucket. An entry counts against the budget from
// the start of its download until the last reference to it is gone. One strand; no callback comes
// within a call.
//
// A download that a reader waits for may use all of the budget, and queues if that is full.
// Read-ahead may use two thirds, and never queues. Records that nobody has read yet are protected
// from eviction for a while, so that many readers take turns instead of evicting each other.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/callback.h"
#include "common/base/error.h"
#include "common/base/ids.h"
#include "common/host/deadline_timer.h"
#include "common/host/host.h"
#include "common/host/once_per_turn.h"
#include "storage/features/tiering/core/keys.h"

namespace weir::tier {

// A position in an object.
struct CacheKey {
  enum class Content : uint8_t { kManifest, kIndex, kRecords };

  PartitionId partition;
  ObjectId object;
  Content content = Content::kRecords;
  uint64_t position = 0;
  auto operator<=>(const CacheKey&) const = default;
};

class RemoteCache {
 public:
  // The last reference must be dropped on the strand.
  using Value = std::shared_ptr<const void>;
  struct Downloaded {
    Value value;
    int64_t bytes;
  };
  using Download = Callback<void(Callback<void(Result<Downloaded>)>)>;
  using Done = Callback<void(Result<Value>)>;

  struct Request {
    CacheKey key;
    // The entry answers for this many positions from the key on, and reserves as many bytes.
    uint64_t size = 0;
    Download download;
    Done done;
  };

  // A queued request fails with kInUse after this long. A reader that is still there repeats it
  // with the same `waiting_since`, and so keeps its place.
  static constexpr Duration kQueuedMax = std::chrono::seconds(1);
  // How long records are safe from eviction before their first read, and after it.
  static constexpr Duration kUnreadProtection = std::chrono::seconds(2);
  static constexpr Duration kPartlyReadProtection = std::chrono::milliseconds(500);
  // Read-ahead evicts unread records only this long after their protection has ended.
  static constexpr Duration kAbandonedAfter = std::chrono::seconds(15);

  // `used_bytes` outlives it, and always holds what is counted against the budget.
  RemoteCache(host::Host host, int64_t budget_bytes, int64_t* used_bytes);

  // Null if it is absent or being downloaded.
  Value Find(const CacheKey& key) const;
  // Also true while it is being downloaded.
  bool Contains(const CacheKey& key) const;
  bool ContainsPartOf(const PartitionId& partition, const ObjectId& object) const;

  // These share the download of an entry that covers the key, if there is one.
  // Manifests and indexes are small, and never queue.
  void LoadMetadata(Request request);
  void LoadRecords(Request request, Instant waiting_since);
  // False if there is no memory for it, and `done` is then never called.
  bool Prefetch(Request request);

  // A reader has found the entry's records, has taken some of them, or has reached their end.
  void MarkAboutToBeRead(const CacheKey& key);
  void MarkPartlyRead(const CacheKey& key);
  void MarkRead(const CacheKey& key);

  // `slice` of the entry at `key`, for a response that may end on any thread. It is a copy once
  // responses hold a quarter of the budget, so clients that do not read cannot block the cache.
  Bytes Lend(const CacheKey& key, const Bytes& slice);

  int64_t read_ahead_bytes() const { return budget_bytes_ / 3 * 2; }

 private:
  // The order of eviction.
  struct Rank {
    // It is being downloaded, or has records that a reader is expected to come for.
    bool is_needed = false;
    // When it was last used; if it is needed, when its protection ends.
    Instant time;
    uint64_t sequence = 0;
    auto operator<=>(const Rank&) const = default;
  };
  struct Entry {
    uint64_t size = 0;
    bool is_metadata = false;
    // Its protection has been extended.
    bool is_renewed = false;
    // Null while it is being downloaded.
    Value value = nullptr;
    std::vector<Done> waiters = {};
    Rank rank = {};
    std::weak_ptr<const void> loan = {};
  };
  using Entries = std::map<CacheKey, Entry>;
  struct Queued {
    Request request;
    Instant expiry;
  };

  template <class Self>
  static auto Covering(Self& self, const CacheKey& key);
  bool Join(Request& request);
  void Start(Request request, bool is_metadata);
  void Finish(const CacheKey& key, Result<Downloaded> downloaded);
  void Admit();
  void ExpireQueued(Instant now);

  Value Charged(Value value, int64_t bytes);
  bool Evict(uint64_t bytes, Instant protected_until);
  void SetRank(Entries::iterator entry, bool is_needed, Instant time);
  void Unrank(const Entry& entry);
  void Erase(Entries::iterator entry);
  std::map<Rank, CacheKey>::const_iterator FirstNeeded() const;

  const host::Host host_;
  const int64_t budget_bytes_;
  int64_t& used_bytes_;
  // Of the entries with records whose rank is_needed, and of those that responses hold.
  int64_t needed_bytes_ = 0;
  int64_t lent_bytes_ = 0;
  Entries entries_;
  std::map<Rank, CacheKey> ranks_;
  uint64_t last_sequence_ = 0;
  // By how long their readers have waited.
  std::multimap<Instant, Queued> queue_;
  host::OncePerTurn admit_soon_;
  host::DeadlineTimer admit_later_;
  Instant next_expiry_check_;
  Lifetime lifetime_;
};

}  // namespace weir::tier
