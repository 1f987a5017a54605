// SPDX-License-Identifier: Apache-2.0
// What TLS adds to a socket. The contract of all sockets runs over TLS in contract_test.cc.
#include <malloc.h>
#include <openssl/opensslv.h>

#include "common/host/posix/process.h"
#include "common/host/posix/tls/credentials.h"
#include "common/host/posix/tls/tls_fixture.h"
#include "common/http/server.h"

namespace weir::host {
namespace {

using security::ClientAuth;
using testing::HasSubstr;

class TlsSocketTest : public TlsFixture {
 protected:
  using End = std::shared_ptr<ReadingEnd>;

  void Listen(ClientAuth auth, std::shared_ptr<TlsCredentials> credentials = nullptr) {
    server_ = &Start({.credentials = credentials ? credentials : authority_.NodeCredentials(1)});
    at_ = Valid(
        server_->sockets.Listen("127.0.0.1:0", [this, auth](std::unique_ptr<Arrival> arrival) {
          const End& end = served_.emplace_back(std::make_shared<ReadingEnd>());
          end->socket = server_->tls->Accept(std::move(arrival), auth, end);
        }));
  }

  // The client's end and the server's, when the server has read something or both have ended.
  std::pair<End, End> Visit(Process& from, const std::string& bytes = "hello") {
    const size_t index = served_.size();
    const End client = Connect(from, at_, bytes);
    RunUntil([&] {
      return served_.size() > index &&
             (!served_[index]->read.empty() || (served_[index]->end && client->end));
    });
    return {client, served_[index]};
  }

  // What the server says of a client that it refuses.
  std::string RefusalOf(Process& from, const std::string& bytes = "hello") {
    const auto [client, server] = Visit(from, bytes);
    EXPECT_EQ(server->read, "");
    return server->cause();
  }

