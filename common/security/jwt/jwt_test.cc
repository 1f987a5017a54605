// SPDX-License-Identifier: Apache-2.0
#include "common/security/jwt/jwt.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "common/base/strings.h"
#include "common/security/jwt/testing/token_signer.h"
#include "common/security/sasl/scram_keys.h"

namespace weir::security {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

constexpr WallTime kNow{1'000'000};

// Of two members with the same name, the later one counts.
std::string Claims(const std::string& more = "") {
  return R"({"iss":"idp","aud":"weir","sub":"alice","iat":900,"exp":2000)" +
         (more.empty() ? "" : "," + more) + "}";
}

class Jwt : public testing::Test {
 protected:
  Answer<Identity> Validate(const std::string& token) const {
    const auto keys = JsonWebKeySet::Parse(key_set_);
    if (!keys) return Refuse(ErrorCode::kInvalidConfig, keys.error().message);
    return ValidateJwt(token, *keys, settings_, kNow);
  }
  // The principal, or why there is none.
  std::string Outcome(const std::string& token) const {
    const auto identity = Validate(token);
    return identity ? identity->principal : identity.error().message;
  }
  std::string With(const std::string& more) const { return Outcome(signer_.Sign(Claims(more))); }

  const TokenSigner signer_{"ES256", "one"};
  std::string key_set_ = signer_.KeySet();
  OAuthSettings settings_{.issuer = "idp", .audiences = {"other", "weir"}};
};

TEST_F(Jwt, AcceptsEachAlgorithmOnlyWithItsOwnSignature) {
  for (const char* algorithm : {"RS256", "PS384", "ES256", "ES384", "ES512", "EdDSA"}) {
    const TokenSigner signer(algorithm, "one");
    key_set_ = signer.KeySet();
    const std::string token = signer.Sign(Claims());
    EXPECT_EQ(Outcome(token), "User:alice") << algorithm;
    const std::string other = signer.Sign(Claims(R"("sub":"admin")"));
    EXPECT_THAT(Outcome(other.substr(0, other.rfind('.')) + token.substr(token.rfind('.'))),
                HasSubstr("signature is not the issuer's"))
        << algorithm;
  }
}

TEST_F(Jwt, RejectsNoneAndHmacWithThePublicKey) {
  const std::string claims = "." + EncodeBase64Url(Claims());
  for (const std::string none : {"none", "None", ""}) {
    EXPECT_THAT(Outcome(EncodeBase64Url(R"({"alg":")" + none + R"("})") + claims + "."),
                HasSubstr("is not accepted"));
  }
  const std::string text = EncodeBase64Url(R"({"alg":"HS256","kid":"one"})") + claims;
  const std::string mac = Hmac(ScramMechanism::kSha256, signer_.Jwk(), text);
  EXPECT_THAT(Outcome(text + "." + EncodeBase64Url(mac)), HasSubstr("'HS256' is not accepted"));
}

TEST_F(Jwt, TakesKeysFromTheKeySetAlone) {
  const TokenSigner stranger("ES256", "one");
  EXPECT_THAT(Outcome(stranger.Sign(R"({"alg":"ES256","jwk":)" + stranger.Jwk() + "}", Claims())),
              HasSubstr("signature is not"));
  EXPECT_EQ(Outcome(signer_.Sign(R"({"alg":"ES256"})", Claims())), "User:alice");
  EXPECT_EQ(Validate(TokenSigner("ES256", "two").Sign(Claims())).error().code,
            ErrorCode::kResourceNotFound);
}

TEST_F(Jwt, UsesAKeyOnlyForWhatItIsDeclaredFor) {
  const auto outcome = [this](const std::string& members) {
    key_set_ = R"({"keys":[7,{"kty":"oct","k":"AA"},)" + signer_.Jwk(members) + "]}";
    return With("");
  };
  EXPECT_EQ(outcome(R"("use":"sig","alg":"ES256","key_ops":["verify"],)"), "User:alice");
  EXPECT_THAT(outcome(R"("alg":"ES384",)"), HasSubstr("signature is not"));
  EXPECT_THAT(outcome(R"("use":"enc",)"), HasSubstr("no signing key"));
  EXPECT_THAT(outcome(R"("key_ops":["encrypt"],)"), HasSubstr("no signing key"));
  EXPECT_FALSE(JsonWebKeySet::Parse(TokenSigner("RS256", "weak", 1024).KeySet()));
  EXPECT_FALSE(JsonWebKeySet::Parse(R"({"keys":[{"kty":"EC","crv":"P-256","x":"AQ","y":"AQ"}]})"));
  EXPECT_FALSE(JsonWebKeySet::Parse("<html>"));
}

TEST_F(Jwt, RequiresTheIssuerAndAnAudience) {
  EXPECT_EQ(With(R"("aud":["x","weir"])"), "User:alice");
  EXPECT_THAT(With(R"("aud":["x"])"), HasSubstr("not in --oauth_audience"));
  EXPECT_THAT(With(R"("aud":null)"), HasSubstr("no audience"));
  EXPECT_THAT(With(R"("aud":{"a":"weir"})"), HasSubstr("no audience"));
  EXPECT_THAT(With(R"("iss":"idp/")"), HasSubstr("not --oauth_issuer"));
}

TEST_F(Jwt, IsValidBetweenItsTimesWithThirtySecondsOfSkew) {
  EXPECT_EQ(With(R"("exp":971,"nbf":1030)"), "User:alice");
  EXPECT_EQ(With(R"("exp":1e300)"), "User:alice");
  EXPECT_THAT(With(R"("exp":970)"), HasSubstr("expired"));
  EXPECT_THAT(With(R"("nbf":1031)"), HasSubstr("not valid yet"));
  EXPECT_THAT(With(R"("exp":"2000")"), HasSubstr("lacks the claim exp"));
  EXPECT_THAT(With(R"("iat":null)"), HasSubstr("lacks the claim exp or iat"));
  EXPECT_EQ(Validate(signer_.Sign(Claims()))->expires_at, WallTime{2'000'000});
}

TEST_F(Jwt, TakesTheUserAndItsGroupsFromTheConfiguredClaims) {
  EXPECT_THAT(Validate(signer_.Sign(Claims(R"("groups":["b","a","b"])")))->groups,
              ElementsAre("Group:a", "Group:b"));
  EXPECT_THAT(With(R"("groups":["a",1])"), HasSubstr("not a list of strings"));
  EXPECT_THAT(With(R"("sub":"ANONYMOUS")"), HasSubstr("reserved"));
  EXPECT_THAT(With(R"("sub":"a\nb")"), HasSubstr("control characters"));
  settings_.principal_claim = "a.b";
  settings_.groups_claim = "realm.roles";
  EXPECT_THAT(With(""), HasSubstr("lacks the claim a.b"));
  const auto nested = Validate(signer_.Sign(Claims(R"("a.b":"bob","realm":{"roles":"ops"})")));
  ASSERT_TRUE(nested) << nested.error();
  EXPECT_EQ(nested->principal, "User:bob");
  EXPECT_THAT(nested->groups, ElementsAre("Group:ops"));
}

TEST_F(Jwt, RejectsCriticalExtensionsAndGarbage) {
  EXPECT_THAT(Outcome(signer_.Sign(R"({"alg":"ES256","crit":["b64"]})", Claims())),
              HasSubstr("crit"));
  EXPECT_THAT(With(R"("x":")" + std::string(70'000, 'x') + "\""), HasSubstr("too large"));
  EXPECT_THAT(With(R"("x":)" + std::string(100, '[') + std::string(100, ']')),
              HasSubstr("malformed"));
  EXPECT_EQ(With(R"("x":"\")" + std::string(100, '[') + "\""), "User:alice");
  for (const char* token : {"", ".", "..", "a.b.c", "a.b.c.d.e", "e30.e30.", "W10.e30.AA"}) {
    EXPECT_FALSE(Validate(token)) << token;
  }
}

