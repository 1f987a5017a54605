// SPDX-License-Identifier: Apache-2.0
// One port for gRPC's clients and for streams right over TCP: the first byte of a connection says
// who serves it. A TLS connection is handed on only when its handshake is complete.
//
// One strand only.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "common/host/posix/acceptor.h"
#include "common/host/posix/event_loop.h"
#include "common/host/posix/tls/posix_tls.h"

namespace weir::host {

struct PortSecurity {
  // Null: plaintext only. It outlives the port.
  PosixTls* tls = nullptr;
  PosixTls::Port port = PosixTls::Port::kInternal;
  bool requires_tls = false;
  // The Server sets it, as its Interceptor says.
  bool requires_login = false;
};

class SharedPort {
 public:
  using Serve = std::function<void(std::unique_ptr<TcpArrival>)>;
  using ServeSecured = std::function<void(std::shared_ptr<TlsSocket>, const Endpoint& peer)>;

  // Of a port with TLS or logins: connections that are silent or in their handshake. With one more,
  // the address that has the most loses its oldest, so that one machine cannot keep others out.
  static constexpr size_t kNewcomersMax = 256;

  // `sockets` listen. The loop outlives this.
  SharedPort(EventLoop& loop, const std::vector<int>& sockets, PortSecurity security, Serve direct,
             Serve grpc, ServeSecured secured);
  ~SharedPort();
  SharedPort(const SharedPort&) = delete;
  SharedPort& operator=(const SharedPort&) = delete;

 private:
  class Newcomer;

  void Arrived(std::unique_ptr<Arrival> arrival);
  void EvictNewcomer();

  EventLoop& loop_;
  const PortSecurity security_;
  const Serve direct_;
  const Serve grpc_;
  const ServeSecured secured_;
  // By the order of their arrival.
  std::map<uint64_t, std::unique_ptr<Newcomer>> newcomers_;
  uint64_t arrivals_ = 0;
  std::vector<std::unique_ptr<Acceptor>> acceptors_;
};

}  // namespace weir::host
