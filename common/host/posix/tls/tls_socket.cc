// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/tls/tls_socket.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <utility>

namespace weir::host {
namespace {

constexpr size_t kChunkBytes = 4 * TlsSession::kRecordBytes;
// No more is encrypted ahead of the network: for a slow reader, the rest stays shared plaintext.
constexpr size_t kEncryptedAheadMax = 4 * kChunkBytes;
constexpr Duration kLastAlertLinger = std::chrono::seconds(1);
// The wall clock may jump.
constexpr std::chrono::milliseconds kExpiryCheckEvery = std::chrono::hours(1);
constexpr std::chrono::milliseconds kRevocationCheckEvery = std::chrono::seconds(2);

std::unexpected<Error> HandshakeFailure(const std::string& cause) {
  return Fail(Error::Kind::kInvalid, "TLS handshake failed: " + cause);
}

}  // namespace

// It outlives a socket that is dropped, whose user is still told of the end.
class TlsSocket::TransportEvents final : public SocketEvents {
 public:
  TransportEvents(std::weak_ptr<TlsSocket> socket, std::shared_ptr<SocketEvents> events)
      : user(std::move(events)), socket_(std::move(socket)) {}

  void OnReadable() override {
    if (const auto socket = socket_.lock()) socket->OnTransportReadable();
  }
  void OnDrained() override {
    if (const auto socket = socket_.lock()) socket->OnTransportDrained();
  }
  void OnEnd(const Result<void>& how) override {
    const auto socket = socket_.lock();
    const Result<void> outcome = socket ? socket->OnTransportEnd(how) : how;
    if (const auto events = std::exchange(user, nullptr)) events->OnEnd(outcome);
  }

  std::shared_ptr<SocketEvents> user;

