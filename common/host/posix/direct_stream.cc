// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/direct_stream.h"

#include <glog/logging.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/strings.h"
#include "common/codec/big_endian.h"
#include "common/host/deadline_timer.h"
#include "common/host/once_per_turn.h"
#include "common/host/posix/grpc_message.h"
#include "common/host/posix/message_stream.h"
#include "common/host/posix/tls/failure_log.h"
#include "common/host/posix/tls/tls_socket.h"
#include "common/host/socket_reader.h"

namespace weir::host {
namespace {

// A frame's first four bytes.
enum class Kind : uint32_t {
  kOpen,      // The method, a zero, and who calls.
  kMessage,   // One of the method's.
  kFinished,  // The client sends no more.
  kEnd,       // The server's status: its code, its words, a zero, and its details.
  kAlive,     // Nothing, when nothing else was to be said for a while.
};

constexpr size_t kKindBytes = 4;
// Of a frame before the stream is open, when nobody has checked who calls.
constexpr int32_t kOpeningBytesMax = 16 << 10;
// Handed to the kernel at a time: what is beyond it can still be dropped.
constexpr size_t kWrittenAtOnce = 256 << 10;
constexpr size_t kReadAtOnce = 64 << 10;

Bytes HeadOf(Kind kind, size_t size) {
  std::string head(4 + kKindBytes, '\0');
  codec::StoreBigEndian(static_cast<int32_t>(size + kKindBytes), head.data());
  codec::StoreBigEndian(static_cast<uint32_t>(kind), head.data() + 4);
  return Bytes::FromString(std::move(head));
}

Pieces FrameOf(Kind kind, std::string text = {}) {
  Pieces frame{HeadOf(kind, text.size())};
  if (!text.empty()) frame.push_back(Bytes::FromString(std::move(text)));
  return frame;
}

std::pair<std::string, std::string> SplitAtZero(std::string_view text) {
  const std::string_view first = TakeField(text, '\0');
  return {std::string(first), std::string(text)};
}

CallStatus StatusIn(std::string_view text) {
  if (text.size() < sizeof(int32_t)) return {StatusCode::kInternal, "an end without a status", ""};
  const auto code = codec::LoadBigEndian<int32_t>(text.data());
  auto [words, details] = SplitAtZero(text.substr(sizeof(int32_t)));
  return {static_cast<StatusCode>(code), std::move(words), std::move(details)};
}

std::string TextOf(const CallStatus& status) {
  std::string text(sizeof(int32_t), '\0');
  codec::StoreBigEndian(static_cast<int32_t>(status.code), text.data());
  return text + status.message + '\0' + status.details;
}

}  // namespace

class DirectStream final : public MessageStream,
                           public SocketEvents,
                           private SocketReader::Receiver {
 public:
  // Without methods it is a client's.
  DirectStream(std::shared_ptr<DirectStreams::Common> common, const Methods* methods, Caller caller)
      : MessageStream(common->mailbox),
        common_(std::move(common)),
        methods_(methods),
        caller_(std::move(caller)),
        go_on_soon_(common_->loop, [this] { GoOn(); }) {
    common_->streams.insert(this);
  }
  ~DirectStream() override { common_->streams.erase(this); }

  void Begin(std::shared_ptr<Socket> socket) {
    socket_ = std::move(socket);
    heard_at_ = said_at_ = SystemClock().Now();
    Say({Bytes(nullptr, {DirectStreams::kGreeting, sizeof(DirectStreams::kGreeting) - 1})});
    pulse_.emplace(common_->loop, [this] { Pulse(); });
    pulse_->Set(heard_at_ + Silence() / 2);
  }
  // The network goes.
  void Sever() {
    Drop();
    is_closed_ = true;
    pulse_.reset();
    socket_ = nullptr;
  }
  void Open(const std::string& method, std::shared_ptr<StreamEvents> events) {
    Say(FrameOf(Kind::kOpen, method + '\0' + common_->client_id));
    MessageStream::Begin(std::move(events));
    BeginWriting(true);
  }

  // SocketEvents.
  void OnReadable() override {
    // On the loop's thread alone.
    static thread_local std::vector<char> desk(kReadAtOnce);
    heard_at_ = SystemClock().Now();
    auto self = shared_from_this();
    if (HearGreeting()) reader_.Read(*socket_, desk);
  }
  void OnDrained() override {
    if (!std::exchange(is_writing_, false)) return;
    auto self = shared_from_this();
    WriteDone(true);
  }
  void OnEnd(const Result<void>& how) override {
    auto self = shared_from_this();
    const std::string why = how ? "the connection was closed" : how.error().message;
    if (!how && caller_.is_encrypted && IsTlsFailure(how.error())) {
      LogConnectionFailure((methods_ ? "from " : "to ") + caller_.address, why);
    }
    EndWith({methods_ ? StatusCode::kCancelled : StatusCode::kUnavailable, why, ""});
    socket_ = nullptr;
  }

 protected:
  // MessageStream.
  bool StartRead() override {
    if (is_closed_) return false;
    wants_message_ = true;
    if (unwanted_ || has_peer_finished_) go_on_soon_.Ask();
    return true;
  }
  size_t StartWrite(const std::deque<Pieces>& unsent) override {
    size_t count = 0;
    Pieces all;
    all.reserve(1 + unsent.front().size());
    for (size_t bytes = 0; count < unsent.size() && bytes < kWrittenAtOnce; ++count) {
      const size_t size = SizeOf(unsent[count]);
      all.push_back(HeadOf(Kind::kMessage, size));
      all.insert(all.end(), unsent[count].begin(), unsent[count].end());
      bytes += size;
    }
    is_writing_ = true;
    Say(std::move(all));
    return count;
  }
  void StartFinish(const CallStatus& status) override {
    if (cancelled()) return;
    if (methods_ == nullptr) return Say(FrameOf(Kind::kFinished));
    SayLast(status);
  }
  void CancelCall(const CallStatus& status) override {
    if (methods_ != nullptr) return SayLast({status.code, status.message, ""});
    if (socket_) socket_->Abort();
    EndSoon(status);
  }
  bool FinishCancels(const CallStatus& status) const override {
    return methods_ == nullptr && !status.ok();
  }
  bool NeedsHolder() const override { return methods_ == nullptr; }
  void OnReadsOver() override {
    if (has_peer_finished_) TellPeerFinished();
  }

 private:
  std::shared_ptr<DirectStream> Self() {
    return std::static_pointer_cast<DirectStream>(shared_from_this());
  }
  Duration Silence() const { return std::chrono::milliseconds(common_->keepalive.silence_ms); }

  void Say(Pieces bytes) {
    if (!socket_) return;
    said_at_ = SystemClock().Now();
    socket_->Send(std::move(bytes));
  }
  void SayLast(const CallStatus& status) {
    Say(FrameOf(Kind::kEnd, TextOf(status)));
    if (socket_) socket_->Close();
    EndSoon(status);
  }
  // Not within the call that brings it about.
  void EndSoon(const CallStatus& status) {
    mailbox().Push([self = Self(), status] { self->EndWith(status); });
  }
  void EndWith(const CallStatus& status) {
    if (std::exchange(is_closed_, true)) return;
    pulse_.reset();
    if (methods_ != nullptr && !status.ok()) PeerCancelled();
    if (std::exchange(wants_message_, false)) ReadDone(std::nullopt);
    CallEnded(status);
  }

  void GoOn() {
    auto self = shared_from_this();
    if (has_peer_finished_ && std::exchange(wants_message_, false)) return ReadDone(std::nullopt);
    if (unwanted_ && !is_closed_) HearMessage(*std::exchange(unwanted_, std::nullopt));
    if (socket_) reader_.Resume(*socket_);
  }

  // False: it is not whole, or no greeting.
  bool HearGreeting() {
    const std::string_view lacking = std::string_view(DirectStreams::kGreeting).substr(greeted_);
    if (lacking.empty()) return true;
    std::array<char, sizeof(DirectStreams::kGreeting)> bytes;
    const size_t size = socket_->Read({bytes.data(), lacking.size()});
    if (!lacking.starts_with(std::string_view(bytes.data(), size))) {
      Break("it speaks something else");
      return false;
    }
    greeted_ += size;
    return size == lacking.size();
  }
  void Break(const std::string& why) {
    LOG(WARNING) << "a stream with " << caller_.address << " is ended: " << why;
    if (socket_) socket_->Abort();
    EndWith({methods_ ? StatusCode::kCancelled : StatusCode::kUnavailable, why, ""});
  }

  // SocketReader::Receiver.
  bool IsReady() const override { return !is_closed_ && !unwanted_; }
  bool Admit(const codec::FrameReader::Preface& preface) override {
    const int32_t bytes_max =
        methods_ != nullptr && !is_open_ ? kOpeningBytesMax : kMessageBytesMax;
    if (preface.bytes >= static_cast<int32_t>(kKindBytes) && preface.bytes <= bytes_max) {
      return true;
    }
    Break("a frame of " + std::to_string(preface.bytes) + " bytes came");
    return false;
  }
  void OnFrame(Bytes frame) override {
    const auto kind = static_cast<Kind>(codec::LoadBigEndian<uint32_t>(frame.data()));
    const bool needs_opening = kind == Kind::kMessage || kind == Kind::kFinished;
    if (methods_ != nullptr && !is_open_ && needs_opening) return Break("it was not opened");
    const Bytes body = frame.Slice(kKindBytes);
    switch (kind) {
      case Kind::kOpen:
        return Opened(body.view());
      case Kind::kMessage:
        return HearMessage(body);
      case Kind::kFinished:
        has_peer_finished_ = true;
        if (std::exchange(wants_message_, false)) ReadDone(std::nullopt);
        return;
      case Kind::kEnd:
        if (socket_) socket_->Close();
        return EndWith(StatusIn(body.view()));
      case Kind::kAlive:
        return;
    }
    Break("a frame came of which nothing is known");
  }

  void HearMessage(Bytes message) {
    if (std::exchange(wants_message_, false)) return ReadDone(std::move(message));
    unwanted_ = std::move(message);
  }

  void Opened(std::string_view text) {
    if (methods_ == nullptr || is_open_) return Break("it was opened twice");
    is_open_ = true;
    auto [name, client_id] = SplitAtZero(text);
    caller_.client_id = std::move(client_id);
    auto method = methods_->find(name);
    const auto* serve =
        method == methods_->end() ? nullptr : std::get_if<StreamMethod>(&method->second);
    if (serve == nullptr) {
      return SayLast({StatusCode::kUnimplemented, "there is no such method", ""});
    }
    auto events = (*serve)(caller_, MakeHandle());
    CHECK(events) << "a stream that nobody hears";
    MessageStream::Begin(std::move(events));
    BeginWriting(true);
  }

  // Both ends say something now and then, so that either knows when the other is gone. Who does not
  // read does not hear it, and waits.
  void Pulse() {
    const Instant now = SystemClock().Now();
    const Duration patience = std::chrono::milliseconds(common_->keepalive.patience_ms);
    if (unwanted_) heard_at_ = now;
    if (now - heard_at_ >= Silence() + patience) {
      return Break("nothing was heard for " +
                   std::to_string((now - heard_at_) / std::chrono::seconds(1)) + " s");
    }
    if (now - said_at_ >= Silence() / 2) Say(FrameOf(Kind::kAlive));
    pulse_->Set(now + Silence() / 2);
  }

  const std::shared_ptr<DirectStreams::Common> common_;
  const Methods* const methods_;
  Caller caller_;
  std::shared_ptr<Socket> socket_;
  SocketReader reader_{*this};
  // So much of the greeting has come.
  size_t greeted_ = 0;
  bool is_open_ = false;
  bool wants_message_ = false;
  // A message has come that nobody wants yet.
  std::optional<Bytes> unwanted_;
  bool is_writing_ = false;
  bool has_peer_finished_ = false;
  bool is_closed_ = false;
  Instant heard_at_;
  Instant said_at_;
  OncePerTurn go_on_soon_;
  std::optional<DeadlineTimer> pulse_;
};

DirectStreams::DirectStreams(EventLoop& loop, PosixSockets& sockets, PosixTls* tls,
                             std::shared_ptr<Mailbox> mailbox, std::string client_id,
                             Keepalive keepalive)
    : sockets_(sockets),
      tls_(tls),
      common_(std::make_shared<Common>(
          Common{loop, std::move(mailbox), std::move(client_id), keepalive})) {}

DirectStreams::~DirectStreams() = default;

std::shared_ptr<Stream> DirectStreams::Open(const Endpoint& to, const std::string& method,
                                            std::shared_ptr<StreamEvents> events) {
  auto stream = std::make_shared<DirectStream>(
      common_, nullptr, Caller{.address = to, .is_encrypted = tls_ != nullptr});
  auto handle = stream->MakeHandle();
  stream->Begin(tls_ != nullptr ? tls_->ConnectForCalls(to, method, PosixTls::Use::kDirect, stream)
                                : sockets_.Connect(to, stream));
  stream->Open(method, std::move(events));
  return handle;
}

void DirectStreams::Serve(std::unique_ptr<Arrival> arrival, const Methods& methods) {
  auto stream =
      std::make_shared<DirectStream>(common_, &methods, Caller{.address = arrival->peer()});
  stream->Begin(sockets_.Take(std::move(arrival), stream));
}

void DirectStreams::Serve(std::shared_ptr<TlsSocket> socket, Caller caller,
                          const Methods& methods) {
  auto stream = std::make_shared<DirectStream>(common_, &methods, std::move(caller));
  socket->SetEvents(stream);
  stream->Begin(std::move(socket));
}

void DirectStreams::End() {
  // One may hold who drops another.
  std::vector<std::weak_ptr<MessageStream>> all;
  for (DirectStream* stream : common_->streams) all.push_back(stream->weak_from_this());
  for (const auto& weak : all) {
    if (auto stream = weak.lock()) static_cast<DirectStream&>(*stream).Sever();
  }
}

}  // namespace weir::host
