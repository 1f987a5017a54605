// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/client/channel.h"

#include <glog/logging.h>

#include <array>
#include <chrono>
#include <span>
#include <utility>

#include "common/codec/big_endian.h"
#include "storage/kafka/frame.h"

namespace weir::kafka::client {
namespace {

// In one turn of the event loop, so that other connections have theirs.
constexpr size_t kBytesPerTurnMax = 1 << 20;
// A response's length and its correlation id.
constexpr size_t kPrefaceBytes = 8;

// An alert or a handshake record.
bool BeginsTls(std::string_view bytes) {
  return bytes.starts_with("\x15\x03") || bytes.starts_with("\x16\x03");
}

// A short SETTINGS frame without flags, on stream 0.
bool BeginsHttp2(std::string_view bytes) {
  return bytes.size() == kPrefaceBytes && bytes[0] == 0 &&
         bytes.substr(3) == std::string_view("\x04\0\0\0\0", 5);
}

}  // namespace

Channel::Channel(const host::Host& host, host::Endpoint to, bool uses_tls, Failure failure)
    : host_(host),
      to_(std::move(to)),
      uses_tls_(uses_tls),
      failure_(std::move(failure)),
      deadline_(host.strand, [this] { OnDeadline(); }) {}

std::weak_ptr<Channel> Channel::Open(const host::Host& host, host::TlsConnector* tls,
                                     const host::Endpoint& to, Failure failure) {
  const std::shared_ptr<Channel> channel(new Channel(host, to, tls != nullptr, std::move(failure)));
  channel->socket_ =
      tls != nullptr ? tls->Connect(to, channel) : host.sockets->Connect(to, channel);
  return channel;
}

void Channel::Send(Request request, Callback<void(Answer<Frame>)> done) {
  CHECK(!*failure_);
  socket_->Send(std::exchange(request.frame, {}));
  calls_.push_back({std::move(request), std::move(done)});
  if (calls_.size() == 1) RestartTimeout();
}

void Channel::Fail(const Refusal& cause) {
  if (*failure_) return;
  *failure_ = cause;
  socket_->Abort();
  deadline_.Set(Instant::Never());
  frames_ = {};
  for (Call& call : std::exchange(calls_, {})) {
    host_.strand.Post(
        [done = std::move(call.done), cause]() mutable { done(std::unexpected(cause)); });
  }
}

void Channel::OnReadable() {
  const auto self = shared_from_this();
  for (size_t total = 0; is_reading() && total < kBytesPerTurnMax;) {
    const size_t count = ReadOnce();
    if (count == 0) break;
    total += count;
    waiting_since_ = host_.clock.Now();
    if (const auto preface = frames_.preface()) Admit(*preface);
    DeliverIfWhole();
    if (calls_.empty() && !frames_.is_within_frame()) break;
  }
  if (is_reading()) socket_->ExpectBytes(frames_.Rest().size());
}

// The preface is read apart, so that everything behind it goes straight into the frame.
size_t Channel::ReadOnce() {
  if (const std::span<char> rest = frames_.Rest(); !rest.empty()) {
    const size_t count = socket_->Read(rest);
    frames_.Took(count);
    return count;
  }
  std::array<char, kPrefaceBytes> preface;
  const size_t count =
      socket_->Read(std::span(preface).subspan(0, kPrefaceBytes - frames_.beginnings().size()));
  frames_.Take({preface.data(), count});
  return count;
}

Answer<void> Channel::Check(const codec::FrameReader::Preface& preface) const {
  if (const auto other = OtherProtocol()) return std::unexpected(*other);
  if (calls_.empty() || preface.bytes < std::ssize(preface.first) ||
      codec::LoadBigEndian<int32_t>(preface.first.data()) !=
          calls_.front().request.correlation_id) {
    return Refuse(ErrorCode::kCorruptMessage,
                  to_ + (has_responded_ ? " sent bytes that are no response to a request"
                                        : " does not speak Kafka's protocol: check the port"));
  }
  const Request& request = calls_.front().request;
  if (static_cast<size_t>(preface.bytes) <= request.options.response_bytes_max) return {};
  return Refuse(ErrorCode::kCorruptMessage,
                to_ + " responds to " + request.api->name + " with " +
                    std::to_string(preface.bytes) + " bytes, and at most " +
                    std::to_string(request.options.response_bytes_max) + " are accepted");
}

void Channel::Admit(const codec::FrameReader::Preface& preface) {
  if (const auto valid = Check(preface); !valid) return Fail(valid.error());
  has_responded_ = true;
  const Reserve& reserve = calls_.front().request.options.reserve;
  if (!reserve) return frames_.Begin();
  is_reserving_ = true;
  socket_->PauseReading();
  host::Spawn<std::shared_ptr<const void>>(
      reserve(static_cast<size_t>(preface.bytes)),
      lifetime_.Bind([this](std::shared_ptr<const void> held) { OnReserved(std::move(held)); }));
}

void Channel::OnReserved(std::shared_ptr<const void> reservation) {
  if (*failure_) return;
  is_reserving_ = false;
  calls_.front().reservation = std::move(reservation);
  frames_.Begin();
  RestartTimeout();
  socket_->ResumeReading();
  // A frame without a body has nothing more to read.
  if (frames_.is_whole()) host_.strand.Post(lifetime_.Bind([this] { DeliverIfWhole(); }));
}

void Channel::DeliverIfWhole() {
  if (!frames_.is_whole()) return;
  const Request& request = calls_.front().request;
  auto response = ReadResponse(*request.api, request.version, frames_.TakeFrame());
  if (!response) {
    return Fail(
        {ErrorCode::kCorruptMessage, to_ + " sent a malformed " + response.error().message});
  }
  Call call = std::move(calls_.front());
  calls_.pop_front();
  RestartTimeout();
  call.done(Frame{.body = std::move(response->body),
                  .version = call.request.version,
                  .reservation = std::move(call.reservation),
                  .from = to_});
}

void Channel::RestartTimeout() {
  waiting_since_ = host_.clock.Now();
  deadline_.Set(calls_.empty() ? Instant::Never()
                               : waiting_since_ + calls_.front().request.options.timeout);
}

void Channel::OnDeadline() {
  if (is_reserving_) return;
  const Request& request = calls_.front().request;
  const Instant deadline = waiting_since_ + request.options.timeout;
  if (deadline > host_.clock.Now()) return deadline_.Set(deadline);
  Fail({ErrorCode::kRequestTimedOut,
        to_ + " does not respond to " + request.api->name + " within " +
            std::to_string(request.options.timeout / std::chrono::milliseconds(1)) + " ms"});
}

void Channel::OnEnd(const Result<void>& how) {
  if (!*failure_) Fail(CauseOfEnd(how));
  socket_ = nullptr;
}

Refusal Channel::CauseOfEnd(const Result<void>& how) const {
  if (const auto other = OtherProtocol()) return *other;
  const Error::Kind kind = how ? Error::Kind::kIo : how.error().kind;
  if (uses_tls_ && (kind == Error::Kind::kInvalid || kind == Error::Kind::kReadOnly)) {
    return {ErrorCode::kSaslAuthenticationFailed, to_ + ": " + how.error().message};
  }
  if (kind == Error::Kind::kIo && !has_responded_) {
    return {ErrorCode::kNetworkException,
            to_ + " closed the connection without a response: " +
                (uses_tls_ ? "it may require a client certificate" : "it may require TLS") +
                ", or it is no Kafka listener"};
  }
  if (how) return {ErrorCode::kNetworkException, to_ + " closed the connection"};
  const std::string& message = how.error().message;
  return {ErrorCode::kNetworkException, message.contains(to_) ? message : to_ + ": " + message};
}

std::optional<Refusal> Channel::OtherProtocol() const {
  if (has_responded_) return std::nullopt;
  const std::string_view bytes = frames_.beginnings();
  if (BeginsTls(bytes)) {
    return Refusal{ErrorCode::kSaslAuthenticationFailed,
                   to_ + " requires TLS: turn it on, or name a plaintext listener"};
  }
  if (!bytes.starts_with("HTTP") && !BeginsHttp2(bytes)) return std::nullopt;
  return Refusal{ErrorCode::kNetworkException,
                 to_ + " speaks " + (BeginsHttp2(bytes) ? "gRPC or HTTP/2" : "HTTP") +
                     ": name the port of a Kafka listener, which is often 9092"};
}

}  // namespace weir::kafka::client
