// SPDX-License-Identifier: Apache-2.0
// The network as it is: gRPC, with messages as bytes. Nothing of gRPC is seen outside.
//
// Made and destroyed on its loop's thread; the loop sleeps in what it hears, and outlives it, but
// need not run any more.
#pragma once

#include <memory>
#include <vector>

#include "common/host/network.h"
#include "common/host/posix/client.h"
#include "common/host/posix/direct_stream.h"
#include "common/host/posix/event_loop.h"
#include "common/host/posix/keepalive.h"
#include "common/host/posix/mailbox.h"
#include "common/host/posix/server.h"
#include "common/host/posix/tls/posix_tls.h"
#include "common/host/posix/transport_security.h"

namespace weir::host {

class CallQueue;

class GrpcNetwork : public Network {
 public:
  // `client_id` is what this process calls itself to those that it calls. Where a process has
  // several networks, they share their ports. `of_clients` is for those who call at their port.
  explicit GrpcNetwork(EventLoop& loop, std::string client_id = {}, Keepalive keepalive = {},
                       Ports ports = Ports::kOwn, Keepalive of_clients = kKeepaliveOfClients,
                       const TransportSecurity& security = {}, LoginLimits login_limits = {});
  // Ends every call; nobody hears of it.
  ~GrpcNetwork() override;
  GrpcNetwork(const GrpcNetwork&) = delete;
  GrpcNetwork& operator=(const GrpcNetwork&) = delete;

  void Call(const Endpoint& to, const std::string& method, Pieces request, Duration timeout,
            Callback<void(CallStatus, Bytes)> done) override;
  std::shared_ptr<Stream> Open(const Endpoint& to, const std::string& method,
                               std::shared_ptr<StreamEvents> events) override;
  std::shared_ptr<Stream> OpenDirect(const Endpoint& to, const std::string& method,
                                     std::shared_ptr<StreamEvents> events) override;
  Result<Endpoint> Listen(const Endpoint& at, Methods methods) override;
  Result<void> ListenBeside(const Endpoint& at, Methods methods) override;
  Result<Endpoint> ListenForClients(const Endpoint& at, Methods methods) override;
  Result<void> ListenForClientsBeside(const Endpoint& at, Methods methods) override;
  void InterceptBuiltInMethods(Interceptor interceptor) override;
  void SetServing(bool serving) override;
  // Whether this process takes part in its cluster: what the health service answers for "ready".
  void SetReady(bool ready);

  // Stops listening, lets the calls that are being served run for `grace`, then cancels them.
  // `done` comes on the strand. Once.
  void Shutdown(Duration grace, Callback<void()> done);

 private:
  Result<Endpoint> Serve(const Endpoint& at, Methods methods, Server::Place place,
                         PosixTls::Port port);
  Result<void> ServeBeside(const Endpoint& at, Methods methods, PosixTls::Port port);
  PortSecurity SecurityOf(PosixTls::Port port) const;
  // Null if calls are in plaintext.
  PosixTls* TlsOfCalls() const;
  bool AllShutDown() const;

  EventLoop& loop_;
  const Ports ports_;
  const std::shared_ptr<CallQueue> events_;
  const std::shared_ptr<Mailbox> mailbox_;
  const Keepalive keepalive_;
  const Keepalive of_clients_;
  const LoginLimits login_limits_;
  const bool client_port_requires_tls_;
  const bool sends_authorization_;
  PosixSockets sockets_;
  // Null without credentials.
  const std::unique_ptr<PosixTls> tls_;
  Client client_;
  DirectStreams direct_;
  std::vector<std::unique_ptr<Server>> servers_;
  Interceptor of_built_in_methods_;
  bool serving_ = false;
  bool ready_ = false;
  bool shutting_down_ = false;
};

}  // namespace weir::host
