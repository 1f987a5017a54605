// SPDX-License-Identifier: Apache-2.0
// Joins a TLS connection to one end of a socket pair, so that gRPC can speak plaintext on the
// other. Each side is read only as fast as the other takes it, and ends when the other does.
//
// One strand only. It lives until both sides have ended, whoever else holds it.
#pragma once

#include <array>
#include <memory>
#include <optional>

#include "common/host/posix/sockets.h"

namespace weir::host {

class TlsSocket;

class Tunnel {
 public:
  // Hears `secured` from now on. Sets `fd` to the other end of the pair, which the caller owns, or
  // to -1 with a failure(). `on_failure` may be null, and comes at most once, within the call too.
  static std::shared_ptr<Tunnel> Open(PosixSockets& sockets, std::shared_ptr<TlsSocket> secured,
                                      Callback<void(const Error&)> on_failure, int* fd);
  ~Tunnel();
  Tunnel(const Tunnel&) = delete;
  Tunnel& operator=(const Tunnel&) = delete;

  // Tunnels of clients without a certificate may hold a quarter of the process's descriptors.
  // False: they do, and this one does not count.
  [[nodiscard]] bool CountAsAnonymous();
  void Abort();

  bool is_open() const { return sides_[kSecured] && sides_[kLocal]; }
  // Why the TLS connection failed. It is set before the other end of the pair sees the end.
  const std::optional<Error>& failure() const { return failure_; }

 private:
  class SideEvents;
  enum Side : size_t { kSecured, kLocal };

  Tunnel() = default;

  Socket* OtherOf(Side side) const { return sides_[side == kLocal ? kSecured : kLocal].get(); }
  void Forward(Side from);
  void OnEnd(Side side, const Result<void>& how);
  void SetFailure(Error error);

  // Each is null once it has ended.
  std::array<std::shared_ptr<Socket>, 2> sides_;
  Callback<void(const Error&)> on_failure_;
  std::optional<Error> failure_;
  bool is_anonymous_ = false;
};

}  // namespace weir::host
