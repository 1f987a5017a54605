// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/client.h"

#include <arpa/inet.h>
#include <glog/logging.h>
#include <grpcpp/channel.h>
#include <grpcpp/client_context.h>
#include <grpcpp/create_channel.h>
#include <grpcpp/create_channel_posix.h>
#include <grpcpp/generic/generic_stub.h>
#include <grpcpp/security/credentials.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "common/host/posix/call_queue.h"
#include "common/host/posix/grpc_message.h"
#include "common/host/posix/message_stream.h"
#include "common/host/posix/system_clock.h"
#include "common/host/posix/tls/failure_log.h"
#include "common/host/posix/tls/tunnel.h"

namespace weir::host {

namespace {

constexpr int kBackoffFirstMs = 20;
constexpr int kBackoffMostMs = 250;
// gRPC's name for this is "minimum reconnect back-off"; it is how long a connect may take.
constexpr int kConnectTimeoutMs = 1000;
// A call that finds its channel in back-off connects anew, at most this often.
constexpr Duration kFreshChannelEvery = std::chrono::milliseconds(20);
// A handshake costs both sides, and one that failed will fail again.
constexpr Duration kHandshakeRetryEvery = std::chrono::milliseconds(250);
constexpr Duration kForgetChannelAfter = std::chrono::minutes(10);
// HTTP/2 has 2^30 stream ids for a connection, and gRPC fails every call after the last.
constexpr size_t kCallsPerTunnelMax = 1 << 29;
constexpr size_t kChannelsKept = 64;

// A numeric address needs no resolver, and no pause between two resolutions.
std::string TargetOf(const Endpoint& to) {
  size_t colon = to.rfind(':');
  std::string host = to.substr(0, colon);
  in_addr v4{};
  if (inet_pton(AF_INET, host.c_str(), &v4) == 1) return "ipv4:" + to;
  if (host.starts_with('[')) return "ipv6:" + to;
  return "dns:///" + to;
}

grpc::ChannelArguments ArgumentsFor(Keepalive keepalive) {
  grpc::ChannelArguments arguments;
  arguments.SetInt(GRPC_ARG_INITIAL_RECONNECT_BACKOFF_MS, kBackoffFirstMs);
  arguments.SetInt(GRPC_ARG_MAX_RECONNECT_BACKOFF_MS, kBackoffMostMs);
  arguments.SetInt(GRPC_ARG_MIN_RECONNECT_BACKOFF_MS, kConnectTimeoutMs);
  arguments.SetInt(GRPC_ARG_DNS_MIN_TIME_BETWEEN_RESOLUTIONS_MS, kConnectTimeoutMs);
  arguments.SetInt(GRPC_ARG_MAX_RECEIVE_MESSAGE_LENGTH, kMessageBytesMax);
  arguments.SetInt(GRPC_ARG_MAX_SEND_MESSAGE_LENGTH, kMessageBytesMax);
  arguments.SetInt(GRPC_ARG_MAX_METADATA_SIZE, kMetadataBytesMax);
  arguments.SetInt(GRPC_ARG_KEEPALIVE_TIME_MS, keepalive.silence_ms);
  arguments.SetInt(GRPC_ARG_KEEPALIVE_TIMEOUT_MS, keepalive.patience_ms);
  // Else a stream on which we have nothing to say, as a consumer, is watched for two pings only.
  arguments.SetInt(GRPC_ARG_HTTP2_MAX_PINGS_WITHOUT_DATA, 0);
  // Whoever calls decides what is tried again.
  arguments.SetInt(GRPC_ARG_ENABLE_RETRIES, 0);
  arguments.SetInt(GRPC_ARG_ENABLE_HTTP_PROXY, 0);
  arguments.SetInt(GRPC_ARG_SERVICE_CONFIG_DISABLE_RESOLUTION, 1);
  // A fresh channel must not inherit the back-off of the one it replaces.
  arguments.SetInt(GRPC_ARG_USE_LOCAL_SUBCHANNEL_POOL, 1);
  return arguments;
}

// gRPC knows only that its socket was closed. `tunnel` is null in plaintext.
CallStatus WithCause(CallStatus status, const Tunnel* tunnel) {
  const bool is_of_transport = status.details.empty() && (status.code == StatusCode::kUnavailable ||
                                                          status.code == StatusCode::kUnknown ||
                                                          status.code == StatusCode::kInternal);
  if (!is_of_transport) return status;
  if (tunnel != nullptr && tunnel->failure()) {
    return {StatusCode::kUnavailable, tunnel->failure()->message, ""};
  }
  if (tunnel == nullptr && status.message.contains("Trying to connect an http1.x server")) {
    return {StatusCode::kUnavailable,
            "the server answered in HTTP/1: that port requires TLS, or it is not a gRPC port", ""};
  }
  return status;
}

// gRPC aborts the process for a header that is not printable. This way the server refuses it.
std::string PrintableHeader(std::string value) {
  std::ranges::replace_if(value, [](char c) { return c < 0x20 || c > 0x7e; }, '?');
  return value;
}

gpr_timespec DeadlineIn(Duration timeout) {
  return gpr_time_add(gpr_now(GPR_CLOCK_MONOTONIC),
                      gpr_time_from_nanos(timeout.count(), GPR_TIMESPAN));
}

std::deque<grpc::ByteBuffer> NextBatchOf(const std::deque<Pieces>& unsent) {
  constexpr size_t kBytesMax = 64 << 10;
  std::deque<grpc::ByteBuffer> batch;
  size_t bytes = 0;
  for (const Pieces& message : unsent) {
    bytes += SizeOf(message);
    if (bytes > kBytesMax && !batch.empty()) break;
    batch.push_back(ToByteBuffer(message));
  }
  return batch;
}

}  // namespace

struct Client::CachedChannel {
  // A channel in back-off refuses calls although the peer may be back: ask the peer, not the past.
  // One over a tunnel never connects again by itself.
  bool NeedsReplacing(Instant now) const {
    if (!channel || (tunnel && calls >= kCallsPerTunnelMax)) return true;
    if (now - connected <= kFreshChannelEvery) return false;
    if (!tunnel) return channel->GetState(false) == GRPC_CHANNEL_TRANSIENT_FAILURE;
    const bool was_refused = tunnel->failure() && IsTlsFailure(*tunnel->failure());
    return !tunnel->is_open() && (!was_refused || now - connected > kHandshakeRetryEvery);
  }

