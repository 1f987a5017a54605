// SPDX-License-Identifier: Apache-2.0
// Joins a connection to one end of a socket pair. On the other end gRPC can speak plaintext under
// TLS, and gets no more bytes than we pass it. Each side is read only as fast as the other takes
// it, and ends when the other does.
//
// One strand only. It lives until both sides have ended, whoever else holds it.
#pragma once

#include <array>
#include <memory>
#include <optional>

#include "common/host/posix/sockets.h"

namespace weir::host {

class TlsSocket;

class Tunnel : public std::enable_shared_from_this<Tunnel> {
 public:
  static constexpr char kTooManyCounted[] =
      "gRPC clients without a certificate hold a quarter of this process's file descriptors; "
      "raise its limit of open files";

  // Hears `secured` from now on. Sets `fd` to the other end of the pair, which the caller owns, or
  // to -1 with a failure(). `on_failure` may be null, and comes at most once, within the call too.
  static std::shared_ptr<Tunnel> Open(PosixSockets& sockets, std::shared_ptr<TlsSocket> secured,
                                      Callback<void(const Error&)> on_failure, int* fd);
  // The same for a plaintext connection.
  static std::shared_ptr<Tunnel> Open(PosixSockets& sockets, std::unique_ptr<Arrival> arrival,
                                      Callback<void(const Error&)> on_failure, int* fd);
  ~Tunnel();
  Tunnel(const Tunnel&) = delete;
  Tunnel& operator=(const Tunnel&) = delete;

  // The tunnels of clients without a certificate are counted: they may hold a quarter of the
  // process's descriptors.
  static size_t CountedMax();
  // Once. False: there are too many, and this one does not count.
  [[nodiscard]] bool Count();

  // Reads only `bytes` more from the peer, and then calls `reached`.
  void LimitInput(size_t bytes, Callback<void()> reached);
  void LiftInputLimit();
  bool is_at_input_limit() const { return input_left_ == 0u; }

  // `ended` comes when both sides have.
  void WhenEnded(Callback<void()> ended) { ended_ = std::move(ended); }
  // The peer still gets what the tunnel has read from gRPC.
  void Close();
  void Abort();

  bool is_open() const { return sides_[kRemote] && sides_[kLocal]; }
  // Why the connection failed. It is set before the other end of the pair sees the end.
  const std::optional<Error>& failure() const { return failure_; }

 private:
  class SideEvents;
  enum Side : size_t { kRemote, kLocal };

  Tunnel() = default;

  // Returns the other end of the pair, or -1.
  int OpenLocalSide(PosixSockets& sockets);
  Socket* OtherOf(Side side) const { return sides_[side == kLocal ? kRemote : kLocal].get(); }
  void Forward(Side from);
  void SpendInput(size_t bytes);
  void OnEnd(Side side, const Result<void>& how);
  void SetFailure(Error error);

  // Each is null once it has ended.
  std::array<std::shared_ptr<Socket>, 2> sides_;
  Callback<void(const Error&)> on_failure_;
  std::optional<Error> failure_;
  // Empty: no limit.
  std::optional<size_t> input_left_;
  Callback<void()> input_limit_reached_;
  Callback<void()> ended_;
  bool is_counted_ = false;
};

}  // namespace weir::host
