// SPDX-License-Identifier: Apache-2.0
// What a client gets before and after its login, at a gRPC port that requires one.
#include <sys/resource.h>

#include <algorithm>

#include "common/host/login_check.h"
#include "common/host/posix/tls/tls_fixture.h"

namespace weir::host {
namespace {

constexpr char kAppend[] = "/weir.log.v1.Log/Append";
constexpr char kAppendStream[] = "/weir.log.v1.Log/AppendStream";
constexpr char kHealthCheck[] = "/grpc.health.v1.Health/Check";
constexpr char kHealthWatch[] = "/grpc.health.v1.Health/Watch";
constexpr char kToken[] = "Bearer valid";
constexpr size_t kLargeBytes = 16 << 20;
constexpr LoginLimits kWithoutDeadline{.timeout = std::chrono::hours(1)};

std::string Http2Frame(char type, const std::string& payload) {
  const auto high = static_cast<char>(payload.size() >> 8);
  return std::string{0, high, static_cast<char>(payload.size()), type, 0, 0, 0, 0, 0} + payload;
}

std::string Http2Preface() { return "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + Http2Frame(4, ""); }

// Frames that a server ignores, and then a ping, whose text it echoes.
std::string PingAfter(size_t bytes) {
  std::string frames;
  while (frames.size() < bytes) frames += Http2Frame('x', std::string(1000, 'x'));
  return frames + Http2Frame(6, "any text");
}

struct HeardStream final : StreamEvents {
  void OnMessage(Bytes) override { has_message = true; }
  void OnEnd(CallStatus status) override { end = status.code; }

  std::shared_ptr<Stream> stream;
  bool has_message = false;
  std::optional<StatusCode> end;
};

class LoweredFileLimit {
 public:
  explicit LoweredFileLimit(rlim_t files) {
    PCHECK(getrlimit(RLIMIT_NOFILE, &before_) == 0);
    const rlimit lowered{files, before_.rlim_max};
    PCHECK(setrlimit(RLIMIT_NOFILE, &lowered) == 0);
  }
  ~LoweredFileLimit() { setrlimit(RLIMIT_NOFILE, &before_); }
  LoweredFileLimit(const LoweredFileLimit&) = delete;
  LoweredFileLimit& operator=(const LoweredFileLimit&) = delete;

 private:
  rlimit before_{};
};

// The parameter says whether the port has TLS.
class LoginGateTest : public TlsFixture, public testing::WithParamInterface<bool> {
 protected:
  Endpoint StartServer(LoginLimits limits = kWithoutDeadline) {
    server_.emplace(
        loop_, "", Keepalive(), Ports::kOwn, kKeepaliveOfClients,
        TransportSecurity{.credentials = GetParam() ? authority_.NodeCredentials(1) : nullptr,
                          .client_port_requires_tls = GetParam()},
        limits);
    server_->InterceptBuiltInMethods([this](Methods methods, bool) {
      methods[kLoginCheck] = UnaryMethod([this](const Caller& caller, const Bytes&, Reply reply) {
        if (holds_checks_) return held_checks_.push_back(std::move(reply));
        const bool is_valid = caller.authorization == valid_token_;
        reply({is_valid ? StatusCode::kOk : StatusCode::kUnauthenticated, "", ""}, {});
      });
      return methods;
    });
    return AddPort();
  }

  Endpoint AddPort() {
    const UnaryMethod append = [this](const Caller& caller, const Bytes& request, Reply reply) {
      appended_.push_back(request.size());
      last_address_ = caller.address;
      reply(CallStatus::Ok(), {});
    };
    const StreamMethod stream = [](const Caller&, const std::shared_ptr<Stream>& own) {
      own->Finish(CallStatus::Ok());
      return std::make_shared<HeardStream>();
    };
    return Valid(
        server_->ListenForClients("127.0.0.1:0", {{kAppend, append}, {kAppendStream, stream}}));
  }

  Process& ClientWith(const std::string& authorization) {
    return Start(
        {.credentials =
             GetParam() ? Valid(LoadClientCredentials({.authority = authority_.path()})) : nullptr,
         .authorization = authorization});
  }

  static std::shared_ptr<std::optional<StatusCode>> Begin(Process& from, const Endpoint& to,
                                                          const std::string& method, size_t bytes) {
    auto code = std::make_shared<std::optional<StatusCode>>();
    from.network.Call(to, method, {Bytes::FromString(std::string(bytes, 'x'))},
                      std::chrono::seconds(20),
                      [code](const CallStatus& status, const Bytes&) { *code = status.code; });
    return code;
  }
  StatusCode Call(Process& from, const Endpoint& to, const std::string& method = kAppend,
                  size_t bytes = 0) {
    const auto code = Begin(from, to, method, bytes);
    RunUntil([&] { return code->has_value(); });
    return **code;
  }
  // Tries until it succeeds. Returns the address of the connection.
  Endpoint LogIn(Process& from, const Endpoint& to) {
    RunUntil([&] { return Call(from, to) == StatusCode::kOk; });
    return last_address_;
  }

  // Returns when gRPC has greeted it, or it was closed.
  std::shared_ptr<ReadingEnd> ConnectStranger(const Endpoint& to, const std::string& frames = "") {
    auto stranger = Connect(ClientWith(""), to, Http2Preface() + frames);
    RunUntil([&] { return !stranger->read.empty() || stranger->end; });
    return stranger;
  }
  // Returns at its first message, or at its end.
  std::shared_ptr<HeardStream> WatchHealth(Process& from, const Endpoint& to) {
    auto watch = std::make_shared<HeardStream>();
    watch->stream = from.network.Open(to, kHealthWatch, watch);
    watch->stream->Send({});
    RunUntil([&] { return watch->has_message || watch->end; });
    return watch;
  }

  std::string valid_token_ = kToken;
  bool holds_checks_ = false;
  std::vector<Reply> held_checks_;
  std::vector<size_t> appended_;
  Endpoint last_address_;
  std::optional<GrpcNetwork> server_;
};

TEST_P(LoginGateTest, ServesALargeFirstCallOnceItsCredentialsAreChecked) {
  const Endpoint at = StartServer();
  holds_checks_ = true;
  const auto code = Begin(ClientWith(kToken), at, kAppend, kLargeBytes);
  RunUntil([&] { return !held_checks_.empty(); });
  EXPECT_EQ(Call(ClientWith(""), at, kHealthCheck), StatusCode::kOk);
  EXPECT_TRUE(appended_.empty());
  held_checks_.front()(CallStatus::Ok(), {});
  RunUntil([&] { return code->has_value(); });
  EXPECT_EQ(*code, StatusCode::kOk);
  EXPECT_EQ(appended_, std::vector{kLargeBytes});
}

TEST_P(LoginGateTest, RefusesALargeCallUnreadAndLetsTheClientTryAgain) {
  const Endpoint at = StartServer();
  Process& client = ClientWith("Bearer not yet valid");
  EXPECT_EQ(Call(client, at, kAppend, kLargeBytes), StatusCode::kUnauthenticated);
  EXPECT_TRUE(appended_.empty());
  valid_token_ = "Bearer not yet valid";
  LogIn(client, at);
}

TEST_P(LoginGateTest, ChecksEveryCallOfAConnectionThatHasLoggedIn) {
  const Endpoint at = StartServer();
  Process& client = ClientWith(kToken);
  EXPECT_EQ(Call(client, at), StatusCode::kOk);
  EXPECT_EQ(Call(client, at, kLoginCheck), StatusCode::kUnimplemented);
  valid_token_ = "Bearer another";
  EXPECT_EQ(Call(client, at), StatusCode::kUnauthenticated);
  EXPECT_EQ(appended_.size(), 1u);
}

TEST_P(LoginGateTest, ReadsFewBytesOfAStranger) {
  const Endpoint at = StartServer();
  const auto beyond = ConnectStranger(at, PingAfter(kWithoutDeadline.bytes));
  const auto within = ConnectStranger(at, PingAfter(kWithoutDeadline.bytes - 2000));
  RunUntil([&] { return within->read.contains("any text"); });
  LogIn(ClientWith(kToken), at);
  EXPECT_FALSE(beyond->read.contains("any text"));
  EXPECT_FALSE(beyond->end);
}

TEST_P(LoginGateTest, ClosesWhatHasNotLoggedInAtTheDeadline) {
  const Endpoint at = StartServer({.timeout = std::chrono::seconds(1)});
  Process& client = ClientWith(kToken);
  const Endpoint address = LogIn(client, at);
  const auto stranger = ConnectStranger(at);
  const auto watch = WatchHealth(ClientWith(""), at);
  RunUntil([&] { return stranger->end && watch->end; });
  EXPECT_EQ(LogIn(client, at), address);
}

TEST_P(LoginGateTest, EvictsTheOldestStrangerAndNoClientThatHasLoggedIn) {
  // One address gets half of them.
  const Endpoint at = StartServer({.timeout = kWithoutDeadline.timeout, .connections = 4});
  Process& client = ClientWith(kToken);
  const Endpoint address = LogIn(client, at);
  const auto oldest = ConnectStranger(at);
  const auto newer = ConnectStranger(at);
  EXPECT_FALSE(oldest->end || newer->end);
  LogIn(ClientWith(kToken), at);
  RunUntil([&] { return oldest->end.has_value(); });
  for (int i = 0; i < 4; ++i) LogIn(ClientWith(kToken), at);
  EXPECT_EQ(LogIn(client, at), address);
}

TEST_P(LoginGateTest, SilentConnectionsKeepNobodyOut) {
  const Endpoint at = StartServer();
  Process& stranger = Start();
  std::vector<std::shared_ptr<ReadingEnd>> silent;
  silent.reserve(SharedPort::kNewcomersMax + 1);
  while (silent.size() <= SharedPort::kNewcomersMax) silent.push_back(Connect(stranger, at));
  RunUntil([&] { return silent.front()->end.has_value(); });
  EXPECT_FALSE(silent.back()->end);
  EXPECT_EQ(Call(ClientWith(kToken), at), StatusCode::kOk);
}

TEST_P(LoginGateTest, LimitsHealthChecksUnderWayUntilALogin) {
  const Endpoint at = StartServer();
  Process& probe = ClientWith("");
  for (size_t i = 0; i < 2 * kWithoutDeadline.health_calls; ++i) {
    ASSERT_EQ(Call(probe, at, kHealthCheck), StatusCode::kOk);
  }
  Process& stranger = ClientWith("");
  Process& client = ClientWith(kToken);
  LogIn(client, at);
  std::vector<std::shared_ptr<HeardStream>> of_client;
  std::vector<std::shared_ptr<HeardStream>> of_stranger;
  for (size_t i = 0; i <= kWithoutDeadline.health_calls; ++i) {
    of_client.push_back(WatchHealth(client, at));
    of_stranger.push_back(WatchHealth(stranger, at));
  }
  RunUntil([&] { return of_stranger.front()->end.has_value(); });
  EXPECT_TRUE(std::ranges::none_of(of_client, [](auto& each) { return each->end.has_value(); }));
}

TEST_P(LoginGateTest, RefusesDirectStreams) {
  const Endpoint at = StartServer();
  Process& client = GetParam() ? StartClient(authority_.User("alice")) : Start();
  const auto heard = std::make_shared<HeardStream>();
  const auto stream = client.network.OpenDirect(at, kAppendStream, heard);
  RunUntil([&] { return heard->end.has_value(); });
  EXPECT_EQ(heard->end, StatusCode::kUnavailable);
}

TEST_P(LoginGateTest, ClientsThatHaveLoggedInGetAQuarterOfTheDescriptors) {
  constexpr size_t kClientsMax = 30;
  const LoweredFileLimit limit(kClientsMax * 3 * 4);
  const Endpoint at = StartServer();
  Process& late = ClientWith(kToken);
  // It has one connection to each port.
  Process& busy = ClientWith(kToken);
  for (size_t i = 0; i < kClientsMax; ++i) ASSERT_EQ(Call(busy, AddPort()), StatusCode::kOk);
  EXPECT_EQ(Call(late, at), StatusCode::kUnavailable);
  EXPECT_EQ(Call(late, at, kHealthCheck), StatusCode::kOk);
  processes_.pop_back();
  LogIn(late, at);
}

TEST_P(LoginGateTest, EndsACallWhoseCheckIsDroppedOrOutlivesTheServer) {
  const Endpoint at = StartServer();
  holds_checks_ = true;
  Process& client = ClientWith(kToken);
  const auto dropped = Begin(client, at, kAppend, 0);
  RunUntil([&] { return !held_checks_.empty(); });
  held_checks_.clear();
  const auto outlived = Begin(client, at, kAppend, 0);
  RunUntil([&] { return dropped->has_value() && !held_checks_.empty(); });
  server_.reset();
  held_checks_.front()(CallStatus::Ok(), {});
  RunUntil([&] { return outlived->has_value(); });
  EXPECT_EQ(*dropped, StatusCode::kUnavailable);
  EXPECT_NE(*outlived, StatusCode::kOk);
  EXPECT_TRUE(appended_.empty());
}

INSTANTIATE_TEST_SUITE_P(Transports, LoginGateTest, testing::Bool(),
                         [](const auto& each) { return each.param ? "Tls" : "Plaintext"; });

}  // namespace
}  // namespace weir::host
