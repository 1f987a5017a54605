// SPDX-License-Identifier: Apache-2.0
#include "common/security/pending_logins.h"

namespace weir::security {

PendingLogins::Admission PendingLogins::Add(uint32_t connection, const std::string& address,
                                            size_t limit, Instant now) {
  const auto known = by_address_.find(address);
  const int64_t own = known == by_address_.end() ? 0 : std::ssize(known->second);
  const bool is_address_full = own > 0 && std::cmp_greater_equal(2 * own, limit);
  std::optional<uint32_t> displaced;
  if (is_address_full || (!entries_.empty() && entries_.size() >= limit)) {
    const Rank rival = is_address_full ? RankOf(known->second) : *ranks_.begin();
    const bool has_more = -rival.negated_count > own + 1;
    if (!has_more && now < rival.active_at + kStalledAfter) return {};
    displaced = rival.stalest;
    Remove(rival.stalest);
  }
  Insert(connection, address, now);
  return {.is_admitted = true, .displaced = displaced};
}

void PendingLogins::Touch(uint32_t connection, Instant now) {
  const auto entry = entries_.find(connection);
  if (entry == entries_.end()) return;
  const std::string address = entry->second.address;
  Remove(connection);
  Insert(connection, address, now);
}

void PendingLogins::Remove(uint32_t connection) {
  const auto entry = entries_.extract(connection);
  if (!entry) return;
  Connections& connections = by_address_.at(entry.mapped().address);
  ranks_.erase(RankOf(connections));
  connections.erase({entry.mapped().active_at, connection});
  if (connections.empty()) {
    by_address_.erase(entry.mapped().address);
  } else {
    ranks_.insert(RankOf(connections));
  }
}

PendingLogins::Rank PendingLogins::RankOf(const Connections& connections) {
  return {-std::ssize(connections), connections.begin()->first, connections.begin()->second};
}

void PendingLogins::Insert(uint32_t connection, const std::string& address, Instant now) {
  entries_[connection] = {address, now};
  Connections& connections = by_address_[address];
  if (!connections.empty()) ranks_.erase(RankOf(connections));
  connections.insert({now, connection});
  ranks_.insert(RankOf(connections));
}

}  // namespace weir::security
