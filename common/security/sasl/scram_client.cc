// SPDX-License-Identifier: Apache-2.0
#include "common/security/sasl/scram_client.h"

#include <charconv>
#include <optional>
#include <utility>

#include "common/base/strings.h"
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

// Removes the first attribute from `rest`. Returns its value, or nothing if it has another name.
std::string_view TakeAttribute(std::string_view& rest, std::string_view prefix) {
  const std::string_view attribute = TakeField(rest, ',');
  return attribute.starts_with(prefix) ? attribute.substr(prefix.size()) : "";
}

std::unexpected<Refusal> BadChallenge(const std::string& what) {
  return Refuse(ErrorCode::kSaslAuthenticationFailed, "the server's SCRAM challenge " + what);
}

}  // namespace

ScramClient::ScramClient(ScramMechanism mechanism, std::string_view user, std::string nonce,
                         bool is_token)
    : mechanism_(mechanism),
      nonce_(std::move(nonce)),
      first_bare_("n=" + EscapedName(user) + ",r=" + nonce_ + (is_token ? ",tokenauth=true" : "")) {
}

Answer<ScramChallenge> ScramClient::ReadChallenge(std::string_view server_first) const {
  std::string_view rest = server_first;
  const std::string_view nonce = TakeAttribute(rest, "r=");
  std::optional<std::string> salt = DecodeBase64(TakeAttribute(rest, "s="));
  const std::string_view count = TakeAttribute(rest, "i=");
  int32_t iterations = 0;
  const auto [end, error] = std::from_chars(count.begin(), count.end(), iterations);
  if (!salt || salt->empty() || error != std::errc() || end != count.end()) {
    return BadChallenge("is malformed");
  }
  if (!nonce.starts_with(nonce_) || nonce == nonce_) {
    return BadChallenge("does not extend the client's nonce");
  }
  if (iterations < kScramIterationsMin || iterations > kScramChallengeIterationsMax) {
    return BadChallenge("asks for " + std::to_string(iterations) +
                        " iterations: create the user with " + std::to_string(kScramIterationsMin) +
                        " to " + std::to_string(kScramChallengeIterationsMax));
  }
  return ScramChallenge{std::string(server_first), std::string(nonce), *std::move(salt),
                        iterations};
}

std::string ScramClient::Final(const ScramChallenge& challenge, std::string_view salted_password) {
  const ScramKeys keys = KeysOf(mechanism_, salted_password);
  const std::string unproved = "c=biws,r=" + challenge.nonce;
  const std::string transcript = first_bare_ + "," + challenge.message + "," + unproved;
  expected_verifier_ = EncodeBase64(Hmac(mechanism_, keys.server_key, transcript));
  return unproved + ",p=" +
         EncodeBase64(Xor(Hmac(mechanism_, salted_password, "Client Key"),
                          Hmac(mechanism_, keys.stored_key, transcript)));
}

bool ScramClient::Accepts(std::string_view server_final) const {
  return !expected_verifier_.empty() &&
         AreSecretsEqual(TakeAttribute(server_final, "v="), expected_verifier_);
}

}  // namespace weir::security
