// SPDX-License-Identifier: Apache-2.0
#include "tests/sim/sim_sockets.h"

#include <glog/logging.h>

#include <algorithm>
#include <chrono>
#include <cstring>
#include <deque>
#include <optional>
#include <string>
#include <utility>

namespace weir::sim {
namespace {

using host::CallStatus;
using host::StatusCode;

constexpr char kMethod[] = "/socket/bytes";
constexpr int64_t kRunMax = 16 << 10;
constexpr Duration kPollDelayMax = std::chrono::microseconds(400);

Result<void> HowItEnded(const CallStatus& status) {
  if (status.ok()) return {};
  return Fail(Error::Kind::kUnavailable, "the connection broke: " + status.message);
}

}  // namespace

// One end of a connection, as the network hears it.
class SocketEnd final : public host::StreamEvents, public std::enable_shared_from_this<SocketEnd> {
 public:
  explicit SocketEnd(std::shared_ptr<Chance> chance) : chance_(std::move(chance)) {}

  void Begin(std::shared_ptr<host::Stream> stream) { stream_ = std::move(stream); }
  void Hear(host::Strand& strand, const host::Clock& clock,
            std::shared_ptr<host::SocketEvents> events) {
    strand_ = &strand;
    clock_ = &clock;
    events_ = std::move(events);
    LookSoon();
  }
  void DropHearer() {
    events_ = nullptr;
    unsent_.clear();
  }

  size_t Read(std::span<char> into) {
    if (is_closing_) return 0;
    // As from a kernel's buffer: one read takes what many sends have brought.
    const size_t taken = std::min(into.size(), visible_);
    for (size_t at = 0; at < taken;) {
      const size_t count = std::min(taken - at, inbox_.front().size());
      std::memcpy(into.data() + at, inbox_.front().data(), count);
      inbox_.front() = inbox_.front().Slice(count);
      if (inbox_.front().empty()) inbox_.pop_front();
      at += count;
    }
    visible_ -= taken;
    unread_ -= taken;
    return taken;
  }
  // In runs, as a network has them: the stream's window counts whole messages.
  void Send(Pieces bytes) {
    if (is_closing_ || is_over_) return;
    // The loop is awake, and polls its sockets before it runs what is posted from now on.
    if (is_polled_late_ && !inbox_.empty()) LookSoon();
    for (const Bytes& piece : bytes) {
      for (size_t at = 0; at < piece.size();) {
        const auto run = static_cast<size_t>(chance_->Between(1, kRunMax));
        stream_->Send({piece.Slice(at, run)});
        at += run;
      }
    }
    if (events_ && stream_->queued_bytes() > 0) unsent_.push_back(std::move(bytes));
  }
  size_t queued_bytes() const { return is_over_ ? 0 : stream_->queued_bytes(); }
  void PauseReading() {
    is_paused_ = true;
    if (stream_) stream_->PauseReading();
  }
  void ResumeReading() {
    is_paused_ = false;
    if (stream_) stream_->ResumeReading();
    LookSoon();
  }
  void Close() {
    if (is_over_ || std::exchange(is_closing_, true)) return;
    stream_->ResumeReading();
    stream_->Finish(CallStatus::Ok());
  }
  void Abort() {
    // The end would otherwise wait for bytes that nobody reads any more.
    if (is_over_ && events_ && !inbox_.empty() && !std::exchange(is_closing_, true)) LookSoon();
    if (is_over_) return;
    is_closing_ = true;
    stream_->Abort({StatusCode::kCancelled, "reset by the peer", ""});
  }

  void OnMessage(Bytes message) override {
    if (is_closing_) return;
    unread_ += message.size();
    inbox_.push_back(std::move(message));
    if (!is_polled_late_ || strand_ == nullptr) return LookSoon();
    if (inbox_.size() > 1) return;
    strand_->RunAt(clock_->Now() + chance_->Between({}, kPollDelayMax),
                   [self = shared_from_this()] { self->LookSoon(); });
  }
  void OnDrained() override {
    unsent_.clear();
    if (events_ && !is_closing_) events_->OnDrained();
  }
  // The other one has closed it, and wants no answer.
  void OnPeerFinished() override {
    outcome_ = Result<void>();
    LookSoon();
  }
  void OnEnd(CallStatus status) override {
    is_over_ = true;
    unsent_.clear();
    if (!outcome_) outcome_ = is_closing_ ? Result<void>() : HowItEnded(status);
    LookSoon();
  }

 private:
  void LookSoon() {
    if (strand_ == nullptr || std::exchange(is_looking_, true)) return;
    strand_->Post([self = shared_from_this()] {
      self->is_looking_ = false;
      self->Look();
    });
  }

  void Look() {
    if (!events_) return;
    if (visible_ < unread_ && !is_closing_) {
      const auto more = static_cast<int64_t>(unread_ - visible_);
      // Most arrive whole; some, byte by byte.
      visible_ += static_cast<size_t>(chance_->Coin() ? more : chance_->Between(1, more));
    }
    auto events = events_;
    if (visible_ > 0 && !is_paused_ && !is_closing_) events->OnReadable();
    if (!inbox_.empty() && !is_closing_) {
      if (!is_paused_) LookSoon();
      return;
    }
    if (!outcome_) return;
    if (!std::exchange(is_over_, true)) stream_->Finish(CallStatus::Ok());
    events_ = nullptr;
    events->OnEnd(*outcome_);
  }

