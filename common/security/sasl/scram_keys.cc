// SPDX-License-Identifier: Apache-2.0
#include "common/security/sasl/scram_keys.h"

#include <glog/logging.h>
#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>

#include <algorithm>
#include <functional>

#include "common/security/sasl/octets.h"

namespace weir::security {
namespace {

const EVP_MD* DigestOf(ScramMechanism mechanism) {
  return mechanism == ScramMechanism::kSha512 ? EVP_sha512() : EVP_sha256();
}

std::string DigestBuffer(ScramMechanism mechanism) {
  std::string buffer(static_cast<size_t>(EVP_MD_get_size(DigestOf(mechanism))), '\0');
  return buffer;
}

}  // namespace

std::string_view NameOf(ScramMechanism mechanism) {
  return mechanism == ScramMechanism::kSha512 ? "SCRAM-SHA-512" : "SCRAM-SHA-256";
}

std::string Hash(ScramMechanism mechanism, std::string_view text) {
  std::string hash = DigestBuffer(mechanism);
  CHECK(EVP_Digest(text.data(), text.size(), MutableOctets(hash), nullptr, DigestOf(mechanism),
                   nullptr) == 1);
  return hash;
}

std::string Hmac(ScramMechanism mechanism, std::string_view key, std::string_view text) {
  std::string mac = DigestBuffer(mechanism);
  CHECK(HMAC(DigestOf(mechanism), Octets(key), static_cast<int>(key.size()), Octets(text),
             text.size(), MutableOctets(mac), nullptr) != nullptr);
  return mac;
}

std::string Xor(std::string_view a, std::string_view b) {
  CHECK_EQ(a.size(), b.size());
  std::string result(a.size(), '\0');
  std::ranges::transform(a, b, result.begin(), std::bit_xor<char>());
  return result;
}

std::string SaltPassword(ScramMechanism mechanism, std::string_view password, std::string_view salt,
                         int32_t iterations) {
  std::string salted = DigestBuffer(mechanism);
  CHECK(PKCS5_PBKDF2_HMAC(password.data(), static_cast<int>(password.size()), Octets(salt),
                          static_cast<int>(salt.size()), iterations, DigestOf(mechanism),
                          static_cast<int>(salted.size()), MutableOctets(salted)) == 1);
  return salted;
}

ScramKeys KeysOf(ScramMechanism mechanism, std::string_view salted_password) {
  return {.stored_key = Hash(mechanism, Hmac(mechanism, salted_password, "Client Key")),
          .server_key = Hmac(mechanism, salted_password, "Server Key")};
}

std::string DelegationTokenHmac(std::string_view secret, std::string_view token_id) {
  return Hmac(ScramMechanism::kSha512, secret, token_id);
}

bool AreSecretsEqual(std::string_view a, std::string_view b) {
  return a.size() == b.size() && CRYPTO_memcmp(a.data(), b.data(), a.size()) == 0;
}

}  // namespace weir::security
