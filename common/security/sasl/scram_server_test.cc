// SPDX-License-Identifier: Apache-2.0
#include "common/security/sasl/scram_server.h"

#include <gtest/gtest.h>

#include <string>

#include "common/base/strings.h"
#include "common/security/sasl/accounts.h"
#include "common/security/sasl/testing/scram_passwords.h"

namespace weir::security {
namespace {

constexpr ScramMechanism kSha256 = ScramMechanism::kSha256;
constexpr ScramMechanism kSha512 = ScramMechanism::kSha512;

// RFC 7677, section 3.
class Rfc7677 : public testing::Test {
 protected:
  const std::string nonce_ = "rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0";
  const std::string proof_ = ",p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=";
  const ScramServer server_{
      kSha256, *ParseScramClientFirst("n,,n=user,r=rOprNGfwEbeRWgbNEkqO"),
      MakeScramCredential(kSha256, "pencil", DecodeBase64("W22ZaJ0SNY7soEsUEjb6gQ==").value_or("")),
      "%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0"};
};

TEST_F(Rfc7677, IsReproduced) {
  EXPECT_EQ(server_.server_first(), "r=" + nonce_ + ",s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096");
  const auto verdict = server_.Verify("c=biws,r=" + nonce_ + proof_);
  ASSERT_TRUE(verdict) << verdict.error();
  EXPECT_EQ(verdict->server_final, "v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=");
}

TEST_F(Rfc7677, FailsWithAnotherNonceHeaderOrProof) {
  EXPECT_FALSE(server_.Verify("c=biws,r=" + nonce_ + "x" + proof_));
  EXPECT_FALSE(server_.Verify("c=eSws,r=" + nonce_ + proof_));
  EXPECT_EQ(server_.Verify("c=biws,r=" + nonce_ + ",added=1" + proof_)->stored_key, "");
  EXPECT_EQ(server_.Verify("c=biws,r=" + nonce_ + ",p=AAAA")->stored_key, "");
}

TEST_F(Rfc7677, IsReproducedByTheClient) {
  ScramClient client(kSha256, "user", "rOprNGfwEbeRWgbNEkqO");
  EXPECT_FALSE(client.Accepts("v="));
  EXPECT_EQ(ProvePassword(client, "pencil", server_.server_first()), "c=biws,r=" + nonce_ + proof_);
  EXPECT_TRUE(client.Accepts("v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4="));
  EXPECT_FALSE(client.Accepts("v=7rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4="));
}

TEST(ScramClient, RefusesAMalformedWeakOrCostlyChallenge) {
  const ScramClient client(kSha256, "user", "a");
  EXPECT_TRUE(client.ReadChallenge("r=ab,s=AAAA,i=4096,extension=1"));
  for (const char* challenge :
       {"", "r=a,s=AAAA,i=4096", "r=ba,s=AAAA,i=4096", "r=ab,s=,i=4096", "r=ab,s=AAAA,i=4096x",
        "r=ab,s=AAAA,i=4095", "r=ab,s=AAAA,i=100001", "m=must,r=ab,s=AAAA,i=4096"}) {
    EXPECT_FALSE(client.ReadChallenge(challenge)) << challenge;
  }
}

bool LogsIn(const ScramCredential& credential, const std::string& password,
            std::string_view nonce_prefix = "") {
  ScramClient client(kSha512, "a,b=", "client");
  const ScramServer server(kSha512, *ParseScramClientFirst(client.First()), credential, "server");
  const auto proof = ProvePassword(client, password, server.server_first(), nonce_prefix);
  const auto verdict = server.Verify(proof.value_or(""));
  return verdict && !verdict->stored_key.empty() && client.Accepts(verdict->server_final);
}

TEST(ScramServer, AcceptsTheDoubledNonceOfOldLibrdkafkaAndNoOtherPrefix) {
  const ScramCredential credential = MakeScramCredential(kSha512, "pw", "salt");
  EXPECT_TRUE(LogsIn(credential, "pw", "client"));
  EXPECT_FALSE(LogsIn(credential, "pw", "other"));
  EXPECT_FALSE(LogsIn(credential, "pw", "clientclient"));
}

TEST(ScramServer, AcceptsBothPasswordsOfARotation) {
  ScramCredential credential = MakeScramCredential(kSha512, "new", "salt");
  EXPECT_FALSE(LogsIn(credential, "old"));
  credential.previous_keys = MakeScramCredential(kSha512, "old", "salt").keys;
  EXPECT_TRUE(LogsIn(credential, "old"));
  EXPECT_TRUE(LogsIn(credential, "new"));
  EXPECT_FALSE(LogsIn(credential, "other"));
}

Accounts AccountsWith(const std::string& seed, const ScramCredential& of_alice) {
  State state{.decoy_seed = seed};
  state.users.Set("alice", {.credentials = {{kSha512, of_alice}}});
  Accounts accounts;
  accounts.Update(state);
  return accounts;
}

TEST(Accounts, GiveAnUnknownUserAStableSaltThatLooksLikeARealOne) {
  const ScramCredential real{.iterations = 8192, .salt = "1x9k2m4n6p8q0r3s5t7u9v1w2y"};
  const ScramCredential decoy = AccountsWith("seed", real).CredentialOf("bob", kSha512);
  EXPECT_EQ(decoy.iterations, 8192);
  EXPECT_EQ(decoy.salt.size(), real.salt.size());
  EXPECT_EQ(decoy.salt.find_first_not_of("0123456789abcdefghijklmnopqrstuvwxyz"),
            std::string::npos);
  EXPECT_EQ(AccountsWith("seed", real).CredentialOf("bob", kSha512), decoy);
  EXPECT_NE(AccountsWith("seed", real).CredentialOf("carol", kSha512).salt, decoy.salt);
  EXPECT_NE(AccountsWith("other", real).CredentialOf("bob", kSha512).salt, decoy.salt);
  EXPECT_EQ(AccountsWith("seed", real).CredentialOf("alice", kSha512), real);
  EXPECT_FALSE(LogsIn(decoy, ""));
  EXPECT_FALSE(HasStoredKey(decoy, decoy.keys.stored_key));
}

}  // namespace
}  // namespace weir::security
