// SPDX-License-Identifier: Apache-2.0
// TLS by OpenSSL: decides what each kind of connection presents and demands, and runs the
// handshakes of one strand on a thread of their own.
//
// Belongs to the loop's strand. The sockets end before it does.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "common/host/posix/event_loop.h"
#include "common/host/posix/io_threads.h"
#include "common/host/posix/transport_security.h"
#include "common/host/tls.h"
#include "common/host/work.h"

namespace weir::host {

class TlsSocket;
struct HandshakePolicy;

class PosixTls final : public Tls, private Work {
 public:
  enum class Port { kInternal, kClient };
  enum class Use { kGrpc, kDirect };

  PosixTls(EventLoop& loop, Sockets& sockets, std::shared_ptr<TlsCredentials> credentials);
  ~PosixTls() override;
  PosixTls(const PosixTls&) = delete;
  PosixTls& operator=(const PosixTls&) = delete;

  std::shared_ptr<void> Detect(std::unique_ptr<Arrival> arrival, Detected done) override;
  std::shared_ptr<Socket> Accept(std::unique_ptr<Arrival> arrival, security::ClientAuth client_auth,
                                 std::shared_ptr<SocketEvents> events) override;
  std::shared_ptr<Socket> Connect(const Endpoint& to,
                                  std::shared_ptr<SocketEvents> events) override;
  std::vector<CertificateStatus> Certificates() const override;

  // The rest is for the ports of gRPC and direct streams.
  bool is_service() const;
  bool AcceptsTlsAt(Port port) const;
  bool requires_internal_tls() const;
  bool calls_with_tls() const;

  std::shared_ptr<TlsSocket> AcceptCalls(Port port, std::unique_ptr<Arrival> arrival,
                                         std::shared_ptr<SocketEvents> events);
  // The server must be one that may serve `method`.
  std::shared_ptr<TlsSocket> ConnectForCalls(const Endpoint& to, std::string_view method, Use use,
                                             std::shared_ptr<SocketEvents> events);
  // Methods with the same key make the same demands of a server, and can share a connection.
  std::string_view SharingKeyOf(std::string_view method) const;

 private:
  void Run(Callback<void()> job, Callback<void()> done) override;
  std::shared_ptr<TlsSocket> StartServer(HandshakePolicy policy, std::unique_ptr<Arrival> arrival,
                                         std::shared_ptr<SocketEvents> events);
  std::shared_ptr<TlsSocket> StartClient(HandshakePolicy policy, const Endpoint& to,
                                         std::shared_ptr<SocketEvents> events);

  EventLoop& loop_;
  Sockets& sockets_;
  const std::shared_ptr<TlsCredentials> credentials_;
  SystemClock clock_;
  // Not the host's Work: a flood of handshakes must not delay the validation of batches.
  IoThreads handshakes_;
};

}  // namespace weir::host
