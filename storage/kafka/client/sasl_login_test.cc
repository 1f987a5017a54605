// SPDX-License-Identifier: Apache-2.0
#include "common/base/strings.h"
#include "common/security/sasl/scram_keys.h"
#include "common/security/sasl/scram_server.h"
#include "common/security/sasl/testing/scram_passwords.h"
#include "storage/kafka/client/testing/client_fixture.h"
#include "storage/kafka/schema/sasl_authenticate.h"
#include "storage/kafka/schema/sasl_handshake.h"

namespace weir::kafka::client {
namespace {

using security::ScramMechanism;
using std::chrono::seconds;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::StartsWith;

class KafkaLogin : public ClientFixture {
 protected:
  // It returns the broker's message, or nothing to reject the login.
  using Mechanism = std::function<std::optional<std::string>(std::string_view)>;

  void Offer(std::string_view name, const Mechanism& mechanism) {
    broker_.On<SaslHandshakeApi>([name](const SaslHandshakeRequest& request) {
      return SaslHandshakeResponse{static_cast<int16_t>(request.mechanism == name ? 0 : 33),
                                   {name}};
    });
    broker_.On<SaslAuthenticateApi>([this, mechanism](const SaslAuthenticateRequest& request) {
      reply_ = mechanism(request.auth_bytes);
      if (!reply_) return SaslAuthenticateResponse{58, "wrong\ncredentials"};
      return SaslAuthenticateResponse{.auth_bytes = *reply_, .session_lifetime_ms = lifetime_ms_};
    });
  }

  void OfferPlain() {
    Offer("PLAIN", [](std::string_view message) -> std::optional<std::string> {
      if (security::ParsePlain(message).value().password != "secret") return std::nullopt;
      return "";
    });
    config_.login = {"PLAIN", "alice", "secret"};
  }

  void OfferScram(ScramMechanism hash, const security::ScramCredential& credential) {
    Offer(security::NameOf(hash),
          [=, this](std::string_view message) -> std::optional<std::string> {
            if (const auto first = security::ParseScramClientFirst(message)) {
              return scram_.emplace(hash, *first, credential, "server").server_first();
            }
            const auto verdict = scram_->Verify(message).value();
            if (verdict.stored_key.empty()) return std::nullopt;
            return verdict.server_final;
          });
    config_.login = {std::string(security::NameOf(hash)), "alice", "secret"};
  }

  // The endpoint issues "t1", "t2" and so on, for 100 seconds each.
  void OfferTokens() {
    Offer("OAUTHBEARER", [this](std::string_view message) -> std::optional<std::string> {
      if (message == "\1") return std::nullopt;
      presented_.push_back(security::ParseOAuthBearer(message).value().token);
      return presented_.back() == revoked_ ? R"({"status":"invalid_token"})" : "";
    });
    world_.http().Serve("https://idp/", [this](const host::OutboundRequest& request, auto respond) {
      token_requests_.push_back(request);
      const std::string token = "t" + std::to_string(token_requests_.size());
      respond(host::OutboundResponse{200, R"({"expires_in":100,"access_token":")" + token + "\"}"});
    });
    config_.login = {"OAUTHBEARER", "app", "se:cret", "https://idp/token?key=k", "read all"};
  }

