// SPDX-License-Identifier: Apache-2.0
#include "common/access/session/console_login.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <memory>
#include <optional>
#include <string>
#include <variant>

#include "common/access/session/console_login_fixture.h"
#include "common/base/strings.h"
#include "common/host/tls.h"

namespace weir::access {
namespace {

using testing::EndsWith;
using testing::HasSubstr;
using testing::Not;

TEST_F(ConsoleLoginTest, TellsAStrangerOnlyHowToLogIn) {
  EXPECT_EQ(Send("POST", "/auth/session").body.ToString(),
            R"({"console_url":"","has_session":false,"login_methods":["password"],)"
            R"("login_required":true,"principal":""})"
            "\n");
  EXPECT_EQ(Audited(), "");
  EXPECT_EQ(Principal(), kRefused);
}

TEST_F(ConsoleLoginTest, OpensASessionThatLogoutEndsOnTheServer) {
  EXPECT_THAT(HeaderOf(LogInAs("alice", "secret"), "Set-Cookie"),
              testing::MatchesRegex(
                  "weir-session-1-9295=[-_A-Za-z0-9]{43}; Path=/; HttpOnly; SameSite=Strict"));
  EXPECT_EQ(Principal(), "User:alice");
  EXPECT_THAT(Send("POST", "/auth/session").body.ToString(), HasSubstr("9.9.9"));
  const auto copied = cookies_;
  EXPECT_EQ(Send("GET", "/auth/logout").status, 405);
  EXPECT_EQ(Principal(), "User:alice");
  EXPECT_EQ(Send("POST", "/auth/logout").status, 200);
  EXPECT_TRUE(cookies_.empty());
  cookies_ = copied;
  EXPECT_EQ(Principal(), kRefused);
}

TEST_F(ConsoleLoginTest, AuditsEveryLoginAndReplacesTheBrowsersSession) {
  LogInAs("alice", "secret");
  const auto first = cookies_;
  Audited();
  LogInAs("alice", "secret");
  EXPECT_THAT(Audited(), HasSubstr(R"("outcome":"allowed","principal":"User:alice",)"
                                   R"("method":"password","address":"10.0.0.7",)"
                                   R"("listener":"console")"));
  EXPECT_EQ(Principal(), "User:alice");
  cookies_ = first;
  EXPECT_EQ(Principal(), kRefused);
}

TEST_F(ConsoleLoginTest, AnswersAnUnknownUserAsAWrongPassword) {
  const http::Response wrong = LogInAs("alice", "a guess");
  EXPECT_EQ(wrong.status, 401);
  EXPECT_TRUE(wrong.headers.empty());
  EXPECT_EQ(LogInAs("nobody", "a guess").body.ToString(), wrong.body.ToString());
  EXPECT_THAT(Audited(), testing::AllOf(HasSubstr("wrong password"), HasSubstr("nobody"),
                                        Not(HasSubstr("a guess"))));
}

TEST_F(ConsoleLoginTest, RefusesAMalformedLogin) {
  for (const char* body : {"", "[]", "{}", R"({"user":"alice"})", R"({"user":1,"password":2})",
                           R"({"user":"User:alice","password":"secret"})"}) {
    EXPECT_EQ(Send("POST", "/auth/login", body).status, 400) << body;
  }
  EXPECT_EQ(LogInAs("alice", std::string(100'000, 'x')).status, 400);
  EXPECT_EQ(Send("POST", "/auth/other").status, 404);
  EXPECT_EQ(Send("GET", "/auth/oidc/start").status, 404);
  EXPECT_TRUE(cookies_.empty());
}

TEST_F(ConsoleLoginTest, EndsASessionWhenItsPasswordStopsWorking) {
  LogInAs("alice", "secret");
  SetPassword("second", /*previous=*/"secret");
  EXPECT_EQ(Principal(), "User:alice");
  SetPassword("second");
  EXPECT_EQ(Principal(), kRefused);

  SetPassword("third", /*previous=*/"second");
  ASSERT_EQ(LogInAs("alice", "second").status, 200);
  SetPassword("third");
  EXPECT_EQ(Principal(), kRefused);
}

TEST_F(ConsoleLoginTest, EndsASessionWithItsUser) {
  LogInAs("alice", "secret");
  security::User recreated = *image_.security.users.Find("alice");
  recreated.created_at = LogIndex(2);
  image_.security.users.Set("alice", recreated);
  security_.Publish(image_);
  EXPECT_EQ(Principal(), kRefused);
}

TEST_F(ConsoleLoginTest, ScopesTheCookieToWhatTheBrowserSees) {
  auto cookie_for = [this](const std::string& origin) {
    headers_ = {{"host", "node.test:9295"}, {"origin", origin}};
    return HeaderOf(LogInAs("alice", "secret"), "Set-Cookie");
  };
  config_.url = http::ParseBaseUrl("https://example.test/weir");
  Restart();
  EXPECT_THAT(cookie_for("https://example.test"),
              EndsWith("Path=/weir/; HttpOnly; SameSite=Strict; Secure"));
  EXPECT_THAT(cookie_for("http://node.test:9295"), EndsWith("Path=/; HttpOnly; SameSite=Strict"));
  EXPECT_THAT(cookie_for("https://node.test:9295"),
              EndsWith("Path=/; HttpOnly; SameSite=Strict; Secure"));
}

TEST_F(ConsoleLoginTest, PrefersTheHeaderToTheCookieAndTheCookieToTheCertificate) {
  caller_.certificate = std::make_shared<host::PeerCertificate>("CN=bob");
  EXPECT_EQ(Principal(), "User:CN=bob");
  LogInAs("alice", "secret");
  EXPECT_EQ(Principal(), "User:alice");
  caller_.authorization = "Basic " + EncodeBase64("alice:a guess");
  EXPECT_EQ(Principal(), kRefused);
}

TEST_F(ConsoleLoginTest, GivesTheCertificateOfAProcessNoRights) {
  caller_.certificate = std::make_shared<host::PeerCertificate>(
      host::PeerCertificate{.subject = "OU=node-2", .process = security::ProcessIdentity{}});
  EXPECT_EQ(Principal(), kRefused);
  EXPECT_THAT(Send("POST", "/auth/session").body.ToString(), HasSubstr(R"("principal":"")"));
}

TEST_F(ConsoleLoginTest, TheGuardServesOnlyUsersWhomItHasAuthenticated) {
  const std::string name = "/weir.admin.v1.Cluster/GetCluster";
  const host::UnaryMethod serve = [](const host::Caller&, const Bytes&, host::Reply reply) {
    reply(host::CallStatus::Ok(), {});
  };
  const host::Methods methods = guard_.Protect({{name, serve}}, Port::kConsole);
  auto code_for = [&](std::shared_ptr<const security::Identity> identity) {
    std::optional<host::StatusCode> code;
    std::get<host::UnaryMethod>(methods.at(name))({.identity = std::move(identity)}, {},
                                                  [&](auto status, auto) { code = status.code; });
    return code;
  };
  security::Identity identity{.principal = "User:alice"};
  EXPECT_EQ(code_for(std::make_shared<security::Identity>(identity)), host::StatusCode::kOk);
  EXPECT_EQ(code_for(nullptr), host::StatusCode::kUnauthenticated);
  identity.process.emplace();
  EXPECT_EQ(code_for(std::make_shared<security::Identity>(identity)),
            host::StatusCode::kPermissionDenied);
}

class OptionalLogin : public ConsoleLoginTest {
 protected:
  OptionalLogin()
      : ConsoleLoginTest({.authorization = {.mode = security::AuthorizationMode::kEnforce}}) {}
};

TEST_F(OptionalLogin, DoesNotActAnonymouslyUntilThePageKnowsThatTheSessionHasEnded) {
  EXPECT_EQ(Principal(), "User:ANONYMOUS");
  LogInAs("alice", "secret");
  Restart();
  EXPECT_EQ(Principal(), kRefused);
  EXPECT_THAT(Send("POST", "/auth/session").body.ToString(), HasSubstr("User:ANONYMOUS"));
  EXPECT_EQ(Principal(), "User:ANONYMOUS");
}

class NoSecurity : public ConsoleLoginTest {
 protected:
  NoSecurity() : ConsoleLoginTest(security::Settings()) {}
};

TEST_F(NoSecurity, IgnoresCredentialsAndOffersNoLogin) {
  caller_.authorization = "Bearer for a proxy";
  EXPECT_EQ(Principal(), "User:ANONYMOUS");
  EXPECT_THAT(Send("POST", "/auth/session").body.ToString(), HasSubstr(R"("login_methods":[])"));
  EXPECT_EQ(LogInAs("alice", "secret").status, 400);
}

}  // namespace
}  // namespace weir::access
