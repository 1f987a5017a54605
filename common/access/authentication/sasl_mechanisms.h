// SPDX-License-Identifier: Apache-2.0
// The SASL mechanisms that Weir has, by their registered names.
#pragma once

#include <array>
#include <memory>
#include <string>
#include <string_view>

#include "common/access/authentication/sasl_exchange.h"
#include "common/access/authentication/verifiers.h"

namespace weir::access {

inline constexpr std::string_view kPlain = "PLAIN";
inline constexpr std::string_view kScramSha256 = "SCRAM-SHA-256";
inline constexpr std::string_view kScramSha512 = "SCRAM-SHA-512";
inline constexpr std::string_view kOAuthBearer = "OAUTHBEARER";
inline constexpr std::string_view kGssapi = "GSSAPI";
inline constexpr std::array kSaslMechanisms = {kPlain, kScramSha256, kScramSha512, kOAuthBearer,
                                               kGssapi};

// `mechanism` is one of those. `verifiers` outlives every call of the exchange.
std::unique_ptr<SaslExchange> NewSaslExchange(std::string_view mechanism, Verifiers& verifiers,
                                              std::string address);

}  // namespace weir::access