  std::shared_ptr<grpc::Channel> channel;
  // Null in plaintext.
  std::shared_ptr<Tunnel> tunnel;
  Instant connected;
  Instant used;
  size_t calls = 0;
};

// Owns itself from its start until its answer was delivered.
class UnaryCall {
 public:
  UnaryCall(Client& client, Callback<void(CallStatus, Bytes)> done)
      : client_(client), done_(std::move(done)), tag_([this](bool) { Arrived(); }) {
    client_.calls_.insert(this);
  }

  void Start(const Client::CachedChannel& way, const std::string& method, const Pieces& request,
             Duration timeout) {
    context_.set_deadline(DeadlineIn(timeout));
    client_.AddHeaders(context_);
    tunnel_ = way.tunnel;
    grpc::GenericStub stub(way.channel);
    reader_ = stub.PrepareUnaryCall(&context_, method, ToByteBuffer(request), client_.queue());
    reader_->StartCall();
    reader_->Finish(&response_, &status_, &tag_);
  }

  void Drop() {
    auto dropped = std::move(done_);
    context_.TryCancel();
  }

 private:
  void Arrived() {
    client_.calls_.erase(this);
    auto self = std::unique_ptr<UnaryCall>(this);
    if (done_) done_(WithCause(FromGrpcStatus(status_), tunnel_.get()), FromByteBuffer(response_));
  }