  const std::shared_ptr<Chance> chance_;
  // As by a busy event loop, which finds new input and other events in one turn.
  const bool is_polled_late_ = chance_->Coin();
  // Null until somebody hears it.
  host::Strand* strand_ = nullptr;
  const host::Clock* clock_ = nullptr;
  std::shared_ptr<host::Stream> stream_;
  std::shared_ptr<host::SocketEvents> events_;
  // The stream has copies. A real socket keeps what it has not sent, and so its memory budget.
  std::deque<Pieces> unsent_;
  std::deque<Bytes> inbox_;
  size_t unread_ = 0;
  // Of the inbox: what has arrived as far as anybody can see.
  size_t visible_ = 0;
  bool is_looking_ = false;
  bool is_paused_ = false;
  bool is_closing_ = false;
  bool is_over_ = false;
  std::optional<Result<void>> outcome_;
};

namespace {

using Certificate = std::shared_ptr<const host::PeerCertificate>;

class SimSocket final : public host::Socket {
 public:
  explicit SimSocket(std::shared_ptr<SocketEnd> end) : end_(std::move(end)) {}
  ~SimSocket() override { end_->Abort(); }
  SimSocket(const SimSocket&) = delete;
  SimSocket& operator=(const SimSocket&) = delete;

  size_t Read(std::span<char> into) override { return end_->Read(into); }
  void Send(Pieces bytes) override { end_->Send(std::move(bytes)); }
  size_t queued_bytes() const override { return end_->queued_bytes(); }
  void PauseReading() override { end_->PauseReading(); }
  void ResumeReading() override { end_->ResumeReading(); }
  void Close() override { end_->Close(); }
  void Abort() override { end_->Abort(); }
  Certificate peer_certificate() const override { return certificate_; }
  void ShowCertificate(Certificate certificate) { certificate_ = std::move(certificate); }

 private:
  const std::shared_ptr<SocketEnd> end_;
  Certificate certificate_;
};

class SimArrival final : public host::Arrival {
 public:
  SimArrival(std::shared_ptr<SocketEnd> end, const host::Caller& peer)
      : end_(std::move(end)), peer_(peer.address), certificate_(peer.certificate) {}
  ~SimArrival() override {
    if (end_) end_->Abort();
  }
  SimArrival(const SimArrival&) = delete;
  SimArrival& operator=(const SimArrival&) = delete;

  const host::Endpoint& peer() const override { return peer_; }
  const Certificate& certificate() const { return certificate_; }
  std::shared_ptr<SocketEnd> Release() { return std::exchange(end_, nullptr); }

 private:
  std::shared_ptr<SocketEnd> end_;
  const host::Endpoint peer_;
  const Certificate certificate_;
};

}  // namespace

Result<host::Endpoint> SimSockets::Listen(
    const host::Endpoint& at, std::function<void(std::unique_ptr<host::Arrival>)> arrived) {
  host::Methods methods;
  methods[kMethod] =
      host::StreamMethod([chance = chance_, arrived = std::move(arrived)](
                             const host::Caller& caller, std::shared_ptr<host::Stream> stream) {
        auto end = std::make_shared<SocketEnd>(chance);
        end->Begin(std::move(stream));
        arrived(std::make_unique<SimArrival>(end, caller));
        return end;
      });
  return network_.Listen(at, std::move(methods));
}

std::shared_ptr<host::Socket> SimSockets::Take(std::unique_ptr<host::Arrival> arrival,
                                               std::shared_ptr<host::SocketEvents> events) {
  auto end = static_cast<SimArrival&>(*arrival).Release();
  end->Hear(strand_, clock_, std::move(events));
  return SocketOf(std::move(end));
}

std::shared_ptr<host::Socket> SimSockets::Accept(std::unique_ptr<host::Arrival> arrival,
                                                 security::ClientAuth client_auth,
                                                 std::shared_ptr<host::SocketEvents> events) {
  Certificate certificate = static_cast<SimArrival&>(*arrival).certificate();
  auto socket = Take(std::move(arrival), std::move(events));
  if (client_auth == security::ClientAuth::kRequired && !certificate) socket->Abort();
  if (client_auth != security::ClientAuth::kNone) {
    static_cast<SimSocket&>(*socket).ShowCertificate(std::move(certificate));
  }
  return socket;
}

std::shared_ptr<void> SimSockets::Detect(std::unique_ptr<host::Arrival> arrival, Detected done) {
  auto lifetime = std::make_shared<Lifetime>();
  strand_.Post(lifetime->Bind([arrival = std::move(arrival), done = std::move(done)]() mutable {
    const bool is_tls = static_cast<SimArrival&>(*arrival).certificate() != nullptr;
    done(std::move(arrival), is_tls);
  }));
  return lifetime;
}

std::shared_ptr<host::Socket> SimSockets::Connect(const host::Endpoint& to,
                                                  std::shared_ptr<host::SocketEvents> events) {
  auto end = std::make_shared<SocketEnd>(chance_);
  end->Hear(strand_, clock_, std::move(events));
  end->Begin(network_.Open(to, kMethod, end));
  return SocketOf(std::move(end));
}

std::shared_ptr<host::Socket> SimSockets::SocketOf(std::shared_ptr<SocketEnd> end) {
  if (ends_.size() == ends_.capacity()) {
    std::erase_if(ends_, [](const auto& each) { return each.expired(); });
    ends_.reserve(2 * ends_.size());
  }
  ends_.push_back(end);
  return std::make_shared<SimSocket>(std::move(end));
}

void SimSockets::DropHearers() {
  for (const auto& each : std::exchange(ends_, {})) {
    if (auto end = each.lock()) end->DropHearer();
  }
}

}  // namespace weir::sim
