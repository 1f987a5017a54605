// SPDX-License-Identifier: Apache-2.0
// Bytes for the server's side of a TLS socket, before a handshake or after one. Whoever lacks the
// keys never gets a byte of plaintext through, and the connection ends exactly once.
#include "common/host/posix/tls/tls_socket.h"

#include <glog/logging.h>

#include <array>
#include <deque>

#include "common/host/posix/tls/credentials.h"
#include "common/host/posix/tls/test_authority.h"
#include "tests/fuzz/target.h"

namespace weir::fuzz {
namespace {

using host::TlsSession;

// Time stands still, and tasks run when they are asked to.
struct Tasks final : host::Strand, host::Work {
  void Post(Task task) override { waiting.push_back(std::move(task)); }
  TimerId RunAt(Instant, Task) override { return 0; }
  void Cancel(TimerId) override {}
  void Run(Callback<void()> job, Callback<void()> done) override {
    Post(std::move(job));
    Post(std::move(done));
  }
  void RunAll() {
    for (; !waiting.empty(); waiting.pop_front()) waiting.front()();
  }

  std::deque<Task> waiting;
};

struct MemorySocket final : host::Socket {
  size_t Read(std::span<char> into) override {
    const size_t count = incoming.copy(into.data(), into.size());
    incoming.erase(0, count);
    return count;
  }
  void Send(Pieces bytes) override { outgoing += Join(bytes).view(); }
  size_t queued_bytes() const override { return 0; }
  void PauseReading() override {}
  void ResumeReading() override {}
  void Close() override { is_closed = true; }
  void Abort() override { is_closed = true; }

  std::string incoming;
  std::string outgoing;
  bool is_closed = false;
};

struct Application final : host::SocketEvents {
  void OnReadable() override {
    std::array<char, 100> bytes;
    CHECK_EQ(socket->Read(bytes), 0u) << "forged plaintext";
  }
  void OnEnd(const Result<void>&) override { ++ends; }

  host::Socket* socket = nullptr;
  int ends = 0;
};

struct Parties {
  host::TestAuthority authority;
  host::HandshakePolicy server{.config = authority.NodeCredentials(1)->internal(),
                               .peer = host::ExpectedClient{security::ClientAuth::kRequired},
                               .protocols = {host::kGrpcProtocol, host::kDirectProtocol}};
  host::HandshakePolicy client{
      .config = server.config, .peer = host::ExpectedProcess{}, .protocols = {host::kGrpcProtocol}};
};

class Connection {
 public:
  explicit Connection(const host::HandshakePolicy& policy) {
    auto open = [this](std::shared_ptr<host::SocketEvents> events) {
      events_ = std::move(events);
      return transport_;
    };
    socket_ = host::TlsSocket::Start({tasks_, clock_, tasks_}, policy, open, application_);
    application_->socket = socket_.get();
  }

  void Feed(std::string_view bytes) {
    transport_->incoming = bytes;
    while (!transport_->incoming.empty() && !transport_->is_closed) {
      events_->OnReadable();
      tasks_.RunAll();
    }
  }

  void ShakeHands(const host::HandshakePolicy& policy) {
    TlsSession client(policy);
    MemorySocket to_client;
    for (bool is_complete = false; !is_complete;) {
      to_client.incoming = std::exchange(transport_->outgoing, {});
      client.ReadFrom(to_client);
      is_complete = host::Valid(client.Handshake());
      Feed(client.TakeOutput().view());
    }
    CHECK(socket_->peer_certificate());
  }

  void End() {
    events_->OnEnd({});
    tasks_.RunAll();
    CHECK_EQ(application_->ends, 1);
  }

 private:
  Tasks tasks_;
  host::SystemClock clock_;
  const std::shared_ptr<MemorySocket> transport_ = std::make_shared<MemorySocket>();
  const std::shared_ptr<Application> application_ = std::make_shared<Application>();
  std::shared_ptr<host::SocketEvents> events_;
  std::shared_ptr<host::TlsSocket> socket_;
};

}  // namespace

// An input is the pieces that arrive. If the first is "established", a real handshake replaces it.
Target MakeTarget() {
  const auto parties = std::make_shared<Parties>();
  TlsSession client(parties->client);
  host::Valid(client.Handshake());
  const std::string hello = client.TakeOutput().ToString();
  const std::string record = std::string("\x17\x03\x03\x00\x20", 5) + std::string(32, 'x');
  const std::string alert("\x15\x03\x03\x00\x02\x01\x00", 7);
  auto feed = [parties](std::string_view input) {
    Connection connection(parties->server);
    const std::vector<std::string> pieces = Unframed(input);
    for (size_t i = 0; i < pieces.size(); ++i) {
      i == 0 && pieces[i] == "established" ? connection.ShakeHands(parties->client)
                                           : connection.Feed(pieces[i]);
    }
    connection.End();
  };
  return {.seeds = {Framed({hello, record}), Framed({hello.substr(0, 50), hello.substr(50), alert}),
                    Framed({"established", record, hello}), Framed({"established", alert}),
                    Framed({"GET / HTTP/1.1\r\n\r\n"})},
          .feed = feed,
          .inputs = 2000};
}

}  // namespace weir::fuzz
