// SPDX-License-Identifier: Apache-2.0
// Holds the connections of a gRPC port to the LoginLimits until a call of theirs brings valid
// credentials. gRPC cannot do that: it buffers megabytes for each call, whether or not anybody
// reads them. So every connection reaches it through a tunnel, and is known by the descriptor that
// gRPC was given.
//
// One strand only.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <unordered_map>

#include "common/host/network.h"
#include "common/host/posix/event_loop.h"
#include "common/host/posix/login_limits.h"
#include "common/host/posix/tls/tunnel.h"
#include "common/security/pending_logins.h"

namespace weir::host {

class LoginGate {
 public:
  // `check` is the port's kLoginCheck. The loop outlives this.
  LoginGate(EventLoop& loop, UnaryMethod check, LoginLimits limits);
  ~LoginGate();
  LoginGate(const LoginGate&) = delete;
  LoginGate& operator=(const LoginGate&) = delete;

  // May close another connection to make room. False, with a line in the log, if there is none.
  [[nodiscard]] bool Admit(int fd, std::shared_ptr<Tunnel> tunnel, const Caller& peer);
  // Checks the credentials of a call. `done` may come within the call.
  void Check(int fd, const Caller& caller, Reply done);
  // Counts a call that needs no credentials, until `call` expires.
  void AddHealthCall(int fd, std::weak_ptr<void> call);

 private:
  class Connection;

  size_t ConnectionsMax() const;
  // Null once it has logged in or ended.
  std::shared_ptr<Connection> Find(int fd) const;
  CallStatus Release(Connection& connection);
  void Remove(uint32_t number);

  EventLoop& loop_;
  const UnaryMethod check_;
  const LoginLimits limits_;
  security::PendingLogins pending_;
  // Those that have not logged in, by their number in `pending_`.
  std::map<uint32_t, std::shared_ptr<Connection>> connections_;
  // An entry is replaced when its descriptor is reused, as in ServerCalls::peers.
  std::unordered_map<int, std::weak_ptr<Connection>> by_descriptor_;
  uint32_t last_number_ = 0;
};

}  // namespace weir::host
