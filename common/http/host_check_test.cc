// SPDX-License-Identifier: Apache-2.0
#include "common/http/host_check.h"

#include <gtest/gtest.h>

#include <string>

namespace weir::http {
namespace {

bool TrustsHost(const std::string& host, bool is_encrypted = false) {
  Request request{.method = "GET", .path = "/", .headers = {{"host", host}}};
  request.caller.is_encrypted = is_encrypted;
  return HasTrustedHost(request, {"node-1.example.com"});
}

TEST(HostCheck, TrustsAddressesOwnNamesAndPrivateNames) {
  for (const char* host :
       {"", "127.0.0.1:1", "10.1.2.3", "[::1]:9295", "LOCALHOST:80", "a.localhost",
        "Node-1.Example.com.:9295", "schema_registry:8081", "host.docker.internal:8081",
        "weir-schema-registry.weir.svc:8081", "weir-console.weir.svc.cluster.local."}) {
    EXPECT_TRUE(TrustsHost(host)) << host;
  }
}

TEST(HostCheck, TrustsAPublicNameOnlyOverTls) {
  for (const char* host :
       {"other.example", "other.example.", "127.0.0.1.other.example", "localhost.other.example",
        "node-1.example.com.other.example", "other.example@node-1", "a.notlocalhost", "weir.dev",
        "a.svc.other.example", "laptop.local", "a!b.other.example"}) {
    EXPECT_FALSE(TrustsHost(host)) << host;
    EXPECT_TRUE(TrustsHost(host, /*is_encrypted=*/true)) << host;
  }
}

TEST(HostCheck, OneHeaderOfABrowserIsEnough) {
  for (const auto& header : Headers{{"accept-language", "en"},
                                    {"accept-language", ""},
                                    {"origin", "null"},
                                    {"referer", "http://other.example/"},
                                    {"sec-fetch-site", "same-origin"},
                                    {"user-agent", "Mozilla/5.0"}}) {
    const Headers headers = {header, {"user-agent", "Prometheus/3.5.0"}};
    EXPECT_TRUE(MayComeFromBrowser({.method = "GET", .path = "/", .headers = headers}))
        << header.first;
  }
  const Headers scrape = {{"user-agent", "Prometheus/3.5.0"}, {"accept-encoding", "gzip"}};
  EXPECT_FALSE(MayComeFromBrowser({.method = "GET", .path = "/", .headers = scrape}));
}

}  // namespace
}  // namespace weir::http
