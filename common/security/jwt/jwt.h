// SPDX-License-Identifier: Apache-2.0
// Validates a signed JSON Web Token (RFC 7519). There is no mode without a signature, an issuer
// and an audience, and keys come from the key set alone, never from the token. Pure.
#pragma once

#include <cstdint>
#include <string_view>

#include "common/base/error_code.h"
#include "common/base/time.h"
#include "common/security/identity.h"
#include "common/security/jwt/key_set.h"
#include "common/security/settings.h"

namespace weir::security {

// How far the issuer's clock and ours may differ.
inline constexpr int64_t kClockSkewMs = 30'000;

// RESOURCE_NOT_FOUND if the token names a key that `keys` lacks; else SASL_AUTHENTICATION_FAILED.
Answer<Identity> ValidateJwt(std::string_view token, const JsonWebKeySet& keys,
                             const OAuthSettings& settings, WallTime now);

// Whether the token that gave `identity` is past its expiry and the clock skew.
inline bool HasJwtExpired(const Identity& identity, WallTime now) {
  return now.ms - kClockSkewMs >= identity.expires_at.value_or(WallTime()).ms;
}

}  // namespace weir::security
