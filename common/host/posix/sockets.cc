// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/sockets.h"

#include <glog/logging.h>
#include <netdb.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <utility>

#include "common/host/posix/listen_address.h"
#include "common/host/posix/system_error.h"

namespace weir::host {
namespace {

constexpr size_t kNameThreads = 2;

Result<std::vector<SocketAddress>> AddressesOf(const Endpoint& to, const ListenAddress& at) {
  std::vector<SocketAddress> addresses;
  if (int failed = LookUp(at, 0, &addresses)) {
    return Fail(Error::Kind::kUnavailable, "cannot connect to " + to + ": " + gai_strerror(failed));
  }
  return addresses;
}

}  // namespace

PosixSockets::PosixSockets(EventLoop& loop)
    : loop_(loop), names_(loop, kNameThreads, "weir-names") {}

PosixSockets::~PosixSockets() {
  names_.End();
  acceptors_.clear();
  DropAll();
}

void PosixSockets::DropAll() {
  // One may hold who drops another.
  while (!connections_.empty()) {
    auto connection = *connections_.begin();
    connection->Drop();
  }
}

Result<Endpoint> PosixSockets::Listen(const Endpoint& at,
                                      std::function<void(std::unique_ptr<Arrival>)> arrived) {
  auto address = ListenAddress::Parse(at);
  if (!address) return std::unexpected(address.error());
  if (auto probed = ProbeListen(at, *address); !probed) return std::unexpected(probed.error());
  auto listeners = OpenListeners(at, *address, false);
  if (!listeners) return std::unexpected(listeners.error());
  for (int socket : listeners->sockets) {
    acceptors_.push_back(std::make_unique<Acceptor>(loop_, socket, arrived));
  }
  return address->WithPort(listeners->port);
}

std::shared_ptr<TcpConnection> PosixSockets::Make(std::shared_ptr<SocketEvents> events) {
  auto connection = std::make_shared<TcpConnection>(loop_, connections_, std::move(events));
  connections_.insert(connection);
  return connection;
}

std::shared_ptr<Socket> PosixSockets::Take(std::unique_ptr<Arrival> arrival,
                                           std::shared_ptr<SocketEvents> events) {
  auto connection = Make(std::move(events));
  connection->Take(static_cast<TcpArrival&>(*arrival).Release());
  return std::make_shared<TcpSocket>(std::move(connection));
}

std::shared_ptr<Socket> PosixSockets::TakeLocal(int fd, std::shared_ptr<SocketEvents> events) {
  auto connection = Make(std::move(events));
  connection->TakeLocal(fd);
  return std::make_shared<TcpSocket>(std::move(connection));
}

std::shared_ptr<Socket> PosixSockets::Connect(const Endpoint& to,
                                              std::shared_ptr<SocketEvents> events) {
  auto connection = Make(std::move(events));
  auto at = ListenAddress::Parse(to);
  std::vector<SocketAddress> numeric;
  if (!at) {
    connection->Connect(
        to, Fail(Error::Kind::kInvalid, "cannot connect to \"" + to + "\": write it as host:port"));
  } else if (LookUp(*at, AI_NUMERICHOST, &numeric) == 0) {
    connection->Connect(to, std::move(numeric));
  } else {
    names_.Submit([to, at = *at] { return AddressesOf(to, at); },
                  [connection, to](Result<std::vector<SocketAddress>> found) {
                    connection->Connect(to, std::move(found));
                  });
  }
  return std::make_shared<TcpSocket>(std::move(connection));
}

}  // namespace weir::host
