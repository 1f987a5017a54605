// SPDX-License-Identifier: Apache-2.0
// The real Outbound of one strand: TLS by OpenSSL, and HTTP by libcurl on a few threads that start
// when they are needed. It never reads the process's own certificates, and needs none.
//
// Destroy it when the strand has stopped running, and before the host is destroyed.
#pragma once

#include <memory>
#include <stop_token>
#include <vector>

#include "common/host/host.h"
#include "common/host/outbound.h"
#include "common/host/posix/io_threads.h"

namespace weir::host {

class PosixOutbound final : public Outbound {
 public:
  explicit PosixOutbound(const Host& host);
  // Interrupts the requests in progress, and drops their callbacks.
  ~PosixOutbound() override;
  PosixOutbound(const PosixOutbound&) = delete;
  PosixOutbound& operator=(const PosixOutbound&) = delete;

  Result<std::unique_ptr<TlsConnector>> NewTlsConnector(const TlsClientConfig& config) override;
  void Send(OutboundRequest request, Callback<void(Result<OutboundResponse>)> done) override;

 private:
  class Session;

  std::shared_ptr<Session> TakeSession(const TlsClientConfig& tls);
  void KeepSession(std::shared_ptr<Session> session);

  const Host host_;
  // They keep their connections open for later requests. The one used last is at the end.
  std::vector<std::shared_ptr<Session>> idle_sessions_;
  std::stop_source stop_;
  IoThreads threads_;
};

}  // namespace weir::host
