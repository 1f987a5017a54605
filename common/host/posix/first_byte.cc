// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/first_byte.h"

#include <sys/socket.h>

#include <cerrno>
#include <utility>

namespace weir::host {

FirstByte::FirstByte(EventLoop& loop, std::unique_ptr<Arrival> arrival, Seen seen)
    : loop_(loop), arrival_(static_cast<TcpArrival*>(arrival.release())), seen_(std::move(seen)) {
  loop_.poller().Watch(arrival_->fd(), EPOLLIN, this);
}

FirstByte::~FirstByte() {
  if (arrival_) loop_.poller().Forget(arrival_->fd(), this);
}

void FirstByte::OnReady(uint32_t) {
  char first = 0;
  const ssize_t got = recv(arrival_->fd(), &first, 1, MSG_PEEK);
  if (got < 0 && (errno == EAGAIN || errno == EINTR)) return;
  loop_.poller().Forget(arrival_->fd(), this);
  if (got <= 0) arrival_ = nullptr;
  std::exchange(seen_, nullptr)(std::move(arrival_), first);
}

}  // namespace weir::host
