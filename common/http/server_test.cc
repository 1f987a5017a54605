// SPDX-License-Identifier: Apache-2.0
#include "common/http/server.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <array>
#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "tests/sim/world.h"

namespace weir::http {
namespace {

using std::chrono::seconds;
using testing::EndsWith;
using testing::StartsWith;

struct Visitor : host::SocketEvents {
  void OnReadable() override {
    std::array<char, 4096> bytes;
    heard.append(bytes.data(), socket->Read(bytes));
  }
  void OnEnd(const Result<void>&) override { has_ended = true; }

  host::Socket* socket = nullptr;
  std::string heard;
  bool has_ended = false;
};

class HttpServer : public testing::Test {
 protected:
  void SetUp() override {
    auto echo = [](const host::Caller&, std::string_view query, auto answer) {
      answer(Words(200, std::string(query)));
    };
    auto late = [this](const host::Caller&, std::string_view, auto answer) {
      late_ = std::move(answer);
    };
    auto who = [](const host::Caller& caller, std::string_view, auto answer) {
      Response response = Words(401, "<" + caller.authorization + ">");
      response.headers = {{"WWW-Authenticate", "Basic"}, {"WWW-Authenticate", "Bearer"}};
      answer(std::move(response));
    };
    server_.emplace(world_.AddProcess("server").host(),
                    Pages{{"/echo", echo}, {"/late", late}, {"/who", who}});
    ASSERT_TRUE(server_->Listen("server:80"));
    world_.AddProcess("client");
  }

  std::shared_ptr<Visitor> Visit(const std::string& request) {
    auto visitor = std::make_shared<Visitor>();
    visitor->socket =
        sockets_
            .emplace_back(world_.process("client").host().sockets->Connect("server:80", visitor))
            .get();
    visitor->socket->Send({Bytes::FromString(request)});
    world_.RunFor(std::chrono::milliseconds(100));
    return visitor;
  }

  sim::World world_{1};
  std::optional<Server> server_;
  Callback<void(Response)> late_;
  std::vector<std::shared_ptr<host::Socket>> sockets_;
};

TEST_F(HttpServer, AnswersOneRequestHoweverItIsCut) {
  const auto visitor = Visit("G");
  for (char c :
       std::string("ET /echo?a=1 HTTP/1.1\r\nHost: x\r\n\r\nGET /echo?b HTTP/1.1\r\n\r\n")) {
    visitor->socket->Send({Bytes::FromString({c})});
    world_.RunFor(std::chrono::milliseconds(1));
  }
  EXPECT_THAT(visitor->heard, AllOf(StartsWith("HTTP/1.1 200 OK\r\n"), EndsWith("\r\n\r\na=1\n")));
  EXPECT_TRUE(visitor->has_ended);
  EXPECT_THAT(Visit("HEAD /echo?a HTTP/1.0\r\n\r\n")->heard, EndsWith("close\r\n\r\n"));
}

TEST_F(HttpServer, ReadsEachFormOfATargetAndTypedLineEnds) {
  for (const std::string request :
       {"GET /echo?a#b HTTP/1.1\r\n\r\n", "GET http://x:80/echo?a HTTP/1.1\r\n\r\n",
        "GET /echo?a HTTP/1.0\nHost: x\n\n"}) {
    EXPECT_THAT(Visit(request)->heard, EndsWith("\r\n\r\na\n")) << request;
  }
}

TEST(HttpTransport, WaivesARequiredCertificateOnlyForProbes) {
  security::Settings settings;
  settings.protocols = {{"http", security::Protocol::kSaslSsl},
                        {"console", security::Protocol::kSaslSsl}};
  settings.tls.client_auth = security::ClientAuth::kRequired;
  EXPECT_EQ(Transport::Of(settings).client_auth, security::ClientAuth::kRequested);
  EXPECT_EQ(Transport::Of(settings, "console").client_auth, security::ClientAuth::kRequired);
}

TEST_F(HttpServer, ServesAnUnknownHostToProgramsButNotToBrowsers) {
  const std::string head = "GET /echo?secret HTTP/1.1\r\nHost: other.example\r\n";
  EXPECT_THAT(Visit(head + "\r\n")->heard, EndsWith("secret\n"));
  EXPECT_THAT(Visit(head + "Accept-Language:\r\nAccept: */*\r\n\r\n")->heard,
              AllOf(StartsWith("HTTP/1.1 403"), EndsWith("--http_host_names\n")));
}

TEST_F(HttpServer, SaysWhatWouldBeRight) {
  EXPECT_THAT(Visit("GET / HTTP/1.1\r\n\r\n")->heard, EndsWith("there are /echo /late /who\n"));
  EXPECT_THAT(Visit("POST /echo HTTP/1.1\r\n\r\n")->heard, StartsWith("HTTP/1.1 405"));
  EXPECT_THAT(Visit("\x16\x03\x01")->heard, StartsWith("HTTP/1.1 400"));
  EXPECT_THAT(Visit("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n")->heard, StartsWith("HTTP/1.1 400"));
  EXPECT_THAT(Visit("GET /" + std::string(17'000, 'a'))->heard, StartsWith("HTTP/1.1 431"));
}

TEST_F(HttpServer, PassesTheAuthorizationHeaderHoweverItIsCut) {
  const auto visitor = Visit("GET /who HTTP/1.1\r\nEmpty:\r\nauthOR");
  for (const char* piece : {"ization: Basic ", "YTpi \r\nX-Authorization: no\r\n\r\n"}) {
    visitor->socket->Send({Bytes::FromString(piece)});
    world_.RunFor(std::chrono::milliseconds(100));
  }
  EXPECT_THAT(visitor->heard, EndsWith("<Basic YTpi>\n"));
  EXPECT_THAT(visitor->heard,
              testing::HasSubstr("\r\nWWW-Authenticate: Basic\r\nWWW-Authenticate: Bearer\r\n"));
  EXPECT_THAT(Visit("GET /who HTTP/1.1\r\n\r\n")->heard, EndsWith("<>\n"));
}

TEST_F(HttpServer, LetsNobodyKeepAProbeOut) {
  std::vector<std::shared_ptr<Visitor>> silent;
  for (size_t i = 0; i < Options().connections_max; ++i) silent.push_back(Visit("GET "));
  EXPECT_THAT(Visit("GET /echo HTTP/1.1\r\n\r\n")->heard, StartsWith("HTTP/1.1 200"));
  EXPECT_TRUE(silent.front()->has_ended);
  EXPECT_FALSE(silent.back()->has_ended);
  world_.RunFor(seconds(30));
  EXPECT_TRUE(silent.back()->has_ended);
}

TEST_F(HttpServer, LetsGoOfAnAnswerThatIsNeverRead) {
  constexpr size_t kBytes = 16 << 20;
  const auto visitor = Visit("GET /late HTTP/1.1\r\n\r\n");
  visitor->socket->PauseReading();
  late_(Words(200, std::string(kBytes, 'x')));
  world_.RunFor(seconds(30));
  visitor->socket->ResumeReading();
  ASSERT_TRUE(world_.RunUntil([&] { return visitor->has_ended; }));
  EXPECT_LT(visitor->heard.size(), kBytes);
}

TEST_F(HttpServer, DropsAnAnswerThatComesTooLate) {
  const auto visitor = Visit("GET /late HTTP/1.1\r\n\r\n");
  world_.RunFor(seconds(30));
  late_(Words(200, "at last"));
  world_.RunFor(seconds(1));
  EXPECT_TRUE(visitor->has_ended);
  EXPECT_EQ(visitor->heard, "");
}

}  // namespace
}  // namespace weir::http
