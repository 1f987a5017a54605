// SPDX-License-Identifier: Apache-2.0
// Who reaches a gRPC port, and as whom. The contract of all networks runs over TLS in
// contract_test.cc.
#include <algorithm>

#include "common/host/posix/tls/tls_fixture.h"

namespace weir::host {
namespace {

using security::InternalTls;
using testing::AllOf;
using testing::HasSubstr;

constexpr char kOfNodes[] = "/weir.node.v1.Load/Who";
constexpr char kOfControllers[] = "/weir.node.v1.Sessions/Who";
constexpr char kStream[] = "/weir.node.v1.Replication/Who";
constexpr char kHealth[] = "/grpc.health.v1.Health/Check";

struct StreamEnd final : StreamEvents {
  void OnMessage(Bytes) override {}
  void OnEnd(CallStatus status) override { end = std::move(status); }
  std::optional<CallStatus> end;
};

class PortsTest : public TlsFixture {
 protected:
  static std::string TextOf(const Caller& caller) {
    std::string text = caller.is_encrypted ? "tls" : "plaintext";
    if (const auto& certificate = caller.certificate) {
      text += " " + (certificate->process ? UriOf(*certificate->process) : certificate->subject);
    }
    return text + (caller.authorization.empty() ? "" : " " + caller.authorization);
  }

  // They answer with who calls, and note it beside the request.
  Methods WhoMethods() {
    const UnaryMethod who = [this](const Caller& caller, const Bytes& request, Reply reply) {
      calls_.emplace_back(TextOf(caller), request.ToString());
      reply(CallStatus::Ok(), {Bytes::FromString(TextOf(caller))});
    };
    const StreamMethod stream = [](const Caller& caller, const std::shared_ptr<Stream>& own) {
      own->Finish({StatusCode::kAborted, TextOf(caller), ""});
      return std::make_shared<StreamEnd>();
    };
    return {{kOfNodes, who}, {kOfControllers, who}, {kStream, stream}};
  }

  Process& StartNode(InternalTls mode, const std::string& uri = "weir://test/node/1") {
    return Start(
        {.credentials = NodeWith({.internal = authority_.Process(uri), .internal_mode = mode})});
  }
  Endpoint Serve(Process& process) {
    return Valid(process.network.Listen("127.0.0.1:0", WhoMethods()));
  }
  Endpoint ServeClients(Process& process) {
    return Valid(process.network.ListenForClients("127.0.0.1:0", WhoMethods()));
  }

  // The response, or the message of the status.
  std::string Call(Process& from, const Endpoint& to, const std::string& method = kOfNodes) {
    std::optional<std::string> heard;
    from.network.Call(to, method, {}, std::chrono::seconds(20),
                      [&](CallStatus status, Bytes bytes) {
                        heard = status.ok() ? bytes.ToString() : status.message;
                      });
    RunUntil([&] { return heard.has_value(); });
    return *heard;
  }
  std::string OpenDirect(Process& from, const Endpoint& to) {
    const auto events = std::make_shared<StreamEnd>();
    const auto stream = from.network.OpenDirect(to, kStream, events);
    RunUntil([&] { return events->end.has_value(); });
    return events->end->message;
  }

