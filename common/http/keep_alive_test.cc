// SPDX-License-Identifier: Apache-2.0
// The server as the console uses it: with bodies, keep-alive and its limits.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <array>
#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/http/server.h"
#include "tests/sim/world.h"

namespace weir::http {
namespace {

using std::chrono::seconds;
using testing::EndsWith;
using testing::HasSubstr;
using testing::StartsWith;

struct TestClient : host::SocketEvents {
  void OnReadable() override {
    std::array<char, 64 << 10> bytes;
    received.append(bytes.data(), socket->Read(bytes));
    if (received.size() >= pauses_at) socket->PauseReading();
  }
  void OnEnd(const Result<void>&) override { has_ended = true; }

  host::Socket* socket = nullptr;
  std::string received;
  size_t pauses_at = SIZE_MAX;
  bool has_ended = false;
};

std::string Get(const std::string& path) { return "GET " + path + " HTTP/1.1\r\n\r\n"; }

std::string PostHead(size_t length, const std::string& path = "/echo") {
  return "POST " + path + " HTTP/1.1\r\nContent-Length: " + std::to_string(length) + "\r\n\r\n";
}

class HttpKeepAlive : public testing::Test {
 protected:
  static constexpr size_t kMib = 1 << 20;
  using Client = std::shared_ptr<TestClient>;

  void SetUp() override {
    server_.emplace(world_.AddProcess("server").host(),
                    std::bind_front(&HttpKeepAlive::Serve, this),
                    Options{.keeps_alive = true,
                            .connections_max = 4,
                            .body_bytes_max = kMib,
                            .total_request_bytes_max = kMib,
                            .total_response_bytes_max = 20 * kMib,
                            .connection_timeout = std::nullopt,
                            .idle_timeout = seconds(100),
                            .head_timeout = seconds(10),
                            .body_timeout = seconds(20),
                            .responder_timeout = seconds(40),
                            .write_timeout = seconds(30)});
    ASSERT_TRUE(server_->Listen("server:80"));
    world_.AddProcess("client");
  }

  void Serve(Request request, Respond respond) {
    if (request.path == "/login" || request.path == "/late") request.MarkAuthenticated();
    if (request.path == "/late" || request.path == "/slow-login") {
      late_.emplace_back(std::move(request), std::move(respond));
      return;
    }
    Response response = Words(200, "<" + request.query + request.body.ToString() + ">");
    if (request.path == "/large") response.body = Bytes::FromString(std::string(16 * kMib, 'x'));
    if (request.path == "/header") response.headers = {{"Location", "a\r\nSet-Cookie: b"}};
    respond(std::move(response));
  }

  Client Connect(const std::string& bytes, size_t pauses_at = SIZE_MAX) {
    auto client = std::make_shared<TestClient>();
    client->pauses_at = pauses_at;
    sockets_.push_back(world_.process("client").host().sockets->Connect("server:80", client));
    client->socket = sockets_.back().get();
    Send(client, bytes);
    return client;
  }

  void Send(const Client& client, const std::string& bytes) {
    if (!bytes.empty()) client->socket->Send({Bytes::FromString(bytes)});
    world_.RunFor(seconds(1));
  }