  Process* server_ = nullptr;
  Endpoint at_;
  std::vector<End> served_;
};

TEST_F(TlsSocketTest, TellsWhoThePeerIs) {
  Listen(ClientAuth::kRequested);
  EXPECT_EQ(Visit(StartClient()).second->socket->peer_certificate(), nullptr);
  const auto user = Visit(StartClient(authority_.User("alice"))).second->socket->peer_certificate();
  ASSERT_NE(user, nullptr);
  EXPECT_EQ(user->subject, "CN=alice");
  EXPECT_FALSE(user->process);
  const auto node = Visit(StartClient(authority_.Process("weir://test/node/7")))
                        .second->socket->peer_certificate();
  ASSERT_NE(node, nullptr);
  EXPECT_EQ(node->subject, "OU=node-7,O=test");
  EXPECT_EQ(node->process, security::ParseProcessUri("weir://test/node/7"));
}

TEST_F(TlsSocketTest, AsksForNoCertificateIfToldSo) {
  Listen(ClientAuth::kNone);
  const End server = Visit(StartClient(authority_.User("alice"))).second;
  EXPECT_EQ(server->read, "hello");
  EXPECT_EQ(server->socket->peer_certificate(), nullptr);
}

TEST_F(TlsSocketTest, RefusesBadClientCertificates) {
  Listen(ClientAuth::kRequired);
  EXPECT_THAT(RefusalOf(StartClient()), HasSubstr("presented no certificate"));
  EXPECT_THAT(RefusalOf(StartClient(authority_.Process("weir://other/node/1"))),
              HasSubstr("another cluster, other"));
  TestAuthority other;
  security::TlsFiles foreign = other.User("alice");
  foreign.authority = authority_.path();
  EXPECT_THAT(RefusalOf(StartClient(foreign)), HasSubstr("unknown authority"));
}

TEST_F(TlsSocketTest, EndsAConnectionWhenThePeersCertificateExpires) {
  Listen(ClientAuth::kRequired);
  Process& client = StartClient(authority_.User("alice", ValidFor(std::chrono::seconds(4))));
  const End server = Visit(client).second;
  RunUntil([&] { return server->end.has_value(); });
  EXPECT_THAT(server->cause(), HasSubstr("expired on"));
  // OpenSSL counts in whole seconds.
  RunUntil([&] { return Visit(client).second->cause().contains("is refused: it expired on"); });
}

TEST_F(TlsSocketTest, KeepsAConnectionOfAProcessWhenItsCertificateExpires) {
  Listen(ClientAuth::kRequired);
  const Validity brief = ValidFor(std::chrono::seconds(4));
  const End of_process = Visit(StartClient(authority_.Process("weir://test/node/2", brief))).second;
  const End of_user = Visit(StartClient(authority_.User("alice", brief))).second;
  RunUntil([&] { return of_user->end.has_value(); });
  EXPECT_FALSE(of_process->end.has_value()) << of_process->cause();
}

TEST_F(TlsSocketTest, EndsAndRefusesTheConnectionsOfARevokedCertificate) {
  const std::string list = authority_.Save(authority_.Revoking({}));
  const auto node =
      NodeWith({.internal = authority_.Process("weir://test/node/1"), .revocations = list});
  Listen(ClientAuth::kRequired, node);
  const security::TlsFiles alice = authority_.User("alice");
  const security::TlsFiles process = authority_.Process("weir://test/node/2");
  const End of_bob = Visit(StartClient(authority_.User("bob"))).second;
  const End of_alice = Visit(StartClient(alice)).second;
  const End of_process = Visit(StartClient(process)).second;

  std::ofstream(list) << authority_.Revoking({alice, process});
  node->Reload();
  RunUntil([&] { return of_alice->end.has_value() && of_process->end.has_value(); });
  EXPECT_THAT(of_alice->cause(), HasSubstr("--tls_crl revokes"));
  EXPECT_FALSE(of_bob->end.has_value());

  std::ofstream(list) << "";
  node->Reload();
  EXPECT_THAT(node->Statuses().at(0).reload_error, HasSubstr("no whole revocation list"));
  EXPECT_THAT(RefusalOf(StartClient(alice)), HasSubstr("--tls_crl revokes it"));
}

TEST_F(TlsSocketTest, TakesNoProcessFromASeparateClientAuthority) {
  TestAuthority of_clients;
  Listen(ClientAuth::kRequired, NodeWith({.internal = authority_.Process("weir://test/node/1"),
                                          .client = {.authority = of_clients.path()}}));
  security::TlsFiles forged = of_clients.Process("weir://test/controller/1");
  forged.authority = authority_.path();
  const auto certificate = Visit(StartClient(forged)).second->socket->peer_certificate();
  ASSERT_NE(certificate, nullptr);
  EXPECT_FALSE(certificate->process);
  EXPECT_THAT(RefusalOf(StartClient(authority_.User("alice"))), HasSubstr("unknown authority"));
}

TEST_F(TlsSocketTest, SendsNothingToAServerThatItCannotVerify) {
  Listen(
      ClientAuth::kNone,
      NodeWith({.internal = authority_.Process("weir://test/node/1", ValidFor(), {"a.example"})}));
  const auto [client, server] = Visit(StartClient());
  EXPECT_THAT(client->cause(), HasSubstr("does not name the host 127.0.0.1; it names a.example"));
  EXPECT_THAT(server->cause(), HasSubstr("the client refused this server's certificate"));
  const TestAuthority other;
  EXPECT_THAT(Visit(StartClient({.authority = other.path()})).first->cause(),
              HasSubstr("unknown authority"));
}

TEST_F(TlsSocketTest, LetsAProcessReachItsOwnListenerWhoeverSignedForIt) {
  TestAuthority other;
  security::TlsFiles for_clients = other.Process("weir://test/node/1");
  for_clients.authority.clear();
  Listen(ClientAuth::kRequested,
         NodeWith({.internal = authority_.Process("weir://test/node/1"), .client = for_clients}));
  EXPECT_EQ(Visit(*server_).second->read, "hello");
}

TEST_F(TlsSocketTest, RefusesWhatIsNoHandshake) {
  Listen(ClientAuth::kNone);
  Process& plain = Start();
  const auto [kafka, server] = Visit(plain, std::string("\0\0\0\x10\0\x12", 6));
  EXPECT_THAT(server->cause(), HasSubstr("sent plaintext"));
  EXPECT_EQ(kafka->read, "");
  EXPECT_THAT(Visit(plain, "GET / HTTP/1.1\r\n\r\n").first->read,
              testing::EndsWith("\r\n\r\nThis port requires TLS.\n"));
  EXPECT_THAT(RefusalOf(plain, "\x16" + std::string(100, 'x')), HasSubstr("handshake failed"));

  // A hello of 120,000 bytes, in records of 16,000.
  std::string huge;
  for (int i = 0; i < 7; ++i) huge += "\x16\x03\x01\x3e\x80" + std::string(16'000, '\3');
  huge.replace(5, 4, "\x01\x01\xd4\xc0");
  EXPECT_THAT(RefusalOf(plain, huge), HasSubstr("more than 64 KiB"));
}

TEST_F(TlsSocketTest, ServesOthersWhileHalfAHelloWaitsForItsDeadline) {
  Listen(ClientAuth::kNone);
  const End stalled = Connect(Start(), at_, "\x16\x03\x01\x01\x10\x01");
  RunUntil([&] { return !served_.empty(); });
  EXPECT_EQ(Visit(StartClient()).second->read, "hello");
  RunUntil([&] { return stalled->end && served_[0]->end; });
  EXPECT_THAT(served_[0]->cause(), HasSubstr("did not complete it within 10 s"));
}

TEST_F(TlsSocketTest, DeliversWhatWaitsInsideItAfterEachPause) {
  Listen(ClientAuth::kNone);
  const auto [client, server] = Visit(StartClient(), "!");
  server->pauses = true;
  std::string all = "!";
  Pieces pieces;
  for (size_t size = 1; all.size() < 600'000; size = size * 3 % 40'009) {
    pieces.push_back(Bytes::FromString(std::string(size, static_cast<char>('a' + size % 26))));
    all += pieces.back().view();
  }
  client->socket->Send(std::move(pieces));
  // The sender stays silent after this, so only the socket itself knows of the rest.
  RunUntil([&] {
    server->socket->ResumeReading();
    return server->read.size() >= all.size();
  });
  EXPECT_TRUE(server->read == all);
}

TEST_F(TlsSocketTest, EndsOnlyAfterAPausedReaderHasReadEverything) {
  Listen(ClientAuth::kNone);
  const auto [client, server] = Visit(StartClient(), "!");
  server->pauses = true;
  client->socket->Send({Bytes::FromString("last")});
  client->socket->Close();
  RunUntil([&] { return server->read == "!last"; });
  Visit(StartClient());
  EXPECT_FALSE(server->end);
  server->socket->ResumeReading();
  RunUntil([&] { return server->end.has_value(); });
  EXPECT_EQ(server->cause(), "");
}

TEST_F(TlsSocketTest, HoldsLittleMemoryWhileIdle) {
  constexpr size_t kConnections = 50;
  Listen(ClientAuth::kRequired);
  Process& process = StartClient(authority_.User("alice"));
  const std::string much(200'000, 'x');
  Visit(process);
  const size_t before = mallinfo2().uordblks;
  std::vector<End> clients;
  for (size_t i = 0; i < kConnections; ++i) {
    const auto [client, server] = Visit(process, much);
    server->socket->Send({Bytes::FromString(much)});
    RunUntil([&] { return server->read.size() == much.size() && client->read == much; });
    std::string().swap(server->read);
    std::string().swap(client->read);
    clients.push_back(client);
  }
  const size_t each = (mallinfo2().uordblks - before) / (2 * kConnections);
  RecordProperty("bytes", std::to_string(each));
  // OpenSSL 3.5 keeps the keys of its post-quantum key exchange. A record's buffer would be 16 KiB.
  EXPECT_LT(each, OPENSSL_VERSION_PREREQ(3, 5) ? 42'000u : 32'000u);
}

TEST(HttpOverTls, AcceptsPlaintextOnlyDuringAMigration) {
  TestAuthority authority;
  PosixHost world({.security = {.credentials = authority.NodeCredentials(1)}});
  const Host host = world.host();
  auto who = [](const Caller& caller, std::string_view, auto answer) {
    answer(http::Words(200, caller.certificate ? caller.certificate->subject : "plaintext"));
  };
  auto get = [&](const Endpoint& at, bool uses_tls) {
    const auto end = std::make_shared<ReadingEnd>();
    end->socket = uses_tls ? host.tls->Connect(at, end) : host.sockets->Connect(at, end);
    end->socket->Send({Bytes::FromString("GET /who HTTP/1.1\r\n\r\n")});
    while (!end->end) {
      world.loop().RunAt(host.clock.Now() + std::chrono::milliseconds(1),
                         [&] { world.loop().Stop(); });
      world.loop().Run();
    }
    return end->read;
  };
  security::Settings settings{.protocols = {{"http", security::Protocol::kSsl}}};
  http::Server strict(host, {{"/who", who}});
  const Endpoint at_strict = Valid(strict.Listen("127.0.0.1:0", http::Transport::Of(settings)));
  EXPECT_THAT(get(at_strict, true), HasSubstr("OU=node-1,O=test"));
  EXPECT_THAT(get(at_strict, false), HasSubstr("requires TLS"));

  settings.migrating = {"http"};
  http::Server both(host, {{"/who", who}});
  const Endpoint at_both = Valid(both.Listen("127.0.0.1:0", http::Transport::Of(settings)));
  EXPECT_THAT(get(at_both, true), HasSubstr("OU=node-1,O=test"));
  EXPECT_THAT(get(at_both, false), HasSubstr("plaintext"));
}

}  // namespace
}  // namespace weir::host
