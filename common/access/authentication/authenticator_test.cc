// SPDX-License-Identifier: Apache-2.0
#include "common/access/authentication/authenticator.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <deque>
#include <optional>
#include <string>
#include <vector>

#include "common/access/audit/audit_log.h"
#include "common/access/authentication/identity_providers.h"
#include "common/access/authentication/login_queue.h"
#include "common/access/authentication/login_throttle.h"
#include "common/access/authentication/sasl_exchange.h"
#include "common/base/strings.h"
#include "common/host/tls.h"
#include "common/security/jwt/key_set.h"
#include "common/security/jwt/testing/token_signer.h"
#include "common/security/sasl/scram_keys.h"
#include "common/security/sasl/testing/scram_passwords.h"
#include "tests/sim/world.h"

namespace weir::access {
namespace {

using security::ScramMechanism;
using security::TokenSigner;
using std::chrono::seconds;
using testing::HasSubstr;
using Login = Answer<std::shared_ptr<const security::Identity>>;

constexpr std::string_view kRejected = "SASL_AUTHENTICATION_FAILED";
constexpr std::string_view kRetry = "BROKER_NOT_AVAILABLE";

std::shared_ptr<const host::PeerCertificate> CertificateOf(
    std::string subject, std::optional<security::ProcessIdentity> process = {}) {
  return std::make_shared<host::PeerCertificate>(
      host::PeerCertificate{.subject = std::move(subject), .process = std::move(process)});
}

// The test is the issuer and the work thread, so it sees each fetch and each job.
class AuthenticatorTest : public testing::Test, private IdentityProviders, private host::Work {
 protected:
  AuthenticatorTest() {
    image_.cluster_id = ClusterId(host_.random.NextUuid());
    SetPassword("alice", "secret");
  }

  static security::AuthenticationSettings Settings() {
    return {.mechanisms = {"SCRAM-SHA-256", "SCRAM-SHA-512", "OAUTHBEARER"},
            .certificate_rules = "RULE:^CN=([^,]*)$/$1/",
            .oauth = {.jwks_url = "file:///keys", .issuer = "idp", .audiences = {"weir"}},
            .delegation_tokens = {.secret = "token secret"}};
  }

  void SetPassword(const std::string& name, const std::string& password, int64_t created_at = 1,
                   const std::string& previous = "") {
    auto credential = MakeScramCredential(ScramMechanism::kSha512, password, "salt");
    if (!previous.empty()) {
      credential.previous_keys =
          MakeScramCredential(ScramMechanism::kSha512, previous, "salt").keys;
    }
    image_.security.users.Set(name,
                              {{{ScramMechanism::kSha512, credential}}, LogIndex(created_at)});
    authenticator_.Publish(image_);
  }
  void PublishKeys(const TokenSigner& signer) {
    keys_ = {
        std::make_shared<security::JsonWebKeySet>(*security::JsonWebKeySet::Parse(signer.KeySet())),
        keys_.fetches + 1};
  }

  static host::Caller Basic(const std::string& credentials, const std::string& address = "a:1") {
    return {.address = address, .authorization = "Basic " + EncodeBase64(credentials)};
  }
  std::string Token(const TokenSigner& signer) const {
    return signer.Sign(R"({"iss":"idp","aud":"weir","sub":"carol","iat":1,"exp":)" +
                       std::to_string(host_.clock.WallNow().ms / 1000 + 100) + "}");
  }
  static host::Caller Bearer(const std::string& token) {
    return {.address = "a:1", .authorization = "Bearer " + token};
  }

  std::optional<Login>& Begin(const host::Caller& caller) {
    std::optional<Login>& login = logins_.emplace_back();
    authenticator_.Authenticate(caller, [&login](Login result) { login = std::move(result); });
    return login;
  }
  void RunJobs(size_t count = SIZE_MAX) {
    for (; count > 0 && !jobs_.empty(); --count, ++jobs_run_) {
      Task0 job = std::move(jobs_.front());
      jobs_.pop_front();
      job();
    }
  }
  // The principal, or the name of the error code.
  static std::string Outcome(const std::optional<Login>& login) {
    if (!login) return "pending";
    return *login ? (**login)->principal : std::string(NameOf(login->error().code));
  }
  std::string Finish(const std::optional<Login>& login) {
    RunJobs();
    world_.RunFor(std::chrono::milliseconds(100));
    RunJobs();
    return Outcome(login);
  }
  std::string Try(const host::Caller& caller) { return Finish(Begin(caller)); }

