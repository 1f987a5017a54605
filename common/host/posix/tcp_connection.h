// SPDX-License-Identifier: Apache-2.0
// One TCP connection, on the loop that hears it. What is sent in one turn of the loop leaves in one
// gathered write.
//
// One strand only.
#pragma once

#include <sys/socket.h>

#include <deque>
#include <memory>
#include <optional>
#include <unordered_set>
#include <vector>

#include "common/host/once_per_turn.h"
#include "common/host/posix/event_loop.h"
#include "common/host/posix/listen_address.h"
#include "common/host/sockets.h"

namespace weir::host {

class TcpConnection;
// Each until it has ended.
using TcpConnections = std::unordered_set<std::shared_ptr<TcpConnection>>;

class TcpConnection final : public std::enable_shared_from_this<TcpConnection>,
                            private Poller::Watcher {
 public:
  // Both outlive it.
  TcpConnection(EventLoop& loop, TcpConnections& all, std::shared_ptr<SocketEvents> events);
  ~TcpConnection() override;
  TcpConnection(const TcpConnection&) = delete;
  TcpConnection& operator=(const TcpConnection&) = delete;

  // Begins with what was accepted.
  void Take(int fd);
  // Begins with one end of a socket pair, which has no options of TCP.
  void TakeLocal(int fd);
  // Begins with the first of `addresses` that answers; they are those of `to`.
  void Connect(const Endpoint& to, Result<std::vector<SocketAddress>> addresses);

  // As in Socket.
  size_t Read(std::span<char> into);
  void ExpectBytes(size_t count);
  void Send(Pieces bytes);
  size_t queued_bytes() const { return queued_; }
  void PauseReading();
  void ResumeReading();
  void Close();
  void Abort();

  // Ends it, and nobody hears of it.
  void Drop();

 private:
  bool is_over() const { return outcome_.has_value(); }
  void OnReady(uint32_t events) override;
  void TryNextAddress(int why);
  // Whether it stands; else the next address is tried.
  bool HasConnected();
  void SetInterest();
  void Hear(uint32_t events);
  void DiscardInput();
  void Flush();
  // Whether the network took something.
  bool Write();
  void SayGoodbye();
  // A peer that reads nothing does not keep what is closing.
  void LimitGoodbye();
  void CloseDescriptor();
  // It ends in the next turn.
  void EndWith(Result<void> how);
  void End();

  EventLoop& loop_;
  TcpConnections& all_;
  std::shared_ptr<SocketEvents> events_;
  int fd_ = -1;
  uint32_t interest_ = 0;

  // While it is being made.
  bool is_connecting_ = false;
  Endpoint to_;
  std::deque<SocketAddress> addresses_;

  // SO_RCVLOWAT, and the timer that resets it.
  int low_water_mark_ = 1;
  Strand::TimerId low_water_timer_ = 0;

  std::deque<Bytes> unsent_;
  // Invariant: the size of them all.
  size_t queued_ = 0;
  bool is_blocked_ = false;
  bool is_paused_ = false;
  // Nothing more is read or sent by whoever has it.
  bool is_closing_ = false;
  bool has_said_goodbye_ = false;
  Strand::TimerId goodbye_over_ = 0;
  std::optional<Result<void>> outcome_;

  OncePerTurn flush_soon_;
  OncePerTurn end_soon_;
};

// Whoever holds it has the connection.
class TcpSocket final : public Socket {
 public:
  explicit TcpSocket(std::shared_ptr<TcpConnection> connection)
      : connection_(std::move(connection)) {}
  ~TcpSocket() override { connection_->Abort(); }
  TcpSocket(const TcpSocket&) = delete;
  TcpSocket& operator=(const TcpSocket&) = delete;

  size_t Read(std::span<char> into) override { return connection_->Read(into); }
  void ExpectBytes(size_t count) override { connection_->ExpectBytes(count); }
  void Send(Pieces bytes) override { connection_->Send(std::move(bytes)); }
  size_t queued_bytes() const override { return connection_->queued_bytes(); }
  void PauseReading() override { connection_->PauseReading(); }
  void ResumeReading() override { connection_->ResumeReading(); }
  void Close() override { connection_->Close(); }
  void Abort() override { connection_->Abort(); }

 private:
  const std::shared_ptr<TcpConnection> connection_;
};

}  // namespace weir::host
