// SPDX-License-Identifier: Apache-2.0
// Sockets over TCP, heard by the loop itself.
//
// Belongs to the loop's strand, and ends before the loop.
#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "common/host/posix/acceptor.h"
#include "common/host/posix/event_loop.h"
#include "common/host/posix/io_threads.h"
#include "common/host/posix/tcp_connection.h"
#include "common/host/sockets.h"

namespace weir::host {

class PosixSockets final : public Sockets {
 public:
  explicit PosixSockets(EventLoop& loop);
  // Ends all connections; nobody hears of it.
  ~PosixSockets() override;
  PosixSockets(const PosixSockets&) = delete;
  PosixSockets& operator=(const PosixSockets&) = delete;

  Result<Endpoint> Listen(const Endpoint& at,
                          std::function<void(std::unique_ptr<Arrival>)> arrived) override;
  std::shared_ptr<Socket> Take(std::unique_ptr<Arrival> arrival,
                               std::shared_ptr<SocketEvents> events) override;
  std::shared_ptr<Socket> Connect(const Endpoint& to,
                                  std::shared_ptr<SocketEvents> events) override;

  // As Take, for one end of a socket pair that does not block.
  std::shared_ptr<Socket> TakeLocal(int fd, std::shared_ptr<SocketEvents> events);
  // Ends all connections; nobody hears of it.
  void DropAll();

 private:
  std::shared_ptr<TcpConnection> Make(std::shared_ptr<SocketEvents> events);

  EventLoop& loop_;
  std::vector<std::unique_ptr<Acceptor>> acceptors_;
  TcpConnections connections_;
  // Looks names up, which blocks.
  IoThreads names_;
};

}  // namespace weir::host
