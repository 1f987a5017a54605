// SPDX-License-Identifier: Apache-2.0
// An issuer's key, for tests: it signs whatever it is given.
#pragma once

#include <openssl/types.h>

#include <memory>
#include <string>
#include <string_view>

namespace weir::security {

class TokenSigner {
 public:
  // Generates a key for `algorithm`, such as "RS256", "PS256", "ES384" or "EdDSA".
  TokenSigner(std::string algorithm, std::string key_id, size_t rsa_bits = 2048);

  // The public key as a JSON object. `members`, such as R"("use":"enc",)", go in front.
  std::string Jwk(std::string_view members = "") const;
  std::string KeySet() const { return R"({"keys":[)" + Jwk() + "]}"; }

  // With the header that names this key and its algorithm.
  std::string Sign(std::string_view claims) const;
  std::string Sign(std::string_view header, std::string_view claims) const;

 private:
  std::string Parameter(const char* name) const;
  size_t NumberBytes() const;

  std::string algorithm_;
  std::string key_id_;
  std::shared_ptr<EVP_PKEY> key_;
};

}  // namespace weir::security
