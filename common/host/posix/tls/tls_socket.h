// SPDX-License-Identifier: Apache-2.0
// A Socket that runs TLS over another one. The steps of the handshake run as Work, so that they do
// not delay the strand's other connections; records are encrypted and decrypted on the strand.
//
// One strand only.
#pragma once

#include <deque>
#include <memory>
#include <optional>
#include <string>

#include "common/host/clock.h"
#include "common/host/deadline_timer.h"
#include "common/host/once_per_turn.h"
#include "common/host/posix/tls/tls_session.h"
#include "common/host/work.h"

namespace weir::host {

class TlsSocket final : public Socket, public std::enable_shared_from_this<TlsSocket> {
 public:
  // All three outlive the transport.
  struct Runtime {
    Strand& strand;
    const Clock& clock;
    Work& work;
  };
  using OpenTransport = Callback<std::shared_ptr<Socket>(std::shared_ptr<SocketEvents>)>;

  // `events` may be null until SetEvents.
  static std::shared_ptr<TlsSocket> Start(Runtime runtime, HandshakePolicy policy,
                                          OpenTransport open, std::shared_ptr<SocketEvents> events);

  // `established` comes when the handshake is complete, before anything is readable.
  void WhenEstablished(Callback<void()> established) { established_ = std::move(established); }
  // Replaces who hears the connection.
  void SetEvents(std::shared_ptr<SocketEvents> events);
  // What ALPN chose; empty if nothing.
  const std::string& protocol() const { return protocol_; }

  // ExpectBytes is not passed on. Some clients send a request as hundreds of tiny TLS records. The
  // kernel acknowledges those only when they are read, so a low-water mark would stall the sender.
  size_t Read(std::span<char> into) override;
  void Send(Pieces bytes) override;
  size_t queued_bytes() const override;
  void PauseReading() override;
  void ResumeReading() override;
  void Close() override;
  void Abort() override;
  std::shared_ptr<const PeerCertificate> peer_certificate() const override { return peer_; }

 private:
  class TransportEvents;
  enum class State {
    kAwaitingHandshake,
    // The session belongs to another thread.
    kComputingHandshake,
    kOpen,
    // There is no session any more. OnEnd follows when the transport has ended.
    kEnding,
  };

  TlsSocket(Runtime runtime, HandshakePolicy policy);

  void OnTransportReadable();
  void OnTransportDrained();
  Result<void> OnTransportEnd(const Result<void>& how);
  void OnDeadline();

  void StepHandshake();
  void OnHandshakeStep(const Result<bool>& is_complete);
  void Establish();
  void WatchCertificate();

  void TellReadable();
  void Flush();
  // Encrypts the front of unsent_, up to a few records, and sends it.
  Result<void> SendChunk();
  void SendOutput();
  void FinishClose();
  // Sends the alert or the close_notify, and gives the peer a moment to take it.
  void Terminate(Result<void> outcome);
  void SetOutcome(Result<void> outcome);
  std::shared_ptr<SocketEvents> events() const;

  const Runtime runtime_;
  const bool is_server_;
  const Duration handshake_timeout_;
  // May be null.
  const std::shared_ptr<const Revocations> revocations_;
  std::shared_ptr<TlsSession> session_;
  std::shared_ptr<Socket> transport_;
  // The transport holds it, and it holds who hears this socket.
  std::weak_ptr<TransportEvents> transport_events_;
  Callback<void()> established_;
  std::shared_ptr<const PeerCertificate> peer_;
  std::string protocol_;

  State state_ = State::kAwaitingHandshake;
  bool has_heard_peer_ = false;
  bool is_paused_ = false;
  bool is_closing_ = false;
  // Empty: as the transport ends.
  std::optional<Result<void>> outcome_;

  std::deque<Bytes> unsent_;
  // Invariant: the size of them all.
  size_t unsent_bytes_ = 0;
  // Plaintext that was encrypted since the transport last drained.
  size_t in_transport_bytes_ = 0;

  OncePerTurn flush_soon_;
  OncePerTurn tell_readable_soon_;
  // Of the handshake, then of the peer's certificate, then of the last alert.
  std::optional<DeadlineTimer> deadline_;
};

}  // namespace weir::host
