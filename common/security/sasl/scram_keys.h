// SPDX-License-Identifier: Apache-2.0
// The key derivation of SCRAM (RFC 5802, section 3). A password is its UTF-8 bytes, without
// SASLprep, as in Kafka. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "common/security/state.h"

namespace weir::security {

inline constexpr int32_t kScramIterationsMin = 4096;
inline constexpr int32_t kScramIterationsMax = 16384;

// "SCRAM-SHA-256" or "SCRAM-SHA-512".
std::string_view NameOf(ScramMechanism mechanism);

// With the mechanism's hash function.
std::string Hash(ScramMechanism mechanism, std::string_view text);
std::string Hmac(ScramMechanism mechanism, std::string_view key, std::string_view text);
// Combines a client key and a signature into a proof, and back. Both have the same length.
std::string Xor(std::string_view a, std::string_view b);

// Takes milliseconds: call it on a work thread.
std::string SaltPassword(ScramMechanism mechanism, std::string_view password, std::string_view salt,
                         int32_t iterations);
ScramKeys KeysOf(ScramMechanism mechanism, std::string_view salted_password);

// The HMAC of a delegation token. Its base64 form is the token's SCRAM password.
std::string DelegationTokenHmac(std::string_view secret, std::string_view token_id);

// In a time that depends on the lengths alone.
bool AreSecretsEqual(std::string_view a, std::string_view b);

}  // namespace weir::security
