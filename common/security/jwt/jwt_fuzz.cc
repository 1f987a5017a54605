// SPDX-License-Identifier: Apache-2.0
// Any bytes as a key set, as a token, and as the header or the claims of a token that is signed.
#include <glog/logging.h>

#include <string>

#include "common/security/jwt/jwt.h"
#include "common/security/jwt/testing/token_signer.h"
#include "tests/fuzz/target.h"

namespace weir::fuzz {
namespace {

constexpr std::string_view kHeader = R"({"alg":"ES256","kid":"ec","typ":"JWT"})";
constexpr std::string_view kClaims =
    R"({"iss":"idp","aud":["weir"],"sub":"alice","groups":["ops"],"iat":1,"nbf":1,"exp":2e9})";
// An Ed25519 key of RFC 8037, the P-256 key of RFC 7517, and an RSA key that is too short.
constexpr std::string_view kKeySet = R"({"keys":[
{"kty":"OKP","crv":"Ed25519","x":"11qYAYKxCrfVS_7TyWQHOg7hcvPapiMlrwIaaPcHURo","use":"sig"},
{"kty":"EC","crv":"P-256","x":"MKBCTNIcKUSDii11ySs3526iDZ8AiTo7Tu6KPAqv7D4",
"y":"4Etl6SRW2YiLUrN5vfvVHuhp7x8PxltmWWlbbM4IFyM","key_ops":["verify"],"kid":"1"},
{"kty":"RSA","n":"AQAB","e":"AQAB","alg":"RS256"}]})";

void Feed(std::string_view input) {
  static const security::TokenSigner kSigner("ES256", "ec");
  static const auto kKeys = security::JsonWebKeySet::Parse(kSigner.KeySet());
  static const security::OAuthSettings kSettings{.issuer = "idp", .audiences = {"weir"}};
  const WallTime now{1'000'000};
  if (const auto keys = security::JsonWebKeySet::Parse(input)) {
    CHECK(!security::ValidateJwt(kSigner.Sign(kClaims), *keys, kSettings, now));
  }
  CHECK(!security::ValidateJwt(input, *kKeys, kSettings, now)) << "it is not signed";
  for (const std::string& token : {kSigner.Sign(input, kClaims), kSigner.Sign(kHeader, input)}) {
    const auto identity = security::ValidateJwt(token, *kKeys, kSettings, now);
    if (identity) CHECK(identity->principal.starts_with("User:") && identity->expires_at);
  }
}

}  // namespace

Target MakeTarget() {
  return {.seeds = {std::string(kHeader), std::string(kClaims), std::string(kKeySet),
                    "eyJhbGciOiJFUzI1NiJ9.e30." + std::string(86, 'A')},
          .feed = Feed,
          .inputs = 4'000};
}

}  // namespace weir::fuzz