 private:
  const std::weak_ptr<TlsSocket> socket_;
};

TlsSocket::TlsSocket(Runtime runtime, HandshakePolicy policy)
    : runtime_(runtime),
      is_server_(policy.is_server()),
      handshake_timeout_(policy.timeout),
      revocations_(policy.config->revocations),
      session_(std::make_shared<TlsSession>(std::move(policy))),
      flush_soon_(runtime.strand, [this] { Flush(); }),
      tell_readable_soon_(runtime.strand, [this] {
        if (state_ == State::kOpen && session_->has_unread()) TellReadable();
      }) {
  deadline_.emplace(runtime_.strand, [this] { OnDeadline(); });
  deadline_->Set(runtime_.clock.Now() + handshake_timeout_);
}

std::shared_ptr<TlsSocket> TlsSocket::Start(Runtime runtime, HandshakePolicy policy,
                                            OpenTransport open,
                                            std::shared_ptr<SocketEvents> events) {
  std::shared_ptr<TlsSocket> socket(new TlsSocket(runtime, std::move(policy)));
  const auto transport_events = std::make_shared<TransportEvents>(socket, std::move(events));
  socket->transport_events_ = transport_events;
  socket->transport_ = open(transport_events);
  if (!socket->is_server_) socket->StepHandshake();
  return socket;
}

void TlsSocket::SetEvents(std::shared_ptr<SocketEvents> events) {
  if (const auto transport_events = transport_events_.lock()) transport_events->user.swap(events);
}

std::shared_ptr<SocketEvents> TlsSocket::events() const {
  const auto transport_events = transport_events_.lock();
  return transport_events ? transport_events->user : nullptr;
}

void TlsSocket::OnTransportReadable() {
  switch (state_) {
    case State::kAwaitingHandshake:
      if (session_->ReadFrom(*transport_) == 0) return;
      has_heard_peer_ = true;
      return StepHandshake();
    case State::kComputingHandshake:
      return transport_->PauseReading();
    case State::kOpen:
      return TellReadable();
    case State::kEnding:
      return;
  }
}

void TlsSocket::StepHandshake() {
  state_ = State::kComputingHandshake;
  auto result = std::make_shared<Result<bool>>(false);
  // No time is spent on a connection that ended while its step was waiting.
  auto step = [result, weak = std::weak_ptr(session_)] {
    if (const auto session = weak.lock()) *result = session->Handshake();
  };
  runtime_.work.Run(std::move(step), [result, weak = weak_from_this()] {
    if (const auto self = weak.lock()) self->OnHandshakeStep(*result);
  });
}

void TlsSocket::OnHandshakeStep(const Result<bool>& is_complete) {
  if (state_ != State::kComputingHandshake) return;
  state_ = State::kAwaitingHandshake;
  if (!is_complete) {
    return Terminate(std::unexpected(is_complete.error().While("TLS handshake failed")));
  }
  SendOutput();
  if (*is_complete) return Establish();
  transport_->ResumeReading();
}

void TlsSocket::Establish() {
  state_ = State::kOpen;
  peer_ = session_->peer_certificate();
  protocol_ = session_->protocol();
  if (is_closing_) return FinishClose();
  is_paused_ ? PauseReading() : ResumeReading();
  WatchCertificate();
  Flush();
  if (established_ && state_ == State::kOpen) std::exchange(established_, nullptr)();
}

void TlsSocket::WatchCertificate() {
  if (!peer_) return deadline_->Set(Instant::Never());
  if (revocations_ && revocations_->IncludesAny(peer_->revocation_keys)) {
    return Terminate(Fail(Error::Kind::kInvalid, "--tls_crl revokes the peer's certificate"));
  }
  std::chrono::milliseconds pause = revocations_ ? kRevocationCheckEvery : kExpiryCheckEvery;
  // Processes are renewed together, so all their connections would end in the same second.
  if (!peer_->process) {
    pause = std::min(pause,
                     std::chrono::milliseconds(peer_->not_after.ms - runtime_.clock.WallNow().ms));
  }
  if (pause.count() > 0) return deadline_->Set(runtime_.clock.Now() + pause);
  Terminate(Fail(Error::Kind::kInvalid,
                 "the peer's certificate expired on " + UtcText(peer_->not_after)));
}

void TlsSocket::OnDeadline() {
  if (state_ == State::kOpen) return WatchCertificate();
  if (state_ != State::kEnding) {
    const std::string within =
        " within " + std::to_string(handshake_timeout_ / std::chrono::seconds(1)) + " s";
    SetOutcome(is_server_ || has_heard_peer_
                   ? HandshakeFailure("the peer did not complete it" + within)
                   : Fail(Error::Kind::kUnavailable, "no answer" + within));
  }
  transport_->Abort();
}

void TlsSocket::TellReadable() {
  const auto self = shared_from_this();
  const auto user = events();
  if (is_paused_ || !user) return;
  user->OnReadable();
  if (state_ == State::kOpen && !is_paused_ && session_->has_unread()) tell_readable_soon_.Ask();
}

// The end of the stream is only ever found by a call that returns nothing, as with TCP. Otherwise
// it could overtake bytes that the user has read and cannot handle yet.
size_t TlsSocket::Read(std::span<char> into) {
  if (state_ != State::kOpen || into.empty()) return 0;
  Result<size_t> count = session_->Decrypt(into);
  if (count == 0u && !session_->has_unread() && session_->ReadFrom(*transport_) > 0) {
    count = session_->Decrypt(into);
  }
  if (!count) {
    Terminate(std::unexpected(count.error().While("TLS failed")));
    return 0;
  }
  if (*count == 0 && session_->is_closed_by_peer()) {
    Terminate({});
    return 0;
  }
  SendOutput();
  if (!is_paused_ && session_->has_unread()) tell_readable_soon_.Ask();
  return *count;
}

void TlsSocket::PauseReading() {
  is_paused_ = true;
  if (state_ == State::kOpen) transport_->PauseReading();
}

void TlsSocket::ResumeReading() {
  is_paused_ = false;
  if (state_ != State::kOpen) return;
  transport_->ResumeReading();
  if (session_->has_unread()) tell_readable_soon_.Ask();
}

void TlsSocket::Send(Pieces bytes) {
  if (is_closing_ || state_ == State::kEnding) return;
  for (Bytes& piece : bytes) {
    if (piece.empty()) continue;
    unsent_bytes_ += piece.size();
    unsent_.push_back(std::move(piece));
  }
  if (state_ != State::kOpen) return;
  flush_soon_.Ask();
  // This puts the transport's own flush right behind ours, which saves a turn of the loop.
  transport_->Send({});
}

size_t TlsSocket::queued_bytes() const {
  return unsent_bytes_ + std::min(in_transport_bytes_, transport_->queued_bytes());
}

void TlsSocket::Flush() {
  while (state_ == State::kOpen && !unsent_.empty() &&
         transport_->queued_bytes() < kEncryptedAheadMax) {
    const Result<void> sent = SendChunk();
    if (!sent) Terminate(std::unexpected(sent.error().While("TLS failed")));
  }
}

Result<void> TlsSocket::SendChunk() {
  constexpr size_t kRecordBytes = TlsSession::kRecordBytes;
  std::array<char, kRecordBytes> gathered;
  size_t left = std::min(unsent_bytes_, kChunkBytes);
  session_->ReserveOutput(left);
  while (left > 0) {
    const size_t size = std::min(left, kRecordBytes);
    // A record is encrypted from where it lies, unless it spans several pieces.
    const Bytes first = unsent_.front();
    const bool is_in_place = first.size() >= size;
    for (size_t filled = 0; filled < size;) {
      Bytes& piece = unsent_.front();
      const size_t taken = std::min(piece.size(), size - filled);
      if (!is_in_place) piece.view().copy(gathered.data() + filled, taken);
      filled += taken;
      piece = piece.Slice(taken);
      if (piece.empty()) unsent_.pop_front();
    }
    left -= size;
    unsent_bytes_ -= size;
    in_transport_bytes_ += size;
    auto encrypted = session_->Encrypt({is_in_place ? first.data() : gathered.data(), size});
    if (!encrypted) return encrypted;
  }
  SendOutput();
  return {};
}

void TlsSocket::SendOutput() {
  Bytes output = session_->TakeOutput();
  if (!output.empty()) transport_->Send({std::move(output)});
}

void TlsSocket::OnTransportDrained() {
  const bool had_some = std::exchange(in_transport_bytes_, 0) > 0;
  Flush();
  if (!had_some || state_ != State::kOpen || queued_bytes() > 0) return;
  if (const auto user = events()) user->OnDrained();
}

void TlsSocket::Close() {
  if (state_ == State::kEnding || std::exchange(is_closing_, true)) return;
  if (state_ == State::kOpen) return FinishClose();
  // What was sent waits for the handshake.
  if (unsent_.empty()) Abort();
}

// The transport gets everything at once, because it limits how long a peer may take nothing.
void TlsSocket::FinishClose() {
  while (!unsent_.empty()) {
    const Result<void> sent = SendChunk();
    if (!sent) return Terminate(std::unexpected(sent.error().While("TLS failed")));
  }
  session_->SendCloseNotify();
  SendOutput();
  state_ = State::kEnding;
  session_ = nullptr;
  deadline_->Set(Instant::Never());
  transport_->Close();
}

void TlsSocket::Abort() {
  if (state_ != State::kEnding) SetOutcome({});
  transport_->Abort();
}

void TlsSocket::Terminate(Result<void> outcome) {
  if (state_ == State::kOpen) session_->SendCloseNotify();
  SendOutput();
  SetOutcome(std::move(outcome));
  deadline_->Set(runtime_.clock.Now() + kLastAlertLinger);
  transport_->Close();
}

void TlsSocket::SetOutcome(Result<void> outcome) {
  state_ = State::kEnding;
  outcome_ = std::move(outcome);
  session_ = nullptr;
  unsent_.clear();
  unsent_bytes_ = 0;
}

Result<void> TlsSocket::OnTransportEnd(const Result<void>& how) {
  deadline_.reset();
  if (state_ == State::kEnding) return outcome_.value_or(how);
  const bool was_connected = how || how.error().kind == Error::Kind::kIo;
  // Whoever leaves before its first byte only checked that the port is open.
  if (state_ == State::kOpen || !was_connected || (is_server_ && !has_heard_peer_)) {
    SetOutcome(how);
  } else if (is_server_) {
    SetOutcome(HandshakeFailure(
        "the client closed the connection; it may not trust this server's certificate"));
  } else {
    SetOutcome(HandshakeFailure("the server closed the connection; that port may have no TLS"));
  }
  return *outcome_;
}

}  // namespace weir::host