  std::optional<std::string> reply_;
  int64_t lifetime_ms_ = 0;
  std::optional<security::ScramServer> scram_;
  std::vector<host::OutboundRequest> token_requests_;
  std::vector<std::string> presented_;
  std::string revoked_;
};

TEST_F(KafkaLogin, PlainNeedsTheRightPassword) {
  OfferPlain();
  EXPECT_EQ(Outcome(), "ok");
  config_.login->password = "guess";
  EXPECT_EQ(Outcome(),
            "SASL_AUTHENTICATION_FAILED: a:9092 rejects the login with PLAIN: wrong?credentials");
}

TEST_F(KafkaLogin, ScramNeedsTheRightPasswordWithEitherHash) {
  for (const ScramMechanism hash : {ScramMechanism::kSha256, ScramMechanism::kSha512}) {
    OfferScram(hash, security::MakeScramCredential(hash, "secret", "salt"));
    const Client client = NewClient();
    EXPECT_EQ(TextOf(Run(client.Connect("a:9092"))), "ok");
    OfferScram(hash, security::MakeScramCredential(hash, "secret", "pepper"));
    EXPECT_EQ(TextOf(Run(client.Connect("a:9092"))), "ok");
    config_.login->password = "guess";
    EXPECT_THAT(Outcome(), HasSubstr("rejects the login"));
  }
}

TEST_F(KafkaLogin, ScramRefusesAWrongSignatureAndTooManyIterations) {
  auto credential = security::MakeScramCredential(ScramMechanism::kSha256, "secret", "salt");
  credential.keys.server_key = "forged";
  OfferScram(ScramMechanism::kSha256, credential);
  EXPECT_THAT(Outcome(), HasSubstr("cannot prove that it knows the password"));
  credential.iterations = INT32_MAX;
  OfferScram(ScramMechanism::kSha256, credential);
  EXPECT_THAT(Outcome(), HasSubstr("asks for 2147483647 iterations"));
}

TEST_F(KafkaLogin, AConnectionIsUnusableShortlyBeforeItsSessionEnds) {
  OfferPlain();
  lifetime_ms_ = INT64_MAX;
  const ConnectionPtr lasting = Connected();
  lifetime_ms_ = 100'000;
  const Client client = NewClient();
  const ConnectionPtr expiring = Run(client.Any()).value();
  world_.RunFor(seconds(80));
  EXPECT_EQ(Run(client.Any()).value(), expiring);
  world_.RunFor(seconds(10));
  EXPECT_FALSE(expiring->is_usable());
  EXPECT_TRUE(Run(client.Any()).value()->is_usable());
  EXPECT_TRUE(lasting->is_usable());
}

TEST_F(KafkaLogin, ConnectionsShareATokenUntilItIsOldOrRejected) {
  OfferTokens();
  const Client client = NewClient();
  const auto other = Start(client.Connect("a:9092"));
  EXPECT_EQ(TextOf(Run(client.Connect("a:9092"))), "ok");
  EXPECT_EQ(TextOf(Finish(other)), "ok");
  for (const int wait : {70, 10}) {
    world_.RunFor(seconds(wait));
    EXPECT_EQ(TextOf(Run(client.Connect("a:9092"))), "ok");
  }
  revoked_ = "t2";
  EXPECT_THAT(TextOf(Run(client.Connect("a:9092"))), StartsWith("SASL_AUTHENTICATION_FAILED"));
  EXPECT_EQ(TextOf(Run(client.Connect("a:9092"))), "ok");
  EXPECT_THAT(presented_, ElementsAre("t1", "t1", "t1", "t2", "t2", "t3"));
  EXPECT_EQ(token_requests_[0].body, "grant_type=client_credentials&scope=read%20all");
  EXPECT_EQ(token_requests_[0].headers[0], "Authorization: Basic " + EncodeBase64("app:se%3Acret"));
}

TEST_F(KafkaLogin, WithoutAUrlThePasswordIsTheToken) {
  OfferTokens();
  config_.login = {.mechanism = "OAUTHBEARER", .password = "given"};
  EXPECT_EQ(Outcome(), "ok");
  EXPECT_THAT(presented_, ElementsAre("given"));
}

TEST_F(KafkaLogin, SaysWhyItGetsNoToken) {
  OfferTokens();
  const auto outcome_of = [&](int status, const std::string& body) {
    world_.http().Serve("https://idp/", [=](const auto&, auto respond) {
      respond(host::OutboundResponse{status, body});
    });
    return Outcome();
  };
  EXPECT_EQ(outcome_of(401, R"({"error":"invalid_client","error_description":"se:cret"})"),
            "SASL_AUTHENTICATION_FAILED: the token endpoint at idp responds with status 401 "
            "(invalid_client)");
  EXPECT_THAT(outcome_of(503, "busy"), StartsWith("NETWORK_EXCEPTION"));
  EXPECT_THAT(outcome_of(200, "<html>"), HasSubstr("without an access_token"));
  world_.http().Stop("https://idp/");
  EXPECT_EQ(Outcome(),
            "NETWORK_EXCEPTION: the token endpoint at idp: the server cannot be reached");
}

TEST_F(KafkaLogin, SaysWhichLoginTheListenerTakes) {
  OfferPlain();
  config_.login->mechanism = "SCRAM-SHA-512";
  EXPECT_THAT(Outcome(), HasSubstr("a:9092 does not accept SCRAM-SHA-512: use one of PLAIN"));
  config_.login.reset();
  broker_.OnFrame<MetadataApi>([](const auto&, const auto& socket) { socket->Close(); });
  EXPECT_EQ(Outcome(), "SASL_AUTHENTICATION_FAILED: a:9092 requires a login: give one for PLAIN");

  broker_.On<SaslHandshakeApi>([](const auto&) { return SaslHandshakeResponse{34}; });
  EXPECT_EQ(Outcome(), "NETWORK_EXCEPTION: a:9092 closed the connection");
  config_.login = {"PLAIN", "alice", "secret"};
  EXPECT_THAT(Outcome(), HasSubstr("a:9092 takes no login"));
}

TEST_F(KafkaLogin, AnInvalidLoginFailsWithoutAConnection) {
  for (const Login& login :
       {Login{"GSSAPI", "a", "b"}, Login{"PLAIN", "", "b"},
        Login{"PLAIN", std::string("a\0", 2), "b"}, Login{"OAUTHBEARER", "", "a\1b"}}) {
    config_.login = login;
    EXPECT_THAT(Outcome(), StartsWith("SASL_AUTHENTICATION_FAILED"));
  }
  EXPECT_EQ(broker_.accepted, 0);
}

}  // namespace
}  // namespace weir::kafka::client
