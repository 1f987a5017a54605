// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <cstdint>
#include <string>

#include "common/metadata/security_records.h"
#include "common/security/admin/names.h"
#include "controller/decide/security/changes.h"
#include "controller/decide/security/limits.h"

namespace weir::decide {
namespace {

using security::DelegationToken;

// Bounds the entry that removes all tokens at once.
constexpr size_t kTokenIdBytesMax = 36;
// A century, so that no sum overflows.
constexpr int64_t kPeriodMsMax = int64_t{100} * 365 * 24 * 3600 * 1000;

WallTime Later(WallTime now, int64_t period_ms) {
  return {now.ms + std::min(period_ms, kPeriodMsMax)};
}

bool HasExpired(const DelegationToken& token, WallTime now) { return token.expires_at < now; }

TokenChanged TimesOf(const DelegationToken& token) {
  return {token.issued_at, token.expires_at, token.renewable_until};
}

// A node may still serve a user whose deletion is decided. That user must not leave a token behind.
bool IsRequesterDeleted(const security::State& state, const CreateToken& change) {
  if (change.requester_created_at == LogIndex(0)) return false;
  const std::string& principal = change.token.requester;
  const security::User* user = state.users.Find(principal.substr(principal.find(':') + 1));
  return user == nullptr || user->created_at != change.requester_created_at;
}

Answer<void> CheckTokenLimits(const security::State& state, const std::string& requester) {
  if (state.tokens.size() >= kClusterTokensMax) {
    return RefuseOverLimit("a cluster", kClusterTokensMax, "delegation tokens");
  }
  size_t requested = 0;
  for (const auto& [id, token] : state.tokens) requested += token.requester == requester ? 1 : 0;
  if (requested < kTokensPerRequesterMax) return {};
  return RefuseOverLimit("a requester", kTokensPerRequesterMax, "delegation tokens");
}

}  // namespace

Answer<Outcome> AddChange(Draft& draft, const CreateToken& change, WallTime now) {
  const security::State& state = draft.image().security;
  const bool is_id_free = !change.id.empty() && change.id.size() <= kTokenIdBytesMax &&
                          !state.tokens.Contains(change.id);
  if (!is_id_free || change.period_ms <= 0 || change.lifetime_ms <= 0) {
    return Refuse(ErrorCode::kInvalidRequest,
                  "a delegation token needs a new id, and a period and lifetime greater than 0");
  }
  RETURN_IF_ERROR(security::ValidateMember(change.token.owner));
  if (IsRequesterDeleted(state, change)) {
    return Refuse(ErrorCode::kDelegationTokenRequestNotAllowed, "the requester has been deleted");
  }
  RETURN_IF_ERROR(CheckTokenLimits(state, change.token.requester));
  DelegationToken token = change.token;
  token.issued_at = now;
  token.renewable_until = Later(now, change.lifetime_ms);
  token.expires_at = std::min(token.renewable_until, Later(now, change.period_ms));
  const metadata::v1::Record record = metadata::ToRecord(change.id, token);
  if (record.ByteSizeLong() > kTokenBytesMax) {
    return RefuseOverLimit("a delegation token", kTokenBytesMax, "bytes of renewers and groups");
  }
  draft.Add(record);
  return TimesOf(token);
}

Answer<Outcome> AddChange(Draft& draft, const SetTokenExpiry& change, WallTime now) {
  const DelegationToken* stored = draft.image().security.tokens.Find(change.id);
  if (stored == nullptr) {
    return Refuse(ErrorCode::kDelegationTokenNotFound, "there is no such delegation token");
  }
  DelegationToken token = *stored;
  if (!change.is_forced && token.owner != change.principal &&
      std::ranges::count(token.renewers, change.principal) == 0) {
    return Refuse(ErrorCode::kDelegationTokenOwnerMismatch,
                  "only the owner and the renewers of a delegation token can change its expiry");
  }
  if (change.period_ms < 0) {
    draft.Add(metadata::ToRemoveTokenRecord(change.id));
    return TokenChanged{token.issued_at, now, token.renewable_until};
  }
  if (HasExpired(token, now)) {
    return Refuse(ErrorCode::kDelegationTokenExpired,
                  "the delegation token has expired: create a new one");
  }
  token.expires_at = std::min(token.renewable_until, Later(now, change.period_ms));
  draft.Add(metadata::ToRecord(change.id, token));
  return TimesOf(token);
}

Answer<Outcome> AddChange(Draft& draft, const RemoveExpiredTokens& /*change*/, WallTime now) {
  const auto tokens = draft.image().security.tokens;
  for (const auto& [id, token] : tokens) {
    if (HasExpired(token, now)) draft.Add(metadata::ToRemoveTokenRecord(id));
  }
  return Decided{};
}

}  // namespace weir::decide