  Client& client_;
  Callback<void(CallStatus, Bytes)> done_;
  CallTag tag_;
  std::shared_ptr<const Tunnel> tunnel_;
  grpc::ClientContext context_;
  std::unique_ptr<grpc::ClientAsyncResponseReader<grpc::ByteBuffer>> reader_;
  grpc::ByteBuffer response_;
  grpc::Status status_;
};

// Kept by the client until gRPC has handed every operation back.
class ClientStream : public MessageStream {
 public:
  explicit ClientStream(Client& client)
      : MessageStream(client.mailbox_),
        client_(client),
        started_([this](bool ok) { Done([&] { BeginWriting(ok); }); }),
        greeted_([this](bool) { Done([] {}); }),
        read_([this](bool ok) { Done([&] { Read(ok); }); }),
        written_([this](bool ok) { Done([&] { WriteDone(ok); }); }),
        half_closed_([this](bool) { Done([] {}); }),
        finished_([this](bool) {
          Done([&] { CallEnded(WithCause(FromGrpcStatus(status_), tunnel_.get())); });
        }) {}

  void Start(const Client::CachedChannel& way, const std::string& method,
             std::shared_ptr<StreamEvents> events) {
    client_.streams_.insert(Self());
    client_.AddHeaders(context_);
    tunnel_ = way.tunnel;
    grpc::GenericStub stub(way.channel);
    call_ = stub.PrepareCall(&context_, method, client_.queue());
    under_way_ = 3;
    call_->StartCall(&started_);
    call_->ReadInitialMetadata(&greeted_);
    call_->Finish(&status_, &finished_);
    Begin(std::move(events));
  }

 protected:
  bool StartRead() override {
    ++under_way_;
    call_->Read(&message_, &read_);
    return true;
  }

  size_t StartWrite(const std::deque<Pieces>& unsent) override {
    ++under_way_;
    std::deque<grpc::ByteBuffer> batch = NextBatchOf(unsent);
    const size_t count = batch.size();
    // gRPC takes one message at a time, and a busy loop would get to one in each of its turns.
    client_.events_->Chain(&written_, [this, batch = std::move(batch)]() mutable {
      if (batch.empty()) return false;
      grpc::WriteOptions options;
      if (batch.size() > 1) options.set_buffer_hint();
      call_->Write(batch.front(), options, &written_);
      batch.pop_front();
      return true;
    });
    return count;
  }

  void StartFinish(const CallStatus&) override {
    if (cancelled()) return;
    ++under_way_;
    call_->WritesDone(&half_closed_);
  }

  void CancelCall(const CallStatus&) override { context_.TryCancel(); }
  bool FinishCancels(const CallStatus& status) const override { return !status.ok(); }
  bool NeedsHolder() const override { return true; }
  void OnReadsOver() override {}

 private:
  std::shared_ptr<ClientStream> Self() {
    return std::static_pointer_cast<ClientStream>(shared_from_this());
  }

  // The client's set keeps this alive until the last one was delivered.
  template <class What>
  void Done(What what) {
    auto self = Self();
    what();
    if (--under_way_ == 0) client_.streams_.erase(self);
  }

  void Read(bool ok) {
    std::optional<Bytes> message;
    if (ok) message = FromByteBuffer(message_);
    message_.Clear();
    ReadDone(std::move(message));
  }

