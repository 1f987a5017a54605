// SPDX-License-Identifier: Apache-2.0
#include "common/security/sasl/testing/scram_client.h"

#include <charconv>
#include <map>
#include <tuple>
#include <utility>

#include "common/security/sasl/base64.h"
#include "common/security/sasl/scram_keys.h"

namespace weir::security {
namespace {

std::string EscapedName(std::string_view name) {
  std::string escaped;
  for (const char c : name) {
    if (c == ',' || c == '=') {
      escaped += c == ',' ? "=2C" : "=3D";
    } else {
      escaped += c;
    }
  }
  return escaped;
}

const std::string& SaltedOnce(ScramMechanism mechanism, std::string_view password,
                              std::string_view salt, int32_t iterations) {
  thread_local std::map<std::tuple<ScramMechanism, std::string, std::string, int32_t>, std::string>
      known;
  std::string& salted = known[{mechanism, std::string(password), std::string(salt), iterations}];
  if (salted.empty()) salted = SaltPassword(mechanism, password, salt, iterations);
  return salted;
}

}  // namespace

ScramClient::ScramClient(ScramMechanism mechanism, std::string_view user, std::string password,
                         std::string nonce, bool is_token)
    : mechanism_(mechanism),
      password_(std::move(password)),
      nonce_(std::move(nonce)),
      first_bare_("n=" + EscapedName(user) + ",r=" + nonce_ + (is_token ? ",tokenauth=true" : "")) {
}

std::optional<std::string> ScramClient::Final(std::string_view server_first,
                                              std::string_view nonce_prefix) {
  const size_t salt_at = server_first.find(",s=");
  const size_t iterations_at = server_first.find(",i=", salt_at);
  if (!server_first.starts_with("r=" + nonce_) || iterations_at == std::string_view::npos) {
    return std::nullopt;
  }
  const auto salt = DecodeBase64(server_first.substr(salt_at + 3, iterations_at - salt_at - 3));
  int32_t iterations = 0;
  std::from_chars(server_first.begin() + iterations_at + 3, server_first.end(), iterations);
  if (!salt || iterations < 1) return std::nullopt;

  const std::string& salted = SaltedOnce(mechanism_, password_, *salt, iterations);
  const ScramKeys keys = KeysOf(mechanism_, salted);
  const std::string unproved =
      "c=biws,r=" + std::string(nonce_prefix) + std::string(server_first.substr(2, salt_at - 2));
  const std::string transcript = first_bare_ + "," + std::string(server_first) + "," + unproved;
  expected_final_ = "v=" + EncodeBase64(Hmac(mechanism_, keys.server_key, transcript));
  return unproved + ",p=" +
         EncodeBase64(Xor(Hmac(mechanism_, salted, "Client Key"),
                          Hmac(mechanism_, keys.stored_key, transcript)));
}

bool ScramClient::Accepts(std::string_view server_final) const {
  return !expected_final_.empty() && server_final == expected_final_;
}

ScramCredential MakeScramCredential(ScramMechanism mechanism, std::string_view password,
                                    std::string_view salt, int32_t iterations) {
  return {.iterations = iterations,
          .salt = std::string(salt),
          .keys = KeysOf(mechanism, SaltedOnce(mechanism, password, salt, iterations))};
}

}  // namespace weir::security