  Answer<SaslStep> Step(SaslExchange& exchange, const std::string& message) {
    Answer<SaslStep> step;
    exchange.Evaluate(message, [&](Answer<SaslStep> result) { step = std::move(result); });
    RunJobs();
    return step;
  }
  Login ScramLogin(
      const std::string& name, const std::string& password, bool is_token,
      const std::function<void()>& meanwhile = [] {}) {
    const auto exchange = authenticator_.BeginSasl("SCRAM-SHA-512", {.address = "a:1"});
    security::ScramClient client(ScramMechanism::kSha512, name, "nonce", is_token);
    const auto challenge = Step(*exchange, client.First());
    if (!challenge) return std::unexpected(challenge.error());
    meanwhile();
    const auto proof = ProvePassword(client, password, challenge->reply.value_or(""));
    const auto last = Step(*exchange, proof.value_or(""));
    if (!last) return std::unexpected(last.error());
    EXPECT_TRUE(client.Accepts(last->reply.value_or("")));
    return last->identity;
  }

  sim::World world_{1};
  const host::Host process_ = world_.AddProcess("node").host();
  const host::Host host_{process_.clock,   process_.strand, process_.disk,
                         process_.network, process_.random, *this};
  AuditLog audit_{host_, nullptr};
  Authenticator authenticator_{host_, Settings(), this, audit_};
  metadata::Image image_;
  SigningKeys keys_;
  int refreshes_ = 0;
  int jobs_run_ = 0;
  std::deque<Task0> jobs_;
  std::deque<std::optional<Login>> logins_;

