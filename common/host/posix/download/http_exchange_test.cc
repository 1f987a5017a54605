// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/download/http_exchange.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <httplib.h>

#include <chrono>
#include <cstdlib>
#include <fstream>
#include <future>
#include <memory>
#include <thread>

#include "common/host/certificates/issuer.h"

namespace weir::host {
namespace {

using testing::HasSubstr;

constexpr Validity kUntil2100 = {{0}, {4'102'444'800'000}};

std::string Saved(const std::string& name, const std::string& text) {
  std::string path = testing::TempDir() + "/" + name;
  std::ofstream(path) << text;
  return path;
}

class HttpExchange : public testing::Test {
 protected:
  ~HttpExchange() override {
    finished_.set_value();
    while (!server_->is_running()) std::this_thread::yield();
    server_->stop();
  }

  void Serve(std::unique_ptr<httplib::Server> server = std::make_unique<httplib::Server>()) {
    server_ = std::move(server);
    server_->Get("/", [](const httplib::Request& request, httplib::Response& response) {
      response.status = 403;
      response.set_content(request.get_header_value("Authorization"), "a/b");
    });
    server_->Get("/stalls", [this](auto&, auto&) { is_finished_.wait(); });
    port_ = server_->bind_to_any_port("127.0.0.1");
    serving_ = std::jthread([this] { server_->listen_after_bind(); });
  }

  void ServeTls(const std::string& certified_host) {
    const auto process = security::ParseProcessUri("weir://test/node/1").value();
    const auto own = IssueProcessCertificate(authority_, process, {certified_host}, kUntil2100);
    Serve(std::make_unique<httplib::SSLServer>(Saved("own.crt", own.value().certificate).c_str(),
                                               Saved("own.key", own.value().key).c_str()));
  }

  std::string Get(const std::string& scheme, const std::string& path = "/") const {
    const auto reply = ExchangeHttp({scheme, "127.0.0.1", port_, path}, options_);
    return reply ? std::to_string(reply->status) + " " + reply->body : reply.error().message;
  }

  const CertifiedKey authority_ = CreateAuthority("test", kUntil2100).value();
  const std::string authority_file_ = Saved("ca.crt", authority_.certificate);
  DownloadOptions options_{
      .bytes_max = 100, .timeout = std::chrono::hours(1), .authorization = "Bearer x"};
  std::promise<void> finished_;
  const std::shared_future<void> is_finished_ = finished_.get_future();
  std::unique_ptr<httplib::Server> server_;
  int port_ = 0;
  std::jthread serving_;
};

TEST_F(HttpExchange, ReturnsAnyStatusAndUsesNoProxy) {
  setenv("no_proxy", "other.test", 1);
  setenv("http_proxy", "unsupported://127.0.0.1", 1);
  Serve();
  EXPECT_EQ(Get("http"), "403 Bearer x");
}

TEST_F(HttpExchange, GivesUpOnASilentServer) {
  Serve();
  options_.step_timeout = std::chrono::milliseconds(500);
  EXPECT_THAT(Get("http", "/stalls"), HasSubstr("timed out without progress"));
  EXPECT_THAT(Get("https"), HasSubstr("https://127.0.0.1:" + std::to_string(port_) + " failed: "));
}

TEST_F(HttpExchange, TrustsTheNamedAuthorityOrElseTheSystems) {
  const auto untrusted = testing::ContainsRegex("not trusted.*unable to get local issuer");
  unsetenv("SSL_CERT_FILE");
  ServeTls("127.0.0.1");
  EXPECT_THAT(Get("https"), untrusted);
  setenv("SSL_CERT_FILE", authority_file_.c_str(), 1);
  EXPECT_EQ(Get("https"), "403 Bearer x");
  options_.authority = Saved("other.crt", CreateAuthority("other", kUntil2100).value().certificate);
  EXPECT_THAT(Get("https"), untrusted);
  options_.authority = authority_file_;
  EXPECT_EQ(Get("https"), "403 Bearer x");
  options_.authority += "-missing";
  EXPECT_THAT(Get("https"), HasSubstr("the authorities cannot be loaded"));
}

TEST_F(HttpExchange, RequiresACertificateForTheHost) {
  ServeTls("other.test");
  options_.authority = authority_file_;
  EXPECT_THAT(Get("https"), testing::ContainsRegex("not trusted.*IP address mismatch"));
}

}  // namespace
}  // namespace weir::host
