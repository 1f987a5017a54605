// SPDX-License-Identifier: Apache-2.0
// Streams right over TCP, a connection for each, for processes that send each other much: the same
// to whoever holds one as gRPC's, at a fraction of the cost. A port serves both, and the first byte
// tells them apart.
//
// One strand only.
#pragma once

#include <memory>
#include <string>
#include <unordered_set>

#include "common/host/network.h"
#include "common/host/posix/event_loop.h"
#include "common/host/posix/keepalive.h"
#include "common/host/posix/mailbox.h"
#include "common/host/posix/sockets.h"
#include "common/host/posix/tls/posix_tls.h"

namespace weir::host {

class DirectStream;

class DirectStreams {
 public:
  // What both say first; nothing else that comes to these ports begins with its first byte.
  static constexpr char kGreeting[] = "WEIR/1\r\n";

  // With `tls`, the streams that it opens use TLS.
  DirectStreams(EventLoop& loop, PosixSockets& sockets, PosixTls* tls,
                std::shared_ptr<Mailbox> mailbox, std::string client_id, Keepalive keepalive);
  ~DirectStreams();
  DirectStreams(const DirectStreams&) = delete;
  DirectStreams& operator=(const DirectStreams&) = delete;

  std::shared_ptr<Stream> Open(const Endpoint& to, const std::string& method,
                               std::shared_ptr<StreamEvents> events);
  // `methods` outlive it.
  void Serve(std::unique_ptr<Arrival> arrival, const Methods& methods);
  // The same after a TLS handshake.
  void Serve(std::shared_ptr<TlsSocket> socket, Caller caller, const Methods& methods);

  // Ends all; nobody hears of it. Before the sockets end.
  void End();

  // What the streams share, some of which are held for longer than this is.
  struct Common {
    EventLoop& loop;
    std::shared_ptr<Mailbox> mailbox;
    std::string client_id;
    Keepalive keepalive;
    std::unordered_set<DirectStream*> streams = {};
  };

 private:
  PosixSockets& sockets_;
  PosixTls* const tls_;
  const std::shared_ptr<Common> common_;
};

}  // namespace weir::host
