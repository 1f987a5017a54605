// SPDX-License-Identifier: Apache-2.0
// Waits for the first byte of a new connection, which tells its protocol, and leaves it unread.
//
// One strand only.
#pragma once

#include <memory>

#include "common/base/callback.h"
#include "common/host/posix/acceptor.h"

namespace weir::host {

class FirstByte final : private Poller::Watcher {
 public:
  // The arrival is null if its peer has left. It may destroy the FirstByte.
  using Seen = Callback<void(std::unique_ptr<TcpArrival> arrival, char first)>;

  // `arrival` is a TcpArrival. The loop outlives this.
  FirstByte(EventLoop& loop, std::unique_ptr<Arrival> arrival, Seen seen);
  ~FirstByte() override;
  FirstByte(const FirstByte&) = delete;
  FirstByte& operator=(const FirstByte&) = delete;

 private:
  void OnReady(uint32_t events) override;

  EventLoop& loop_;
  std::unique_ptr<TcpArrival> arrival_;
  Seen seen_;
};

}  // namespace weir::host