 private:
  void Run(Task0 job, Task0 done) override {
    jobs_.emplace_back([job = std::move(job), done = std::move(done)]() mutable {
      job();
      done();
    });
  }
  SigningKeys signing_keys() const override { return keys_; }
  uint64_t RefreshSigningKeys() override {
    ++refreshes_;
    return keys_.fetches + 1;
  }
  std::unique_ptr<IssuerCall> CallIssuer(IssuerRequest) override { return nullptr; }
  std::unique_ptr<KerberosAcceptor> NewKerberosAcceptor() const override { return nullptr; }
  std::string kerberos_realm() const override { return ""; }
};

TEST_F(AuthenticatorTest, DerivesAndAuditsAPasswordOnceForManyCalls) {
  const auto& first = Begin(Basic("alice:secret"));
  const auto& concurrent = Begin(Basic("alice:secret"));
  EXPECT_EQ(Finish(first), "User:alice");
  EXPECT_EQ(Outcome(concurrent), "User:alice");
  EXPECT_EQ(Outcome(Begin(Basic("alice:secret"))), "User:alice");
  EXPECT_EQ(jobs_run_, 1);
  EXPECT_EQ(audit_.counts().logins, 1);
  EXPECT_EQ(Try(Basic("bob:secret")), kRejected);
}

TEST_F(AuthenticatorTest, TreatsAnUnknownUserLikeAWrongPassword) {
  const auto& unknown = Begin(Basic("nobody:secret"));
  const auto& wrong = Begin(Basic("alice:guess"));
  EXPECT_EQ(Outcome(unknown), "pending");
  EXPECT_EQ(Finish(unknown), kRejected);
  EXPECT_EQ(unknown, wrong);
  EXPECT_EQ(jobs_run_, 2);
  EXPECT_EQ(audit_.counts().failed_logins, 2);
}

TEST_F(AuthenticatorTest, ACachedPasswordHoldsOnlyWhileTheUserHasIt) {
  ASSERT_EQ(Try(Basic("alice:secret")), "User:alice");
  SetPassword("alice", "new", 1, "secret");
  EXPECT_EQ(Try(Basic("alice:secret")), "User:alice");
  EXPECT_EQ(Try(Basic("alice:new")), "User:alice");
  SetPassword("alice", "new");
  EXPECT_EQ(Try(Basic("alice:secret")), kRejected);
}

TEST_F(AuthenticatorTest, APasswordThatChangesDuringALoginFailsIt) {
  const auto& login = Begin(Basic("alice:secret"));
  SetPassword("alice", "new");
  EXPECT_EQ(Finish(login), kRejected);
  EXPECT_EQ(Outcome(ScramLogin("alice", "new", false)), "User:alice");
  EXPECT_EQ(Outcome(ScramLogin("alice", "new", false, [&] { SetPassword("alice", "newer"); })),
            kRejected);
}

TEST_F(AuthenticatorTest, AnIdentityDoesNotSurviveItsUser) {
  const Login login = ScramLogin("alice", "secret", false);
  ASSERT_TRUE(login);
  SetPassword("alice", "new");
  EXPECT_TRUE(authenticator_.IsCurrent(**login));
  SetPassword("alice", "secret", /*created_at=*/9);
  EXPECT_FALSE(authenticator_.IsCurrent(**login));
}

TEST_F(AuthenticatorTest, AFloodTakesOneWorkThreadAndDoesNotDelayOtherAddresses) {
  for (size_t i = 0; i < 2 * LoginQueue::kWaitingMax; ++i) Begin(Basic("alice:guess", "flood:1"));
  EXPECT_EQ(Outcome(logins_.back()), kRetry);
  EXPECT_EQ(jobs_.size(), 1U);
  const auto& login = Begin(Basic("alice:secret", "other:1"));
  RunJobs(2);
  EXPECT_EQ(Outcome(login), "User:alice");
}

TEST_F(AuthenticatorTest, RepeatedFailuresDelayOnlyThatUserAtThatAddress) {
  SetPassword("bob", "secret");
  for (int i = 1; i < LoginThrottle::kFreeFailures; ++i)
    ASSERT_EQ(Try(Basic("alice:guess")), kRejected);
  ASSERT_EQ(Outcome(ScramLogin("alice", "guess", false)), kRejected);

  const auto& right = Begin(Basic("alice:secret"));
  for (int i = 1; i < LoginThrottle::kDelayedMax; ++i) Begin(Basic("alice:secret"));
  EXPECT_EQ(Outcome(Begin(Basic("alice:guess"))), kRetry);
  EXPECT_EQ(Try(Basic("alice:secret", "b:1")), "User:alice");
  EXPECT_EQ(Try(Basic("bob:secret")), "User:bob");
  EXPECT_EQ(Outcome(right), "pending");
  EXPECT_EQ(Finish(right), "User:alice");
  EXPECT_EQ(Outcome(Begin(Basic("alice:secret"))), "User:alice");
}

TEST_F(AuthenticatorTest, BeforeTheMetadataOnlyCertificatesWorkAndTheRestIsRetriable) {
  authenticator_.Publish({});
  EXPECT_EQ(Try(Basic("alice:secret")), kRetry);
  EXPECT_EQ(Outcome(ScramLogin("alice", "secret", false)), kRetry);
  EXPECT_EQ(Try({.certificate = CertificateOf("CN=admin")}), "User:admin");
}

TEST_F(AuthenticatorTest, OnlyAProcessCertificateGivesAProcess) {
  const auto login = [&](const std::string& subject,
                         std::optional<security::ProcessIdentity> process = {}) {
    return Begin({.certificate = CertificateOf(subject, std::move(process))});
  };
  const security::ProcessIdentity node{"test", security::ProcessRole::kNode, 3};
  EXPECT_EQ(Outcome(login("CN=admin", node)), "Node:3");
  EXPECT_EQ(Outcome(login("CN=admin")), "User:admin");
  EXPECT_EQ(Outcome(login("CN=Node:3")), "User:Node:3");
  EXPECT_EQ(Outcome(login(security::UriOf(node))), kRejected);
  EXPECT_EQ(Outcome(login("CN=ANONYMOUS")), kRejected);
  EXPECT_EQ(Try({}), security::kAnonymous);
  host::Caller both = Basic("alice:guess");
  both.certificate = CertificateOf("CN=admin");
  EXPECT_EQ(Try(both), kRejected);
}

TEST_F(AuthenticatorTest, ADelegationTokenLogsInAsItsOwnerUntilItExpires) {
  const WallTime expiry{host_.clock.WallNow().ms + 10'000};
  image_.security.tokens.Set("id",
                             {.owner = "User:bob", .expires_at = expiry, .groups = {"Group:ops"}});
  image_.security.tokens.Set("forged", {.owner = "Node:1", .expires_at = expiry});
  authenticator_.Publish(image_);
  const auto password = [](const std::string& id) {
    return EncodeBase64(security::DelegationTokenHmac("token secret", id));
  };
  const Login login = ScramLogin("id", password("id"), true);
  ASSERT_EQ(Outcome(login), "User:bob");
  EXPECT_THAT((*login)->groups, testing::ElementsAre("Group:ops"));
  EXPECT_EQ(Outcome(ScramLogin("id", "guess", true)), kRejected);
  EXPECT_EQ(jobs_run_, 1);
  EXPECT_EQ(Outcome(ScramLogin("id", password("id"), false)), kRejected);
  EXPECT_EQ(Outcome(ScramLogin("alice", "secret", true)), kRejected);
  EXPECT_EQ(Outcome(ScramLogin("unknown", password("unknown"), true)), kRejected);
  EXPECT_EQ(Outcome(ScramLogin("forged", password("forged"), true)), kRejected);
  EXPECT_TRUE(authenticator_.IsCurrent(**login));
  world_.RunFor(seconds(11));
  EXPECT_FALSE(authenticator_.IsCurrent(**login));
  EXPECT_EQ(Outcome(ScramLogin("id", password("id"), true)), kRejected);
}

TEST_F(AuthenticatorTest, AJwtIsCachedUntilItExpires) {
  const TokenSigner signer("ES256", "one");
  PublishKeys(signer);
  const host::Caller caller = Bearer(Token(signer));
  EXPECT_EQ(Try(caller), "User:carol");
  EXPECT_EQ(Outcome(Begin(caller)), "User:carol");
  world_.RunFor(seconds(140));
  EXPECT_EQ(Try(caller), kRejected);
  EXPECT_EQ(refreshes_, 0);
}

TEST_F(AuthenticatorTest, AnUnknownKeyWaitsForAFetchAndARemovedKeyEndsItsTokens) {
  const TokenSigner old_key("ES256", "old");
  const TokenSigner new_key("ES256", "new");
  PublishKeys(old_key);
  const host::Caller cached = Bearer(Token(old_key));
  ASSERT_EQ(Try(cached), "User:carol");
  const auto& rotated = Begin(Bearer(Token(new_key)));
  EXPECT_EQ(Finish(rotated), "pending");
  PublishKeys(new_key);
  EXPECT_EQ(Finish(rotated), "User:carol");
  const auto& removed = Begin(cached);
  EXPECT_EQ(Finish(removed), "pending");
  PublishKeys(new_key);
  EXPECT_EQ(Finish(removed), kRejected);
  EXPECT_EQ(refreshes_, 2);
}

TEST_F(AuthenticatorTest, ATokenIsRetriableWhileTheIssuerIsDown) {
  const host::Caller caller = Bearer(Token(TokenSigner("ES256", "one")));
  const auto& unanswered = Begin(caller);
  world_.RunFor(seconds(10));
  EXPECT_EQ(Outcome(unanswered), kRetry);
  const auto& failed = Begin(caller);
  keys_ = {.fetches = 1, .error = "down"};
  EXPECT_EQ(Finish(failed), kRetry);
}

TEST_F(AuthenticatorTest, OAuthBearerRejectsInTwoRounds) {
  const TokenSigner signer("ES256", "one");
  PublishKeys(signer);
  const auto step = [&](const std::string& header) {
    return Step(*authenticator_.BeginSasl("OAUTHBEARER", {.address = "a:1"}),
                header + "\1auth=Bearer " + Token(signer) + "\1\1")
        .value_or(SaslStep());
  };
  EXPECT_NE(step("n,a=carol,").identity, nullptr);
  const SaslStep as_another = step("n,a=admin,");
  EXPECT_EQ(as_another.identity, nullptr);
  EXPECT_EQ(as_another.reply, R"({"status":"invalid_token"})");
  EXPECT_TRUE(as_another.failure);
  EXPECT_EQ(authenticator_.BeginSasl("PLAIN", {}), nullptr);
}

TEST(AuthenticationSettings, NameTheFlagToChange) {
  const auto error = [](const security::AuthenticationSettings& settings) {
    const auto valid = Validate(settings);
    return valid ? "" : valid.error().message;
  };
  EXPECT_EQ(error({}), "");
  EXPECT_THAT(error({.mechanisms = {"SCRAM-SHA-1"}}), HasSubstr("--sasl_mechanisms"));
  EXPECT_THAT(error({.mechanisms = {"OAUTHBEARER"}}), HasSubstr("--oauth_jwks_url"));
  EXPECT_THAT(error({.mechanisms = {"GSSAPI"}}), HasSubstr("--kerberos_keytab"));
  EXPECT_THAT(error({.oauth = {.jwks_url = "u", .audiences = {"a"}}}), HasSubstr("--oauth_issuer"));
  EXPECT_THAT(error({.oauth = {.jwks_url = "u", .issuer = "i"}}), HasSubstr("--oauth_audience"));
  EXPECT_THAT(error({.certificate_rules = "RULE:"}), HasSubstr("--ssl_principal_mapping_rules"));
  EXPECT_THAT(error({.kerberos = {.principal_rules = "x"}}), HasSubstr("--kerberos_principal"));
}

}  // namespace
}  // namespace weir::access
