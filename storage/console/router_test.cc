// SPDX-License-Identifier: Apache-2.0
#include "storage/console/router.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <utility>

namespace weir::console {
namespace {

using testing::Contains;
using testing::HasSubstr;
using testing::Pair;

class ConsoleRouter : public testing::Test {
 protected:
  // The status, or the path that reached a backend.
  std::string Send(http::Request request) {
    request.connection = connection_;
    router_.Serve(std::move(request), [this](http::Response got) { response_ = std::move(got); });
    return response_.status == 200 ? response_.body.ToString() : std::to_string(response_.status);
  }
  std::string Get(const std::string& path, http::Headers headers = {}) {
    headers.emplace_back("host", "node-1:9295");
    return Send({.method = "GET", .path = path, .headers = std::move(headers)});
  }

  static void Echo(const http::Request& request, http::Respond respond) {
    respond({.body = Bytes::FromString(request.path)});
  }

  Config config_{.files = {{"/index.html", "text/html", R"(W/"1")", "plain", "gzipped"}}};
  bool is_logged_in_ = true;
  Router router_{config_,
                 {.auth = Echo,
                  .authenticate =
                      [this](const http::Request& request, auto done) {
                        if (is_logged_in_) return done(request.caller);
                        done(Refuse(ErrorCode::kSaslAuthenticationFailed, "log in"));
                      },
                  .api = Echo}};
  const std::shared_ptr<http::ConnectionStatus> connection_ =
      std::make_shared<http::ConnectionStatus>();
  http::Response response_;
};

TEST(ConsoleServer, RefusesAnUnknownHostToProgramsTooAndNamesItsFlag) {
  const http::Options options = ServerOptions();
  EXPECT_FALSE(options.serves_programs_at_any_host);
  EXPECT_THAT(options.error_response(403, "unknown").body.ToString(),
              testing::AllOf(HasSubstr("UNKNOWN_HOST"), HasSubstr("--console_url")));
}

TEST_F(ConsoleRouter, RefusesOtherOriginsExceptForFilesAndTheOidcCallback) {
  for (const http::Headers::value_type& header : http::Headers{{"origin", "http://other.example"},
                                                               {"origin", "http://node-1:8080"},
                                                               {"origin", "null"},
                                                               {"sec-fetch-site", "cross-site"},
                                                               {"sec-fetch-site", "same-site"}}) {
    EXPECT_EQ(Get("/api/a", {header}), "403") << header.second;
    EXPECT_EQ(Get("/auth/logout", {header}), "403") << header.second;
    EXPECT_EQ(Get("/", {header}), "plain");
    EXPECT_EQ(Get("/auth/oidc/callback", {header}), "/auth/oidc/callback");
  }
}

TEST_F(ConsoleRouter, AcceptsItsOwnOriginAndThatOfItsProxy) {
  EXPECT_EQ(Get("/api", {{"origin", "http://node-1:9295"}, {"sec-fetch-site", "same-origin"}}),
            "/api");
  EXPECT_EQ(Get("/api", {{"origin", "https://node-1:9295"}}), "/api");
  EXPECT_EQ(Send({.method = "GET",
                  .path = "/api",
                  .headers = {{"host", "node-1"}, {"origin", "http://node-1"}},
                  .caller = {.is_encrypted = true}}),
            "403");
  EXPECT_EQ(Get("/api", {{"origin", "https://proxy.example"}}), "403");
  config_.url = http::ParseBaseUrl("https://proxy.example:443/weir");
  EXPECT_EQ(Get("/api", {{"origin", "https://proxy.example"}}), "/api");
}

TEST_F(ConsoleRouter, RequiresJsonOfAPost) {
  auto post = [this](const std::string& path, const std::string& type) {
    return Send({.method = "POST", .path = path, .headers = {{"content-type", type}}});
  };
  for (const char* type : {"", "text/plain", "text/plain; application/json", "application/jsonp"}) {
    EXPECT_EQ(post("/api/a", type), "415") << type;
    EXPECT_EQ(post("/auth/login", type), "415") << type;
  }
  EXPECT_EQ(post("/api/a", "Application/JSON ; charset=utf-8"), "/api/a");
}

TEST_F(ConsoleRouter, AsksForALoginWithoutOpeningTheBrowsersDialog) {
  is_logged_in_ = false;
  EXPECT_EQ(Get("/api"), "401");
  EXPECT_FALSE(connection_->is_authenticated);
  EXPECT_THAT(response_.headers, Contains(Pair("WWW-Authenticate", HasSubstr("Basic"))));
  EXPECT_EQ(Get("/api/a", {{"origin", "http://node-1:9295"}}), "401");
  EXPECT_THAT(response_.headers, Contains(Pair("WWW-Authenticate", HasSubstr("Bearer"))));
  is_logged_in_ = true;
  EXPECT_EQ(Get("/api"), "/api");
  EXPECT_TRUE(connection_->is_authenticated);
}

TEST_F(ConsoleRouter, WorksWhetherOrNotTheProxyRemovesItsPath) {
  config_.url = http::ParseBaseUrl("https://proxy.example/tools/weir");
  for (const std::string prefix : {"", "/tools/weir"}) {
    EXPECT_EQ(Get(prefix + "/"), "plain");
    EXPECT_EQ(Get(prefix + "/api/a"), "/api/a");
    EXPECT_EQ(Get(prefix + "/auth/session"), "/auth/session");
  }
  EXPECT_EQ(Get("/tools/weirdo/"), "404");
  EXPECT_EQ(Get("/tools/weir"), "307");
  EXPECT_THAT(response_.headers, Contains(Pair("Location", "/tools/weir/")));
}

TEST_F(ConsoleRouter, CompressesAndRevalidatesFiles) {
  EXPECT_EQ(Get("/", {{"accept-encoding", "br, GZIP;q=0.5"}}), "gzipped");
  EXPECT_THAT(response_.headers, Contains(Pair("Content-Encoding", "gzip")));
  EXPECT_EQ(Get("/", {{"accept-encoding", "gzip;q=0"}}), "plain");
  EXPECT_EQ(Get("/", {{"if-none-match", R"(W/"1")"}}), "304");
  EXPECT_EQ(Get("/", {{"if-none-match", R"(W/"2")"}}), "plain");
  EXPECT_EQ(Get("/../index.html"), "404");
}

TEST_F(ConsoleRouter, AddsTheSecurityHeadersToEveryResponse) {
  for (const std::string path : {"/", "/api", "/auth/session", "/missing"}) {
    Get(path);
    EXPECT_THAT(response_.headers,
                AllOf(Contains(Pair("Content-Security-Policy", HasSubstr("default-src 'self';"))),
                      Contains(Pair("X-Content-Type-Options", "nosniff")),
                      Contains(Pair("Cache-Control", path == "/" ? "no-cache" : "no-store"))));
  }
}

}  // namespace
}  // namespace weir::console
