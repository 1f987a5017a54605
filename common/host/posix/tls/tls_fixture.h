// SPDX-License-Identifier: Apache-2.0
// For tests: processes with real sockets that share one loop.
#pragma once

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <array>
#include <deque>
#include <functional>
#include <optional>
#include <stdexcept>

#include "common/host/posix/network.h"
#include "common/host/posix/tls/test_authority.h"

namespace weir::host {

// One end of a connection, and what it has read.
struct ReadingEnd final : SocketEvents {
  void OnReadable() override {
    std::array<char, 5000> bytes;
    read.append(bytes.data(), socket->Read(bytes));
    if (pauses) socket->PauseReading();
  }
  void OnEnd(const Result<void>& how) override { end = how; }
  std::string cause() const { return end && !*end ? end->error().message : ""; }

  std::shared_ptr<Socket> socket;
  std::string read;
  // After each read.
  bool pauses = false;
  std::optional<Result<void>> end;
};

class TlsFixture : public testing::Test {
 protected:
  struct Process {
    Process(EventLoop& loop, const TransportSecurity& security)
        : sockets(loop), network(loop, "", {}, Ports::kOwn, kKeepaliveOfClients, security) {
      if (security.credentials) tls.emplace(loop, sockets, security.credentials);
    }
    std::optional<PosixTls> tls;
    PosixSockets sockets;
    GrpcNetwork network;
  };

  Process& Start(const TransportSecurity& security = {}) {
    return processes_.emplace_back(loop_, security);
  }
  Process& StartClient(const security::TlsFiles& files) {
    return Start({.credentials = Valid(LoadClientCredentials(files))});
  }
  // A client without a certificate.
  Process& StartClient() { return StartClient({.authority = authority_.path()}); }
  static std::shared_ptr<TlsCredentials> NodeWith(const security::TlsSettings& settings) {
    return Valid(LoadServiceCredentials(settings, security::ProcessRole::kNode, 1, {}));
  }

  // Throws where that takes too long.
  void RunUntil(const std::function<bool()>& holds) {
    const Instant deadline = SystemClock().Now() + std::chrono::seconds(30);
    while (!holds()) {
      if (SystemClock().Now() > deadline) throw std::runtime_error("never happened");
      loop_.RunAt(SystemClock().Now() + std::chrono::microseconds(200), [this] { loop_.Stop(); });
      loop_.Run();
    }
  }

  // Through TLS if the process has credentials.
  static std::shared_ptr<ReadingEnd> Connect(Process& from, const Endpoint& to,
                                             const std::string& first_bytes = "") {
    auto end = std::make_shared<ReadingEnd>();
    end->socket = from.tls ? from.tls->Connect(to, end) : from.sockets.Connect(to, end);
    end->socket->Send({Bytes::FromString(first_bytes)});
    return end;
  }

  TestAuthority authority_;
  EventLoop loop_;
  std::deque<Process> processes_;
};

}  // namespace weir::host
