// SPDX-License-Identifier: Apache-2.0
#include "common/security/sasl/testing/scram_passwords.h"

#include <map>
#include <tuple>

#include "common/security/sasl/scram_keys.h"

namespace weir::security {
namespace {

const std::string& SaltedOnce(ScramMechanism mechanism, std::string_view password,
                              std::string_view salt, int32_t iterations) {
  thread_local std::map<std::tuple<ScramMechanism, std::string, std::string, int32_t>, std::string>
      known;
  std::string& salted = known[{mechanism, std::string(password), std::string(salt), iterations}];
  if (salted.empty()) salted = SaltPassword(mechanism, password, salt, iterations);
  return salted;
}

}  // namespace

std::optional<std::string> ProvePassword(ScramClient& client, std::string_view password,
                                         std::string_view server_first,
                                         std::string_view nonce_prefix) {
  auto challenge = client.ReadChallenge(server_first);
  if (!challenge) return std::nullopt;
  challenge->nonce.insert(0, nonce_prefix);
  return client.Final(
      *challenge, SaltedOnce(client.mechanism(), password, challenge->salt, challenge->iterations));
}

ScramCredential MakeScramCredential(ScramMechanism mechanism, std::string_view password,
                                    std::string_view salt, int32_t iterations) {
  return {.iterations = iterations,
          .salt = std::string(salt),
          .keys = KeysOf(mechanism, SaltedOnce(mechanism, password, salt, iterations))};
}

}  // namespace weir::security
