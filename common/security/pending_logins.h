// SPDX-License-Identifier: Apache-2.0
// Bounds the connections of one shard that have not authenticated yet. At the limit a newcomer
// displaces the stalest connection of the busiest address, so strangers who hold connections open
// cannot lock others out. Among equals only one that has stalled is displaced; otherwise a storm of
// reconnecting clients would abort each other's logins for ever. Pure.
#pragma once

#include <chrono>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "common/base/time.h"

namespace weir::security {

class PendingLogins {
 public:
  static constexpr Duration kStalledAfter = std::chrono::seconds(1);

  struct Admission {
    bool is_admitted = false;
    // Removed here; the caller closes it.
    std::optional<uint32_t> displaced = {};
  };

  // One address gets half of `limit`, rounded up.
  Admission Add(uint32_t connection, const std::string& address, size_t limit, Instant now);
  // It has taken a step of its login. Both ignore a connection that is not pending.
  void Touch(uint32_t connection, Instant now);
  void Remove(uint32_t connection);

  size_t size() const { return entries_.size(); }

 private:
  struct Entry {
    std::string address;
    Instant active_at;
  };
  // An address's connections, stalest first.
  using Connections = std::set<std::pair<Instant, uint32_t>>;
  // Orders addresses: most connections first, then by their stalest one.
  struct Rank {
    int64_t negated_count = 0;
    Instant active_at;
    uint32_t stalest = 0;
    auto operator<=>(const Rank&) const = default;
  };

  static Rank RankOf(const Connections& connections);
  void Insert(uint32_t connection, const std::string& address, Instant now);

  std::map<uint32_t, Entry> entries_;
  // Invariant: none is empty, and each has its rank in `ranks_`.
  std::map<std::string, Connections> by_address_;
  std::set<Rank> ranks_;
};

}  // namespace weir::security
