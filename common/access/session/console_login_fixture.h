// SPDX-License-Identifier: Apache-2.0
// A ConsoleLogin on a simulated host, with a browser that stores cookies and an identity provider
// whose responses the test sets.
#pragma once

#include <gtest/gtest.h>

#include <chrono>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/access/audit/audit_sink.h"
#include "common/access/authentication/identity_providers.h"
#include "common/access/session/console_login.h"
#include "common/security/jwt/key_set.h"
#include "common/security/jwt/testing/token_signer.h"
#include "common/security/sasl/scram_keys.h"
#include "common/security/sasl/testing/scram_passwords.h"
#include "tests/sim/world.h"

namespace weir::access {

class FakeIssuer final : public IdentityProviders {
 public:
  // By URL. A request to any other stays unanswered.
  using Responses = std::map<std::string, Result<std::string>>;

  SigningKeys signing_keys() const override { return {keys_}; }
  uint64_t RefreshSigningKeys() override { return 0; }
  std::unique_ptr<IssuerCall> CallIssuer(IssuerRequest request) override {
    requests.push_back(request);
    return std::make_unique<Call>(responses, std::move(request.url));
  }
  std::unique_ptr<KerberosAcceptor> NewKerberosAcceptor() const override { return nullptr; }
  std::string kerberos_realm() const override { return ""; }

  const security::TokenSigner signer{"ES256", "key"};
  Responses responses;
  std::vector<IssuerRequest> requests;

 private:
  class Call final : public IssuerCall {
   public:
    Call(const Responses& known, std::string url) : responses_(known), url_(std::move(url)) {}
    std::optional<Result<std::string>> Poll() override {
      if (!responses_.contains(url_)) return std::nullopt;
      return responses_.at(url_);
    }

   private:
    const Responses& responses_;
    const std::string url_;
  };

  const std::shared_ptr<const security::JsonWebKeySet> keys_ =
      std::make_shared<security::JsonWebKeySet>(
          security::JsonWebKeySet::Parse(signer.KeySet()).value());
};

class ConsoleLoginTest : public testing::Test, private AuditSink {
 protected:
  static constexpr char kRefused[] = "SASL_AUTHENTICATION_FAILED";

  static security::Settings Secured() {
    return {.protocols = {{"console", security::Protocol::kSaslPlaintext}},
            .authentication = {.oauth = {.jwks_url = "https://idp.test/keys",
                                         .issuer = "https://idp.test",
                                         .audiences = {"kafka"}}}};
  }

  explicit ConsoleLoginTest(security::Settings settings = Secured())
      : security_(host_, {std::move(settings), this, &issuer_}) {
    image_.cluster_id = ClusterId(host_.random.NextUuid());
    SetPassword("secret");
    Restart();
  }

  void Restart() { login_.emplace(host_, security_, guard_, config_); }

  // Of alice.
  void SetPassword(const std::string& password, const std::string& previous = "") {
    constexpr auto kMechanism = security::ScramMechanism::kSha256;
    auto credential = MakeScramCredential(kMechanism, password, "salt");
    if (!previous.empty()) {
      credential.previous_keys = MakeScramCredential(kMechanism, previous, "salt").keys;
    }
    image_.security.users.Set("alice", {{{kMechanism, credential}}, LogIndex(1)});
    security_.Publish(image_);
  }

  http::Request RequestFor(std::string method, const std::string& target) const {
    const size_t mark = target.find('?');
    http::Request request{.method = std::move(method),
                          .path = target.substr(0, mark),
                          .query = mark == std::string::npos ? "" : target.substr(mark + 1),
                          .headers = headers_,
                          .caller = caller_};
    std::string cookies = "other=1";
    for (const auto& [name, value] : cookies_) cookies += "; " + name + "=" + value;
    request.headers.emplace_back("cookie", cookies);
    return request;
  }

  http::Response Send(std::string method, const std::string& target, std::string body = "{}") {
    http::Request request = RequestFor(std::move(method), target);
    request.body = Bytes::FromString(std::move(body));
    std::optional<http::Response> served;
    login_->Serve(request, [&](http::Response response) { served = std::move(response); });
    EXPECT_TRUE(world_.RunUntil([&] { return served.has_value(); }, std::chrono::seconds(10)));
    const http::Response response = served.value_or(http::Response{.status = 0});
    for (const auto& [header, text] : response.headers) {
      if (header != "Set-Cookie") continue;
      const size_t equals = text.find('=');
      cookies_[text.substr(0, equals)] = text.substr(equals + 1, text.find(';') - equals - 1);
      if (text.contains("Max-Age=0")) cookies_.erase(text.substr(0, equals));
    }
    return response;
  }

  http::Response LogInAs(const std::string& user, const std::string& password) {
    return Send("POST", "/auth/login",
                R"({"user":")" + user + R"(","password":")" + password + R"("})");
  }

  // The principal and groups of an API call, or the name of its error.
  std::string Principal() {
    std::string outcome;
    login_->Authenticate(RequestFor("POST", "/api"), [&](const Answer<host::Caller>& caller) {
      outcome = caller ? caller->identity->principal : std::string(NameOf(caller.error().code));
      if (!caller) return;
      EXPECT_EQ(caller->authorization, "");
      for (const std::string& group : caller->identity->groups) outcome += " " + group;
    });
    world_.RunUntil([&] { return !outcome.empty(); }, std::chrono::seconds(10));
    return outcome;
  }

  static std::string HeaderOf(const http::Response& response, const std::string& name) {
    for (const auto& [header, text] : response.headers) {
      if (header == name) return text;
    }
    return "";
  }

  // What was audited since the last call.
  std::string Audited() {
    security_.audit.Flush();
    return std::exchange(audited_, "");
  }

  const AuditEvents events_{.logins = true};
  const std::string process_name_ = "node-1";
  std::string audited_;
  sim::World world_{1};
  const host::Host host_ = world_.AddProcess("node").host();
  FakeIssuer issuer_;
  metadata::Image image_;
  SecurityServices security_;
  Guard guard_{host_, security_, [this]() -> const metadata::Image& { return image_; }};
  ConsoleLoginConfig config_{
      .node_id = NodeId(1), .version = "9.9.9", .identity_providers = &issuer_};
  std::optional<ConsoleLogin> login_;
  // What the browser sends.
  http::Headers headers_ = {{"host", "node.test:9295"}};
  host::Caller caller_{.address = "10.0.0.7:40000"};
  std::map<std::string, std::string> cookies_;

 private:
  const AuditEvents& events() const override { return events_; }
  const std::string& process_name() const override { return process_name_; }
  void Write(AuditBatch batch) override {
    for (const std::string& line : batch.lines) audited_ += line + "\n";
  }
};

}  // namespace weir::access