  Client& client_;
  int under_way_ = 0;
  CallTag started_, greeted_, read_, written_, half_closed_, finished_;
  std::shared_ptr<const Tunnel> tunnel_;
  grpc::ClientContext context_;
  std::unique_ptr<grpc::GenericClientAsyncReaderWriter> call_;
  grpc::ByteBuffer message_;
  grpc::Status status_;
};

Client::Client(std::shared_ptr<CallQueue> events, std::shared_ptr<Mailbox> mailbox,
               std::string client_id, Keepalive keepalive, CallSecurity security)
    : events_(std::move(events)),
      mailbox_(std::move(mailbox)),
      client_id_(std::move(client_id)),
      keepalive_(keepalive),
      security_(std::move(security)) {}

Client::~Client() { CHECK(streams_.empty() && calls_.empty()) << "not ended"; }

grpc::CompletionQueue* Client::queue() { return events_->queue(); }

void Client::Call(const Endpoint& to, const std::string& method, Pieces request, Duration timeout,
                  Callback<void(CallStatus, Bytes)> done) {
  const CachedChannel& way = ChannelTo(to, method);
  auto call = std::make_unique<UnaryCall>(*this, std::move(done));
  call.release()->Start(way, method, request, timeout);
}

std::shared_ptr<Stream> Client::Open(const Endpoint& to, const std::string& method,
                                     std::shared_ptr<StreamEvents> events) {
  const CachedChannel& way = ChannelTo(to, method);
  auto stream = std::make_shared<ClientStream>(*this);
  auto handle = stream->MakeHandle();
  stream->Start(way, method, std::move(events));
  return handle;
}

void Client::AddHeaders(grpc::ClientContext& call) const {
  if (!client_id_.empty()) call.AddMetadata(kClientIdKey, client_id_);
  if (!security_.authorization.empty()) {
    call.AddMetadata(kAuthorizationKey, PrintableHeader(security_.authorization));
  }
}

const Client::CachedChannel& Client::ChannelTo(const Endpoint& to, const std::string& method) {
  Instant now = SystemClock().Now();
  ForgetIdleChannels(now);
  PosixTls* tls = security_.tls;
  CachedChannel& cached = channels_[{to, tls != nullptr ? tls->SharingKeyOf(method) : ""}];
  if (cached.NeedsReplacing(now)) {
    if (tls != nullptr) {
      ConnectWithTls(to, method, cached);
    } else {
      cached.channel = grpc::CreateCustomChannel(TargetOf(to), grpc::InsecureChannelCredentials(),
                                                 ArgumentsFor(keepalive_));
    }
    cached.connected = now;
    cached.calls = 0;
  }
  ++cached.calls;
  cached.used = now;
  return cached;
}

// What gRPC writes waits in the socket until the server is verified.
void Client::ConnectWithTls(const Endpoint& to, const std::string& method, CachedChannel& cached) {
  auto log = [to, is_service = security_.tls->is_service()](const Error& error) {
    if (is_service && IsTlsFailure(error)) LogConnectionFailure("to " + to, error.message);
  };
  auto socket = security_.tls->ConnectForCalls(to, method, PosixTls::Use::kGrpc, nullptr);
  int fd = -1;
  cached.tunnel = Tunnel::Open(*security_.sockets, std::move(socket), log, &fd);
  grpc::ChannelArguments arguments = ArgumentsFor(keepalive_);
  arguments.SetString(GRPC_ARG_DEFAULT_AUTHORITY, to);
  // Without a descriptor, a channel to nowhere fails each call, and the tunnel says why.
  cached.channel = fd >= 0 ? grpc::CreateCustomInsecureChannelFromFd(to, fd, arguments)
                           : grpc::CreateChannel("ipv4:", grpc::InsecureChannelCredentials());
}

void Client::ForgetIdleChannels(Instant now) {
  if (channels_.size() <= kChannelsKept) return;
  std::erase_if(channels_,
                [now](const auto& entry) { return now - entry.second.used > kForgetChannelAfter; });
}

void Client::End() {
  // Dropping may release a holder that drops another stream.
  auto streams = streams_;
  for (const auto& stream : streams) stream->Drop();
  auto calls = calls_;
  for (UnaryCall* call : calls) call->Drop();
  streams.clear();
  events_->DeliverUntil([this] { return streams_.empty() && calls_.empty(); });
  channels_.clear();
}

}  // namespace weir::host