  std::vector<std::pair<std::string, std::string>> calls_;
};

TEST_F(PortsTest, NeighbouringModesReachEachOther) {
  const std::array modes = {InternalTls::kOff, InternalTls::kAccept, InternalTls::kConnect,
                            InternalTls::kRequire};
  for (size_t server = 0; server < modes.size(); ++server) {
    const Endpoint at = Serve(StartNode(modes[server]));
    for (size_t client = 0; client < modes.size(); ++client) {
      SCOPED_TRACE(std::to_string(client) + " calls " + std::to_string(server));
      Process& from = StartNode(modes[client]);
      const bool uses_tls = modes[client] >= InternalTls::kConnect;
      const std::string who = uses_tls ? "tls weir://test/node/1" : "plaintext";
      const bool is_served =
          modes[server] != (uses_tls ? InternalTls::kOff : InternalTls::kRequire);
      const std::string answer = Call(from, at);
      EXPECT_THAT(answer, HasSubstr(is_served ? who : uses_tls ? "no TLS" : "requires TLS"));
      EXPECT_EQ(OpenDirect(from, at) == who, is_served);
      EXPECT_TRUE(is_served || std::max(client, server) - std::min(client, server) > 1);
    }
  }
}

TEST_F(PortsTest, AnInternalPortNeedsACertificateOfItsAuthority) {
  const Endpoint at = Serve(StartNode(InternalTls::kRequire));
  EXPECT_THAT(Call(StartClient(), at),
              AllOf(HasSubstr("TLS"), HasSubstr("requires a client certificate")));
  TestAuthority other;
  security::TlsFiles foreign = other.User("alice");
  foreign.authority = authority_.path();
  EXPECT_THAT(Call(StartClient(foreign), at), HasSubstr("refused this client's certificate"));
  EXPECT_THAT(Call(StartClient(authority_.Process("weir://other/node/1")), at),
              HasSubstr("refused this client's certificate"));
  EXPECT_TRUE(calls_.empty());
  EXPECT_EQ(Call(StartClient(authority_.User("alice")), at), "tls CN=alice");
}

TEST_F(PortsTest, AProcessVerifiesTheClusterAndTheRoleOfItsServer) {
  Process& from = StartNode(InternalTls::kRequire);
  const Endpoint node = Serve(StartNode(InternalTls::kRequire));
  EXPECT_EQ(Call(from, node, kOfNodes), "tls weir://test/node/1");
  EXPECT_THAT(Call(from, node, kOfControllers), HasSubstr("wrong role"));
  const Endpoint foreign = Serve(StartNode(InternalTls::kRequire, "weir://other/node/1"));
  EXPECT_THAT(Call(from, foreign), HasSubstr("another cluster"));
  EXPECT_THAT(OpenDirect(from, foreign), HasSubstr("another cluster"));
  EXPECT_EQ(calls_.size(), 1u);
}

TEST_F(PortsTest, AClientAcceptsAProcessForAnAddressButNotForAName) {
  const auto files = authority_.Process("weir://test/node/1", ValidFor(), {"a.example"});
  const Endpoint at = ServeClients(Start({.credentials = NodeWith({.internal = files})}));
  EXPECT_EQ(Call(StartClient(), at), "tls");
  EXPECT_THAT(Call(StartClient(), "localhost" + at.substr(at.find(':'))),
              HasSubstr("does not name the host localhost"));
  EXPECT_THAT(Call(StartClient(security::TlsFiles()), at), HasSubstr("unknown authority"));
}

TEST_F(PortsTest, AClientPortAcceptsPlaintextUnlessItRequiresTls) {
  const auto credentials = authority_.NodeCredentials(1);
  const Endpoint both = ServeClients(Start({.credentials = credentials}));
  EXPECT_EQ(Call(Start(), both), "plaintext");
  EXPECT_EQ(Call(StartClient(), both), "tls");
  const Endpoint strict =
      ServeClients(Start({.credentials = credentials, .client_port_requires_tls = true}));
  EXPECT_THAT(Call(Start(), strict), HasSubstr("requires TLS"));
  EXPECT_EQ(Call(StartClient(), strict), "tls");
  EXPECT_FALSE(
      Start({.client_port_requires_tls = true}).network.ListenForClients("127.0.0.1:0", {}));
}

TEST_F(PortsTest, AProcessReachesAClientPortThatHasOtherCertificates) {
  TestAuthority other;
  const Endpoint at = ServeClients(
      Start({.credentials = NodeWith({.internal = authority_.Process("weir://test/node/1"),
                                      .client = other.Process("weir://test/node/1")})}));
  EXPECT_EQ(Call(StartNode(InternalTls::kRequire), at), "tls weir://test/node/1");
  EXPECT_EQ(Call(StartClient(other.User("alice")), at), "tls CN=alice");
}

TEST_F(PortsTest, EveryCallCarriesTheAuthorizationHeader) {
  const Endpoint at = ServeClients(StartNode(InternalTls::kRequire));
  Process& from =
      Start({.credentials = Valid(LoadClientCredentials({.authority = authority_.path()})),
             .authorization = "Bearer abc"});
  EXPECT_EQ(Call(from, at), "tls Bearer abc");
  EXPECT_EQ(OpenDirect(from, at), "tls Bearer abc");
  EXPECT_EQ(Call(Start({.authorization = "Bearer a\nb"}), at), "plaintext Bearer a?b");
}

TEST_F(PortsTest, InterceptsTheBuiltInMethodsOfEachPort) {
  Process& server = Start();
  server.network.InterceptBuiltInMethods([](Methods methods, bool is_client_port) {
    EXPECT_FALSE(methods.contains(kOfNodes));
    methods.at(kHealth) = UnaryMethod([is_client_port](const Caller&, const Bytes&, Reply reply) {
      reply({StatusCode::kPermissionDenied, is_client_port ? "client" : "internal", ""}, {});
    });
    return methods;
  });
  EXPECT_EQ(Call(Start(), Serve(server), kHealth), "internal");
  EXPECT_EQ(Call(Start(), ServeClients(server), kHealth), "client");
}

TEST_F(PortsTest, SilentConnectionsKeepNobodyOut) {
  const Endpoint at = Serve(StartNode(InternalTls::kRequire));
  Process& stranger = Start();
  std::vector<std::shared_ptr<ReadingEnd>> silent;
  for (size_t i = 0; i < SharedPort::kNewcomersMax + 10; ++i)
    silent.push_back(Connect(stranger, at));
  RunUntil([&] { return silent[9]->end.has_value(); });
  EXPECT_FALSE(silent.back()->end);
  EXPECT_EQ(Call(StartNode(InternalTls::kRequire), at), "tls weir://test/node/1");
}

// gRPC tells a call's connection only by the number of its descriptor, which the kernel reuses.
TEST_F(PortsTest, ACallNeverHasTheCertificateOfALaterConnection) {
  const Endpoint at = ServeClients(StartNode(InternalTls::kRequire));
  for (int round = 0; round < 20; ++round) {
    const std::string name = "user" + std::to_string(round);
    GrpcNetwork& network = StartClient(authority_.User(name)).network;
    const Pieces request = {Bytes::FromString("tls CN=" + name)};
    for (int i = 0; i < 200; ++i) {
      network.Call(at, kOfNodes, request, std::chrono::seconds(20), [](CallStatus, Bytes) {});
    }
    RunUntil([&] { return !calls_.empty() && calls_.back().second == request[0].view(); });
    processes_.pop_back();
  }
  for (const auto& [who, claimed] : calls_) ASSERT_EQ(who, claimed);
}

TEST_F(PortsTest, ConnectsAgainAfterTheServerRestarts) {
  Process& from = StartNode(InternalTls::kRequire);
  const Endpoint at = Serve(StartNode(InternalTls::kRequire));
  EXPECT_EQ(Call(from, at), "tls weir://test/node/1");
  processes_.pop_back();
  RunUntil([&] { return Call(from, at).contains("cannot connect"); });
  Valid(StartNode(InternalTls::kRequire).network.Listen(at, WhoMethods()));
  RunUntil([&] { return Call(from, at) == "tls weir://test/node/1"; });
}

}  // namespace
}  // namespace weir::host
