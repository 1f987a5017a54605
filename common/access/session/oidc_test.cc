// SPDX-License-Identifier: Apache-2.0
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <string>
#include <utility>
#include <vector>

#include "common/access/session/console_login_fixture.h"
#include "common/access/session/oidc_client.h"
#include "common/access/session/oidc_messages.h"
#include "common/base/strings.h"
#include "common/security/jwt/json_object.h"

namespace weir::access {
namespace {

using Json = nlohmann::json;
using testing::HasSubstr;

constexpr char kDiscoveryUrl[] = "https://idp.test/.well-known/openid-configuration";
constexpr char kTokenUrl[] = "https://idp.test/token";

std::string Discovery(const Json& changes = Json::object()) {
  Json document = {{"issuer", "https://idp.test"},
                   {"authorization_endpoint", "https://idp.test/authorize"},
                   {"token_endpoint", kTokenUrl},
                   {"scopes_supported", {"openid", "groups", "phone"}}};
  document.update(changes);
  return document.dump();
}

std::string ValueIn(const std::string& query, const std::string& name) {
  const auto parameters = http::ParseQuery(query.substr(query.find('?') + 1));
  for (const auto& [key, value] : parameters.value_or(http::QueryParameters())) {
    if (key == name) return value;
  }
  return "";
}

class OidcLogin : public ConsoleLoginTest {
 protected:
  OidcLogin() {
    config_.oidc_client_id = "console";
    config_.oidc_client_secret = "hush+hush";
    issuer_.responses[kDiscoveryUrl] = Discovery();
    Restart();
  }

  // Returns where the browser is sent.
  std::string Start(const std::string& view = "#/topics?q=a") {
    return HeaderOf(Send("GET", "/auth/oidc/start?view=" + http::PercentEncoded(view)), "Location");
  }

  // The provider lets carol in, for the login that was sent to `url`.
  std::string Return(const std::string& url, const Json& changes = Json::object(),
                     const security::TokenSigner* signer = nullptr) {
    Json claims = {{"iss", "https://idp.test"},
                   {"aud", "console"},
                   {"sub", "carol"},
                   {"groups", {"ops"}},
                   {"nonce", ValueIn(url, "nonce")},
                   {"iat", 1},
                   {"exp", (host_.clock.WallNow().ms / 1000) + 100}};
    claims.update(changes);
    const std::string token = (signer != nullptr ? *signer : issuer_.signer).Sign(claims.dump());
    issuer_.responses[kTokenUrl] = Json{{"id_token", token}}.dump();
    return CallBack(url, "code=abc");
  }