  sim::World world_{1};
  std::optional<Server> server_;
  std::vector<std::pair<Request, Respond>> late_;
  std::vector<std::shared_ptr<host::Socket>> sockets_;
};

TEST_F(HttpKeepAlive, AnswersPipelinedRequestsInOrder) {
  const Client client = Connect(Get("/late") + PostHead(1) + "b" + Get("/echo?c"));
  Send(client, "GET /echo?d HTTP/1.1\r\nConnection: close\r\n\r\n" + Get("/echo?e"));
  EXPECT_EQ(client->received, "");
  late_.at(0).second(Words(200, "<a>"));
  world_.RunFor(seconds(1));
  EXPECT_THAT(client->received, testing::MatchesRegex(".*<a>.*<b>.*<c>.*<d>\n"));
  EXPECT_TRUE(client->has_ended);
}

TEST_F(HttpKeepAlive, ReadsAChunkedBodyAfterContinue) {
  const Client client =
      Connect("POST /echo HTTP/1.1\r\nTransfer-Encoding: chunked\r\nExpect: 100-Continue\r\n\r\n");
  EXPECT_EQ(client->received, "HTTP/1.1 100 Continue\r\n\r\n");
  Send(client, "2\r\nab\r\n1\r\nc\r\n0\r\n\r\n");
  EXPECT_THAT(client->received, EndsWith("<abc>\n"));
  EXPECT_FALSE(client->has_ended);
}

TEST_F(HttpKeepAlive, IgnoresTrailersAndUpgrades) {
  Connect(
      "POST /late HTTP/1.1\r\nConnection: Upgrade\r\nUpgrade: h2c\r\n"
      "Transfer-Encoding: chunked\r\n\r\n1\r\na\r\n0\r\nAuthorization: Basic YTpi\r\n\r\n");
  EXPECT_EQ(late_.at(0).first.body.view(), "a");
  EXPECT_EQ(late_.at(0).first.caller.authorization, "");
}

TEST_F(HttpKeepAlive, RefusesAmbiguousRequests) {
  for (const std::string headers :
       {"Content-Length: 5\r\nTransfer-Encoding: chunked",
        "Transfer-Encoding: chunked\r\nContent-Length: 5", "Content-Length: 5\r\nContent-Length: 0",
        "Transfer-Encoding : chunked", "Transfer-Encoding: gzip, chunked", "Content-Length: -5",
        "Host: a\r\nHost: b", "Authorization: a\r\nAuthorization: b"}) {
    const Client client = Connect("POST /late HTTP/1.1\r\n" + headers + "\r\n\r\n0\r\n\r\n");
    EXPECT_THAT(client->received, testing::ContainsRegex("^HTTP/1.1 (400|501)")) << headers;
    EXPECT_TRUE(client->has_ended) << headers;
  }
  EXPECT_TRUE(late_.empty());
}

TEST_F(HttpKeepAlive, KeepsLineEndsOutOfHeaders) {
  EXPECT_THAT(Connect(Get("/header"))->received, HasSubstr("\r\nLocation: a  Set-Cookie: b\r\n"));
}

TEST_F(HttpKeepAlive, BoundsEachBody) {
  EXPECT_THAT(Connect(PostHead(kMib) + std::string(kMib, 'x'))->received, EndsWith("x>\n"));
  EXPECT_THAT(Connect(PostHead(kMib + 1))->received, StartsWith("HTTP/1.1 413"));
  const Client chunked = Connect("POST /echo HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n" +
                                 ("200000\r\n" + std::string(2 * kMib, 'x')));
  EXPECT_THAT(chunked->received, StartsWith("HTTP/1.1 413"));
  world_.RunFor(seconds(5));
  EXPECT_TRUE(chunked->has_ended);
}

TEST_F(HttpKeepAlive, BoundsAllLargeBodiesTogetherUntilTheyAreServed) {
  const std::string large = PostHead(kMib / 2) + std::string(kMib / 2, 'x');
  Connect(PostHead(kMib, "/late") + std::string(kMib, 'x'))->socket->Abort();
  EXPECT_THAT(Connect(large)->received, StartsWith("HTTP/1.1 503"));
  EXPECT_THAT(Connect(PostHead(1) + "a")->received, EndsWith("<a>\n"));
  late_.clear();
  EXPECT_THAT(Connect(large)->received, StartsWith("HTTP/1.1 200"));
}

TEST_F(HttpKeepAlive, BoundsLargeResponsesAndDropsAClientThatDoesNotRead) {
  Connect(Get("/large"), 1);
  EXPECT_THAT(Connect(Get("/large"))->received, StartsWith("HTTP/1.1 503"));
  EXPECT_THAT(Connect(Get("/echo"))->received, StartsWith("HTTP/1.1 200"));
  world_.RunFor(seconds(60));
  EXPECT_EQ(Connect(Get("/large"))->received.substr(0, 12), "HTTP/1.1 200");
}

TEST_F(HttpKeepAlive, WaitsForASlowReaderThatMakesProgress) {
  const Client client = Connect(Get("/large"), 1);
  for (int i = 0; i < 9; ++i) {
    world_.RunFor(seconds(20));
    client->pauses_at += 2 * kMib;
    client->socket->ResumeReading();
  }
  world_.RunFor(seconds(1));
  EXPECT_GT(client->received.size(), 16 * kMib);
}

TEST_F(HttpKeepAlive, EachStepHasItsDeadline) {
  const Client idle = Connect(Get("/echo"));
  const Client served = Connect(Get("/late"));
  const Client body = Connect(PostHead(1000));
  const Client head = Connect("GET /");
  auto trickle = [&](int duration_s) {
    for (int i = 0; i < duration_s; ++i) {
      head->socket->Send({Bytes::FromString("x")});
      Send(body, "x");
    }
  };
  trickle(10);
  EXPECT_TRUE(head->has_ended);
  EXPECT_FALSE(body->has_ended);
  trickle(10);
  EXPECT_TRUE(body->has_ended);
  EXPECT_EQ(served->received, "");
  world_.RunFor(seconds(20));
  EXPECT_THAT(served->received, StartsWith("HTTP/1.1 504"));
  EXPECT_FALSE(idle->has_ended);
  world_.RunFor(seconds(60));
  EXPECT_TRUE(idle->has_ended);
}

TEST_F(HttpKeepAlive, StrangersDoNotPushOutUsers) {
  const Client working = Connect(Get("/late"));
  const Client idle = Connect(Get("/login"));
  const Client uploading = Connect(Get("/login") + PostHead(2) + "a");
  const Client stranger = Connect(Get("/echo"));
  for (int i = 0; i < 8; ++i) Connect(i % 2 == 0 ? "" : "GET /");
  EXPECT_TRUE(stranger->has_ended);
  EXPECT_FALSE(working->has_ended || idle->has_ended || uploading->has_ended);
}

TEST_F(HttpKeepAlive, SparesALoginInProgress) {
  const Client idle = Connect(Get("/login"));
  const Client login = Connect(Get("/slow-login"));
  for (int i = 0; i < 3; ++i) Connect(Get("/late"));
  EXPECT_TRUE(idle->has_ended);
  EXPECT_FALSE(login->has_ended);
}

TEST_F(HttpKeepAlive, AFloodOfLoginsKeepsNobodyOut) {
  const Client idle = Connect(Get("/login"));
  for (int i = 0; i < 8; ++i) Connect(Get("/slow-login"));
  EXPECT_THAT(Connect(Get("/login"))->received, StartsWith("HTTP/1.1 200"));
  EXPECT_FALSE(idle->has_ended);
}

TEST_F(HttpKeepAlive, RefusesAConnectionOnlyWhenAllAreWorking) {
  const Client idle = Connect(Get("/login"));
  for (int i = 0; i < 4; ++i) Connect(Get("/late"));
  EXPECT_TRUE(idle->has_ended);
  EXPECT_TRUE(Connect(Get("/late"))->has_ended);
  ASSERT_EQ(late_.size(), 4);
  for (const auto& [request, respond] : late_) EXPECT_FALSE(request.is_cancelled());
}

TEST_F(HttpKeepAlive, TellsTheResponderOfADisconnect) {
  const Client client = Connect(Get("/late"));
  EXPECT_FALSE(late_.at(0).first.is_cancelled());
  client->socket->Close();
  world_.RunFor(seconds(1));
  EXPECT_TRUE(late_.at(0).first.is_cancelled());
}

}  // namespace
}  // namespace weir::http