TEST_F(Jwt, CannotNameALocalUserWithAPrefix) {
  settings_.principal_prefix = "idp/";
  EXPECT_EQ(With(R"("sub":"admin")"), "User:idp/admin");
}

TEST_F(Jwt, RejectsATokenWhoseGroupsAreLeftOut) {
  EXPECT_THAT(With(R"("_claim_names":{"groups":"src1"})"), HasSubstr("left the claim groups out"));
  EXPECT_THAT(With(R"("hasgroups":true)"), HasSubstr("left the claim groups out"));
  EXPECT_EQ(With(R"("_claim_names":{"address":"src1"})"), "User:alice");
  settings_.groups_claim = "roles";
  EXPECT_EQ(With(R"("_claim_names":{"groups":"src1"},"hasgroups":true)"), "User:alice");
}

TEST_F(Jwt, TakesTheClientIdForTheAudienceOnlyIfThereIsNone) {
  const std::string claims = R"({"iss":"idp","sub":"alice","iat":900,"exp":2000,"client_id":)";
  EXPECT_EQ(Outcome(signer_.Sign(claims + R"("weir"})")), "User:alice");
  EXPECT_THAT(Outcome(signer_.Sign(claims + R"("shop"})")), HasSubstr("not in --oauth_audience"));
  EXPECT_THAT(With(R"("aud":"shop","client_id":"weir")"), HasSubstr("not in --oauth_audience"));
}

}  // namespace
}  // namespace weir::security
