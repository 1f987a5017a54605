// SPDX-License-Identifier: Apache-2.0
// The share sessions (KIP-932) of one shard's connections. A session remembers which partitions a
// member fetches, and orders its requests by an epoch. It belongs to the connection that opened it,
// so it does not matter which shard has which connection. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <random>
#include <string>
#include <vector>

#include "common/base/error_code.h"
#include "common/base/ids.h"
#include "storage/broker/share/share_partitions.h"
#include "storage/kafka/requests/share/held_records.h"

namespace weir::kafka {

inline constexpr int32_t kOpeningShareEpoch = 0;
inline constexpr int32_t kClosingShareEpoch = -1;

struct ShareSessionBounds {
  // Of one session, and of one request.
  size_t partitions = 10'000;
  // Of all sessions.
  size_t bytes = size_t{32} << 20;
};

class ShareSessions {
 public:
  struct Key {
    // Only compared.
    const void* connection = nullptr;
    std::string group;
    std::string member;
    auto operator<=>(const Key&) const = default;
  };

  struct Session {
    // The holder of the session's locks. Its id is unique to the session, so that the late end of a
    // member's old connection does not release what the member has acquired on a new one.
    share::Member holder;
    // Invariant: sorted and distinct.
    std::vector<PartitionId> partitions = {};
    int32_t next_epoch = 1;
    // Counts fetches. The epoch would not do, because acknowledgements advance it too.
    size_t rotation = 0;
    // Since the last fetch.
    bool has_new_partitions = false;
    HeldRecords held = {};

    // The rest is the adapter's. The group's lock duration, as of that metadata.
    int32_t lock_duration_ms = 0;
    LogIndex lock_duration_index = LogIndex(0);
    std::shared_ptr<const void> connection_watch = {};
    std::shared_ptr<const void> waiting_fetch = {};
  };

  explicit ShareSessions(uint64_t seed, ShareSessionBounds bounds = {})
      : random_(seed), bounds_(bounds) {}

  // A call that fails changes nothing. A session's address is stable until it is closed.

  // Opening a session again restarts its epochs and keeps its locks. SHARE_SESSION_LIMIT_REACHED.
  Answer<Session*> Open(const Key& key, std::vector<PartitionId> partitions, size_t sessions_max);
  // For any later request, the closing one included. SHARE_SESSION_NOT_FOUND,
  // INVALID_SHARE_SESSION_EPOCH or SHARE_SESSION_LIMIT_REACHED. A partition in both lists is
  // removed.
  Answer<Session*> Continue(const Key& key, int32_t epoch, std::vector<PartitionId> added = {},
                            std::vector<PartitionId> forgotten = {});
  std::optional<Session> Close(const Key& key);

  // Null if there is none.
  Session* Find(const Key& key);
  size_t size() const { return sessions_.size(); }
  const ShareSessionBounds& bounds() const { return bounds_; }

 private:
  Answer<void> CheckBounds(size_t partition_count, size_t bytes) const;
  Answer<void> SetPartitions(Session& session, std::vector<PartitionId> partitions);

  std::mt19937_64 random_;
  const ShareSessionBounds bounds_;
  std::map<Key, Session> sessions_;
  // Invariant: the memory of all sessions.
  size_t bytes_ = 0;
};

}  // namespace weir::kafka
