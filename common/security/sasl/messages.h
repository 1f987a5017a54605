// SPDX-License-Identifier: Apache-2.0
// Parsers for what a client presents: the messages of SCRAM (RFC 5802), PLAIN (RFC 4616) and
// OAUTHBEARER (RFC 7628), and the HTTP header "authorization". A refusal never quotes a secret.
// Pure.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <variant>

#include "common/base/error_code.h"

namespace weir::security {

// Of a message of SCRAM or PLAIN.
inline constexpr size_t kPasswordMessageBytesMax = 4096;
// Of a message that carries a JSON Web Token or a Kerberos ticket.
inline constexpr size_t kTokenMessageBytesMax = 64 << 10;

struct ScramClientFirst {
  std::string user;
  std::string nonce;
  // The extension tokenauth=true: `user` is the id of a delegation token.
  bool is_token = false;
  // The message's two parts as they were sent.
  std::string gs2_header;
  std::string bare;
};

struct ScramClientFinal {
  std::string gs2_header;
  std::string nonce;
  std::string proof;
  // As it was sent.
  std::string without_proof;
};

struct PasswordLogin {
  std::string user;
  std::string password;
};

struct BearerLogin {
  std::string token;
  // The name that the client expects to get; may be empty.
  std::string authorization_id;
};

Answer<ScramClientFirst> ParseScramClientFirst(std::string_view message);
Answer<ScramClientFinal> ParseScramClientFinal(std::string_view message);
Answer<PasswordLogin> ParsePlain(std::string_view message);
Answer<BearerLogin> ParseOAuthBearer(std::string_view message);
// "Basic" (RFC 7617) or "Bearer" (RFC 6750).
Answer<std::variant<PasswordLogin, BearerLogin>> ParseAuthorization(std::string_view header);

}  // namespace weir::security
