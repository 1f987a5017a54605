// SPDX-License-Identifier: Apache-2.0
// The login sessions of one node, bounded in time and in number. Pure.
#pragma once

#include <chrono>
#include <cstddef>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/time.h"
#include "common/security/identity.h"

namespace weir::access {

struct Session {
  std::shared_ptr<const security::Identity> identity;
  // After a login by password: the user's SCRAM keys at that time, sorted.
  std::vector<std::string> password_keys = {};
};

class SessionStore {
 public:
  static constexpr Duration kIdleMax = std::chrono::hours(1);
  static constexpr Duration kLifetimeMax = std::chrono::hours(12);
  // At either limit, a new session replaces the least recently used one.
  static constexpr size_t kSessionsMax = 4096;
  static constexpr size_t kSessionsPerUserMax = 16;

  void Add(std::string_view id, Session session, Instant now);
  // Restarts its idle time. Null if it is unknown or has expired. Valid until the next change.
  const Session* Use(std::string_view id, Instant now);
  void Remove(std::string_view id);

 private:
  struct Entry {
    Session session;
    Instant created_at;
    Instant used_at;

    bool HasExpired(Instant now) const;
  };

  // Among those of `principal`, or among all if it is empty.
  void EvictIfFull(std::string_view principal, size_t limit);

  // By the SHA-256 of the id, so that the time of a lookup says nothing about an id.
  std::map<std::string, Entry> entries_;
};

}  // namespace weir::access