  std::string CallBack(const std::string& url, const std::string& query) {
    return HeaderOf(Send("GET", "/auth/oidc/callback?state=" + ValueIn(url, "state") + "&" + query),
                    "Location");
  }
};

TEST_F(OidcLogin, ReturnsToTheViewAsTheTokensUserUntilTheTokenExpires) {
  const std::string url = Start();
  EXPECT_TRUE(url.starts_with("https://idp.test/authorize?response_type=code&")) << url;
  EXPECT_EQ(ValueIn(url, "redirect_uri"), "http://node.test:9295/auth/oidc/callback");
  EXPECT_EQ(ValueIn(url, "scope"), "openid groups");
  EXPECT_EQ(Return(url), "../../#/topics?q=a");
  EXPECT_EQ(Principal(), "User:carol Group:ops");
  EXPECT_THAT(Audited(), HasSubstr(R"("listener":"console","action":"OIDC")"));

  const IssuerRequest& exchange = issuer_.requests.back();
  EXPECT_EQ(exchange.authorization, "Basic " + EncodeBase64("console:hush%2Bhush"));
  EXPECT_EQ(EncodeBase64Url(security::Hash(security::ScramMechanism::kSha256,
                                           ValueIn(exchange.form, "code_verifier"))),
            ValueIn(url, "code_challenge"));
  world_.RunFor(std::chrono::seconds(131));
  EXPECT_EQ(Principal(), kRefused);
}

TEST_F(OidcLogin, UsesThePublicUrlBehindAProxy) {
  config_.url = http::ParseBaseUrl("https://example.test/weir/");
  Restart();
  const http::Response started = Send("GET", "/auth/oidc/start");
  EXPECT_THAT(HeaderOf(started, "Set-Cookie"),
              testing::EndsWith("Path=/weir/; HttpOnly; SameSite=Lax; Secure"));
  const std::string url = HeaderOf(started, "Location");
  EXPECT_EQ(ValueIn(url, "redirect_uri"), "https://example.test/weir/auth/oidc/callback");
  EXPECT_EQ(Return(url), "../../");
  EXPECT_EQ(ValueIn(issuer_.requests.back().form, "redirect_uri"), ValueIn(url, "redirect_uri"));
}

TEST_F(OidcLogin, NeverReturnsToAnotherSite) {
  for (const std::string& view :
       std::vector<std::string>{"https://other.test/", "//other.test", "../x", "#/a\r\nb",
                                "#/" + std::string(3000, 'a')}) {
    EXPECT_EQ(Return(Start(view)), "../../");
  }
}

TEST_F(OidcLogin, CompletesOnlyWhatThisBrowserHasRecentlyStarted) {
  const std::string expired = "../../?login_error=expired";
  const std::string earlier = Start();
  const std::string url = Start();
  const auto started = cookies_;
  EXPECT_EQ(Return(earlier), expired);
  std::string& cookie = cookies_.at("weir-login-1-9295");
  cookie.insert(cookie.find('.') + 1, "9");
  EXPECT_EQ(Return(url), expired);
  cookies_.clear();
  EXPECT_EQ(Return(url), expired);
  EXPECT_EQ(Return(""), expired);
  cookies_ = started;
  world_.RunFor(OidcClient::kLoginTimeMax);
  EXPECT_EQ(Return(url), expired);
  EXPECT_EQ(issuer_.requests.size(), 1U);
  EXPECT_EQ(Principal(), kRefused);
}

TEST_F(OidcLogin, RefusesATokenThatIsNotForThisLogin) {
  const std::string refused = "../../?login_error=token#/topics?q=a";
  for (const char* changes :
       {R"({"nonce":"other"})", R"({"nonce":null})", R"({"aud":"kafka"})", R"({"azp":"other"})",
        R"({"iss":"https://other.test"})", R"({"sub":"ANONYMOUS"})", R"({"groups":[1]})"}) {
    EXPECT_EQ(Return(Start(), Json::parse(changes)), refused) << changes;
  }
  const security::TokenSigner stranger("ES256", "key");
  EXPECT_EQ(Return(Start(), Json::object(), &stranger), refused);
  EXPECT_THAT(Audited(), HasSubstr("nonce is not that of this login"));
  EXPECT_EQ(Principal(), kRefused);
}

TEST_F(OidcLogin, SendsTheProvidersFailuresToTheLoginPageAndTheAuditLog) {
  issuer_.responses[kDiscoveryUrl] = Fail(Error::Kind::kUnavailable, "it is down");
  EXPECT_EQ(Start("#/a"), "../../?login_error=provider#/a");
  EXPECT_THAT(Audited(), HasSubstr("it is down"));
  issuer_.responses[kDiscoveryUrl] = Discovery();
  EXPECT_EQ(CallBack(Start(""), "error=access_denied"), "../../?login_error=denied");
  issuer_.responses[kTokenUrl] = "<html>";
  EXPECT_EQ(CallBack(Start(""), "code=abc"), "../../?login_error=provider");
  EXPECT_THAT(Audited(), testing::AllOf(HasSubstr("access_denied"), HasSubstr("no id_token"),
                                        testing::Not(HasSubstr("hush"))));
}

TEST_F(OidcLogin, BoundsTheCallsToAProviderThatHangs) {
  issuer_.responses.clear();
  auto flood_from = [this](size_t machine) {
    caller_.address = "10.0.1." + std::to_string(machine) + ":40000";
    for (size_t i = 0; i < OidcClient::kCallsMax; ++i) {
      login_->Serve(RequestFor("GET", "/auth/oidc/start"), [](const http::Response&) {});
    }
  };
  flood_from(0);
  EXPECT_EQ(issuer_.requests.size(), OidcClient::kCallsPerAddressMax);
  for (size_t machine = 1; machine < 10; ++machine) flood_from(machine);
  EXPECT_EQ(Start(""), "../../?login_error=provider");
  EXPECT_EQ(issuer_.requests.size(), OidcClient::kCallsMax);
  EXPECT_EQ(LogInAs("alice", "secret").status, 200);
  issuer_.responses[kDiscoveryUrl] = Discovery();
  world_.RunFor(std::chrono::seconds(1));
  EXPECT_EQ(Return(Start("")), "../../");
}

TEST_F(OidcLogin, NeedsAnIssuerThatIsAUrl) {
  security::Settings settings = Secured();
  EXPECT_TRUE(Validate(config_, settings));
  settings.authentication.oauth.issuer = "idp";
  EXPECT_FALSE(Validate(config_, settings));
}

TEST(OidcMessages, RefuseADiscoveryDocumentOfAnotherIssuerOrWithoutTls) {
  EXPECT_TRUE(ParseDiscovery(Discovery({{"scopes_supported", 7}}), "https://idp.test"));
  for (const char* changes :
       {R"({"issuer":"https://other.test"})", R"({"token_endpoint":"http://idp.test/token"})",
        R"({"token_endpoint":"file:///token"})", R"({"authorization_endpoint":7})",
        R"({"authorization_endpoint":"https://idp.test/\n"})"}) {
    EXPECT_FALSE(ParseDiscovery(Discovery(Json::parse(changes)), "https://idp.test")) << changes;
  }
}

TEST(OidcMessages, SendTheSecretAsTheProviderAsksAndNoneForAPublicClient) {
  const auto provider =
      ParseDiscovery(Discovery({{"token_endpoint_auth_methods_supported", {"client_secret_post"}}}),
                     "https://idp.test");
  ASSERT_TRUE(provider);
  const IssuerRequest posted = TokenRequest(*provider, {.client_id = "console"}, "code", "a&b");
  EXPECT_TRUE(posted.form.ends_with("&client_id=console&client_secret=a%26b")) << posted.form;
  const IssuerRequest open = TokenRequest({}, {.client_id = "console"}, "code", "");
  EXPECT_TRUE(open.form.ends_with("&client_id=console")) << open.form;
  EXPECT_EQ(posted.authorization + open.authorization, "");
}

}  // namespace
}  // namespace weir::access
