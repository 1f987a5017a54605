// SPDX-License-Identifier: Apache-2.0
#include "common/access/session/session_store.h"

#include <utility>

#include "common/security/sasl/scram_keys.h"

namespace weir::access {
namespace {

std::string DigestOf(std::string_view id) {
  return security::Hash(security::ScramMechanism::kSha256, id);
}

}  // namespace

bool SessionStore::Entry::HasExpired(Instant now) const {
  return now >= used_at + kIdleMax || now >= created_at + kLifetimeMax;
}

void SessionStore::Add(std::string_view id, Session session, Instant now) {
  std::erase_if(entries_, [now](const auto& each) { return each.second.HasExpired(now); });
  EvictIfFull(session.identity->principal, kSessionsPerUserMax);
  EvictIfFull("", kSessionsMax);
  entries_.insert_or_assign(DigestOf(id), Entry{std::move(session), now, now});
}

const Session* SessionStore::Use(std::string_view id, Instant now) {
  const auto found = entries_.find(DigestOf(id));
  if (found == entries_.end() || found->second.HasExpired(now)) return nullptr;
  found->second.used_at = now;
  return &found->second.session;
}

void SessionStore::Remove(std::string_view id) { entries_.erase(DigestOf(id)); }

void SessionStore::EvictIfFull(std::string_view principal, size_t limit) {
  if (entries_.size() < limit) return;
  size_t count = 0;
  auto oldest = entries_.end();
  for (auto each = entries_.begin(); each != entries_.end(); ++each) {
    if (!principal.empty() && each->second.session.identity->principal != principal) continue;
    if (++count == 1 || each->second.used_at < oldest->second.used_at) oldest = each;
  }
  if (count >= limit) entries_.erase(oldest);
}

}  // namespace weir::access
