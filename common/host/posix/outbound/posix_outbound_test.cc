// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/outbound/posix_outbound.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <httplib.h>

#include <array>
#include <future>
#include <optional>
#include <thread>

#include "common/host/posix/process.h"
#include "common/host/posix/tls/test_authority.h"

namespace weir::host {
namespace {

using testing::HasSubstr;
using testing::StartsWith;

std::string TextIn(const std::string& path) { return Valid(ReadPemFile({path, ""})); }

struct Reader final : SocketEvents {
  void OnReadable() override {
    std::array<char, 4096> bytes;
    text.append(bytes.data(), socket->Read(bytes));
  }
  void OnEnd(const Result<void>& how) override { end = how; }

  std::shared_ptr<Socket> socket;
  std::string text;
  std::optional<Result<void>> end;
};

// The process has no certificates. The server echoes a request's method, body and header "X".
class RealOutbound : public testing::Test {
 protected:
  ~RealOutbound() override {
    outbound_.reset();
    finished_.set_value();
    if (server_) server_->stop();
  }

  void Serve(std::unique_ptr<httplib::Server> server) {
    server_ = std::move(server);
    const auto echo = [](const httplib::Request& request, httplib::Response& response) {
      response.status = 418;
      response.set_content(request.method + request.body + request.get_header_value("X"), "a/b");
    };
    server_->Get("/", echo).Post("/", echo);
    server_->Get("/stalls", [this](auto&, auto&) { is_finished_.wait(); });
    address_ = "127.0.0.1:" + std::to_string(server_->bind_to_any_port("127.0.0.1"));
    serving_ = std::jthread([this] { server_->listen_after_bind(); });
    while (!server_->is_running()) std::this_thread::yield();
  }
  void ServeTls(const std::string& certified_host, bool needs_certificate = false) {
    const auto own = authority_.Process("weir://test/node/1", ValidFor(), {certified_host});
    Serve(
        std::make_unique<httplib::SSLServer>(own.certificate.c_str(), own.key.c_str(),
                                             needs_certificate ? own.authority.c_str() : nullptr));
  }

  void RunUntil(const std::function<bool()>& holds) {
    while (!holds()) {
      world_.loop().RunAt(SystemClock().Now() + std::chrono::milliseconds(1),
                          [this] { world_.loop().Stop(); });
      world_.loop().Run();
    }
  }

  std::string Send(const OutboundRequest& request) {
    std::optional<Result<OutboundResponse>> response;
    outbound_->Send(request, [&](Result<OutboundResponse> got) { response = std::move(got); });
    RunUntil([&] { return response.has_value(); });
    return *response ? std::to_string((*response)->status) + " " + (*response)->body
                     : response->error().message;
  }
  std::string SendHttps(const TlsClientConfig& tls) {
    return Send({.url = "https://" + address_, .tls = tls});
  }
  // The same request, written to a socket whose connector is gone.
  std::string Converse(const TlsClientConfig& tls) {
    const auto reader = std::make_shared<Reader>();
    reader->socket = Valid(outbound_->NewTlsConnector(tls))->Connect(address_, reader);
    reader->socket->Send({Bytes::FromString("GET / HTTP/1.1\r\nConnection: close\r\n\r\n")});
    RunUntil([&] { return reader->end.has_value(); });
    return reader->text + (*reader->end ? "" : reader->end->error().message);
  }

  TestAuthority authority_;
  PosixHost world_{{}};
  std::optional<PosixOutbound> outbound_{world_.host()};
  std::promise<void> finished_;
  const std::shared_future<void> is_finished_ = finished_.get_future();
  std::unique_ptr<httplib::Server> server_;
  Endpoint address_;
  std::jthread serving_;
};

TEST_F(RealOutbound, SendsHeadersAndBodiesAndBoundsTheResponse) {
  Serve(std::make_unique<httplib::Server>());
  const std::string url = "http://" + address_;
  EXPECT_EQ(Send({.url = url, .headers = {"X: 1"}}), "418 GET1");
  EXPECT_EQ(Send({.url = url, .body = "a=b"}), "418 POSTa=b");
  EXPECT_EQ(Send({.url = url, .body = ""}), "418 POST");
  EXPECT_EQ(Send({.url = url, .response_bytes_max = 2}), "it is larger than 2 bytes");
  EXPECT_THAT(Send({.url = url, .headers = {"X: 1\r\nY: 2"}}), HasSubstr("line break"));
  EXPECT_THAT(Send({.url = "file://" + authority_.path()}), StartsWith("write the URL as"));
  EXPECT_THAT(Send({.url = url + "/stalls", .timeout = std::chrono::milliseconds(100)}),
              testing::Not(StartsWith("200")));
}

TEST_F(RealOutbound, TrustsOnlyTheGivenAuthority) {
  ServeTls("127.0.0.1");
  EXPECT_EQ(SendHttps({authority_.pem()}), "418 GET");
  EXPECT_THAT(Converse({authority_.pem()}), StartsWith("HTTP/1.1 418"));
  // The connection of the first request is still open, and must not be used for these.
  for (const std::string& other : {TestAuthority("other").pem(), std::string()}) {
    EXPECT_THAT(SendHttps({other}), HasSubstr("not trusted"));
    EXPECT_THAT(Converse({other}), HasSubstr("unknown authority"));
  }
}

TEST_F(RealOutbound, RequiresACertificateForTheHost) {
  ServeTls("other.test");
  EXPECT_THAT(SendHttps({authority_.pem()}), HasSubstr("IP address mismatch"));
  EXPECT_THAT(Converse({authority_.pem()}), HasSubstr("does not name the host 127.0.0.1"));
}

TEST_F(RealOutbound, PresentsAClientCertificate) {
  ServeTls("127.0.0.1", /*needs_certificate=*/true);
  const security::TlsFiles user = authority_.User("mirror");
  const TlsClientConfig tls{authority_.pem(), TextIn(user.certificate), TextIn(user.key)};
  EXPECT_EQ(SendHttps(tls), "418 GET");
  EXPECT_THAT(Converse(tls), StartsWith("HTTP/1.1 418"));
  EXPECT_NE(SendHttps({authority_.pem()}), "418 GET");
  EXPECT_THAT(Converse({authority_.pem()}), testing::Not(StartsWith("HTTP")));
}

TEST_F(RealOutbound, NamesTheTextThatIsWrong) {
  const std::string certificate = TextIn(authority_.User("a").certificate);
  const std::string other_key = TextIn(authority_.User("b").key);
  const auto error_of = [&](const TlsClientConfig& tls) {
    const auto connector = outbound_->NewTlsConnector(tls);
    return connector ? "" : connector.error().message;
  };
  EXPECT_THAT(error_of({"text"}), StartsWith("the certificate authorities: no certificate found"));
  EXPECT_THAT(error_of({"", "text", other_key}), StartsWith("the client certificate: no"));
  EXPECT_THAT(error_of({"", certificate, other_key}),
              StartsWith("the private key: the key does not"));
  EXPECT_THAT(error_of({"", certificate}), HasSubstr("belong together"));
}

TEST_F(RealOutbound, DropsARequestInProgressWhenItEnds) {
  Serve(std::make_unique<httplib::Server>());
  const auto held = std::make_shared<int>();
  outbound_->Send({.url = "http://" + address_ + "/stalls", .timeout = std::chrono::hours(1)},
                  [held](const auto&) { ADD_FAILURE(); });
  EXPECT_EQ(Send({.url = "http://" + address_}), "418 GET");
  outbound_.reset();
  EXPECT_EQ(held.use_count(), 1);
}

}  // namespace
}  // namespace weir::host
