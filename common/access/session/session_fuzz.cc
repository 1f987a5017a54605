// SPDX-License-Identifier: Apache-2.0
// Any bytes as a browser's Cookie header, and as each message of an identity provider.
#include <glog/logging.h>

#include <string>
#include <string_view>

#include "common/access/session/cookies.h"
#include "common/access/session/oidc_messages.h"
#include "common/base/strings.h"
#include "tests/fuzz/target.h"

namespace weir::fuzz {
namespace {

constexpr std::string_view kDiscovery = R"({"issuer":"https://idp.test",
"authorization_endpoint":"https://idp.test/a?b=c","token_endpoint":"https://idp.test/t",
"scopes_supported":["openid","groups"],
"token_endpoint_auth_methods_supported":["client_secret_post"]})";

void Feed(std::string_view input) {
  const http::Request request{.headers = {{"cookie", std::string(input)}}};
  for (const std::string& value : access::CookieValues(request, "weir")) {
    CHECK(!value.contains(';'));
    CHECK(input.contains("weir=" + value));
  }
  const access::OidcAttempt attempt{.client_id = "console", .nonce = "unguessable"};
  if (const auto provider = access::ParseDiscovery(input, "https://idp.test")) {
    const std::string url = access::AuthorizationUrl(*provider, attempt);
    CHECK(url.starts_with("https://"));
    CHECK_EQ(url.find_first_of("\r\n #"), std::string::npos);
  }
  if (const auto token = access::ParseTokenResponse(input)) CHECK(!token->empty());
  CHECK(!access::CheckIdToken(input, attempt));
  CHECK(!access::CheckIdToken("e30." + EncodeBase64Url(input) + ".AA", attempt));
}

}  // namespace

Target MakeTarget() {
  return {.seeds = {"a=1; weir=abc;weir=;  weir=d=e", std::string(kDiscovery),
                    R"({"id_token":"e30.e30.AA"})", R"({"nonce":"other","azp":"console"})"},
          .feed = Feed,
          .inputs = 4'000};
}

}  // namespace weir::fuzz
