// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/connection/connection.h"

#include <glog/logging.h>

#include <algorithm>
#include <chrono>
#include <utility>

#include "common/access/audit/audit_log.h"
#include "common/access/authentication/authenticator.h"
#include "common/codec/big_endian.h"
#include "common/host/tls.h"
#include "storage/kafka/connection/clients.h"
#include "storage/kafka/connection/reservation.h"
#include "storage/kafka/connection/sasl_session.h"
#include "storage/kafka/connection/stranger.h"
#include "storage/kafka/requests/serve.h"
#include "storage/kafka/schema/fetch.h"
#include "storage/kafka/schema/offset_commit.h"
#include "storage/kafka/schema/produce.h"
#include "storage/kafka/schema/share_fetch.h"

namespace weir::kafka {
namespace {

// Under way at a time. Kafka's own clients send five.
constexpr size_t kLineMax = 64;
// Answers that the network has not taken: while there are more, no further request is begun.
constexpr size_t kUntakenMax = 1 << 20;
// A frame that has begun to come goes on within this time.
constexpr Duration kStalledMax = std::chrono::seconds(30);
// No request without records is larger than this.
constexpr int64_t kPlainBytesMax = 16 << 20;
// While others wait for its memory, a frame has this time to come, and more for each byte of it
// that does: a megabyte a second.
constexpr Duration kFrameGrace = std::chrono::seconds(5);
constexpr Duration kFrameLookedAtEvery = std::chrono::seconds(1);
constexpr Duration kTimePerByte = std::chrono::microseconds(1);
constexpr Duration kLoginTimeout = std::chrono::seconds(30);
// Of one read before a login. It bounds what is buffered for a stranger.
constexpr size_t kLoginReadBytes = 4096;
// Stands for the API key of a frame that the SASL session serves.
constexpr int16_t kLoginFrame = -1;

// A request begins with its API.
int16_t KeyOf(const codec::FrameReader::Preface& preface) {
  return codec::LoadBigEndian<int16_t>(preface.first.data());
}

// Requests of these APIs reach their logs in order and read nothing that an earlier one changes, so
// a run of them can share flushes and round trips to followers.
bool CanBePipelined(int16_t api_key) {
  return api_key == ProduceRequest::kMessage.api_key ||
         api_key == OffsetCommitRequest::kMessage.api_key;
}

// A client sends these to a leader's advertised address, whereas others may go to any address.
bool IsForLeader(int16_t api_key) {
  return api_key == ProduceRequest::kMessage.api_key || api_key == FetchRequest::kMessage.api_key ||
         api_key == ShareFetchRequest::kMessage.api_key;
}

}  // namespace

Connection::Connection(std::shared_ptr<Clients> clients, uint32_t number, host::Caller caller,
                       std::shared_ptr<const void> place)
    : clients_(std::move(clients)),
      share_{TopicId(), PartitionIndex(static_cast<int32_t>(number))},
      caller_(std::move(caller)),
      place_(std::move(place)),
      heard_at_(host().clock.Now()),
      silence_(host().strand, [this] { JudgeSilence(); }) {}

Connection::~Connection() = default;

host::Host& Connection::host() const { return clients_->broker().host; }

void Connection::Begin(std::shared_ptr<host::Socket> socket, security::Protocol protocol) {
  socket_ = std::move(socket);
  caller_.is_encrypted = security::UsesTls(protocol);
  if (security::UsesSasl(protocol)) {
    sasl_ = std::make_unique<SaslSession>(clients_->broker(), caller_);
    login_due_ = heard_at_ + kLoginTimeout;
  }
  WatchUntil(std::min(login_due_, heard_at_ + clients_->bounds().idle_max));
}

void Connection::Terminate(const Refusal& why) {
  Drop(why);
  LetGo();
}

void Connection::OnEnd(const Result<void>& how) {
  // A peer that only leaves, as a health check does, has not failed a handshake.
  const bool is_tls_error = !how && (how.error().kind == Error::Kind::kInvalid ||
                                     how.error().kind == Error::Kind::kReadOnly);
  if (is_tls_error && caller_.is_encrypted && !has_spoken_ && !is_over_) {
    clients_->broker().audit->Record(access::LoginEvent{caller_, "TLS", "", how.error().message});
  }
  LetGo();
}

std::shared_ptr<const void> Connection::HoldNext() {
  if (auto held = held_.lock()) return held;
  std::shared_ptr<const void> hold(this, [weak = weak_from_this()](const void*) {
    auto self = weak.lock();
    if (self && !self->is_over_) self->host().strand.Post([self] { self->GoOn(); });
  });
  held_ = hold;
  return hold;
}

std::shared_ptr<const void> Connection::WhenGone(Callback<void()> gone) {
  auto worker = std::make_shared<Callback<void()>>(std::move(gone));
  std::erase_if(workers_, [](const auto& each) { return each.expired(); });
  if (is_over_) {
    (*worker)();
  } else {
    workers_.push_back(worker);
  }
  return worker;
}

void Connection::Drop(const Refusal& why) {
  if (is_over_) return;
  LOG_EVERY_T(WARNING, 10) << "the connection of " << caller_.address << " (" << caller_.client_id
                           << ") is dropped: " << why;
  socket_->Abort();
}

bool Connection::IsReady() const {
  return !is_over_ && !is_deaf_ && !waits_for_room_ && held_.expired() && line_.size() < kLineMax &&
         socket_->queued_bytes() < kUntakenMax && !WaitsForEarlierRequests();
}

bool Connection::WaitsForEarlierRequests() const {
  const auto next = reader_.frames().preface();
  if (!next || line_.empty()) return false;
  return KeyOf(*next) != api_key_in_line_ || !CanBePipelined(api_key_in_line_);
}

void Connection::OnReadable() {
  std::span<char> scratch = clients_->desk();
  if (login_due_ != Instant::Never()) scratch = scratch.first(kLoginReadBytes);
  const auto count = static_cast<int64_t>(reader_.Read(*socket_, scratch));
  if (count > 0) heard_at_ = host().clock.Now();
  frame_due_ = frame_due_ + kTimePerByte * count;
  WatchFrame();
}

void Connection::GoOn() {
  if (!IsReady()) return;
  reader_.Resume(*socket_);
  WatchFrame();
}

std::optional<Refusal> Connection::Judge(const codec::FrameReader::Preface& preface) const {
  const int16_t key = KeyOf(preface);
  const Api* api = ApiWithKey(key);
  const bool has_records = api != nullptr && api->request == &ProduceRequest::kMessage;
  const int64_t setting = clients_->bounds().request_bytes_max;
  const int64_t most = has_records ? setting : std::min(setting, kPlainBytesMax);
  if (preface.bytes < 8 || preface.bytes > most) {
    return Refusal{ErrorCode::kInvalidRequest,
                   "a request of " + std::to_string(preface.bytes) + " bytes is none: from 8 to " +
                       std::to_string(most) + " can be" +
                       (most == setting ? " (socket.request.max.bytes)" : "")};
  }
  if (api == nullptr) {
    return Refusal{ErrorCode::kUnsupportedVersion,
                   "there is no API " + std::to_string(key) + " here"};
  }
  return std::nullopt;
}

Answer<bool> Connection::Authenticate(const codec::FrameReader::Preface& preface) {
  if (!std::exchange(has_spoken_, true)) {
    std::string stranger = WordsForStranger(reader_.frames().beginnings());
    if (!stranger.empty()) return weir::Refuse(ErrorCode::kInvalidRequest, std::move(stranger));
    if (caller_.is_encrypted && !sasl_) {
      if (auto known = IdentifyByCertificate(); !known) return std::unexpected(known.error());
    }
  }
  return sasl_ ? sasl_->Claims(preface.bytes, KeyOf(preface)) : false;
}

// Bytes have arrived, so the handshake is complete. Without a certificate the caller is anonymous.
Answer<void> Connection::IdentifyByCertificate() {
  clients_->pending_logins().Remove(id());
  const auto certificate = socket_->peer_certificate();
  if (!certificate) return {};
  const Broker& broker = clients_->broker();
  const auto identity = broker.authenticator->IdentifyBy(*certificate);
  if (identity) caller_.identity = *identity;
  const std::string failure = identity ? "" : identity.error().message;
  broker.audit->Record(access::LoginEvent{caller_, "TLS", certificate->subject, failure});
  if (!identity) return std::unexpected(identity.error());
  return {};
}

void Connection::OnLoginStep() {
  if (!caller_.identity) return clients_->pending_logins().Touch(id(), host().clock.Now());
  clients_->pending_logins().Remove(id());
  login_due_ = Instant::Never();
}

bool Connection::Admit(const codec::FrameReader::Preface& preface) {
  // It has waited for its memory.
  if (frame_room_) return true;
  if (WaitsForEarlierRequests()) return false;
  const Answer<bool> is_login = Authenticate(preface);
  if (is_login.value_or(false)) {
    // These frames are small and bounded in number, and take nothing of the clients' budget.
    api_key_in_line_ = kLoginFrame;
    return true;
  }
  if (auto refusal = is_login ? Judge(preface) : is_login.error()) {
    Refuse(*refusal);
    return false;
  }
  api_key_in_line_ = KeyOf(preface);
  const bool has_records = KeyOf(preface) == ProduceRequest::kMessage.api_key;
  // Records stay as they came; all else grows when it is decoded.
  const int64_t bytes = preface.bytes * (has_records ? 1 : 1 + int64_t{kMemoryPerByteMax});
  room_ = &clients_->RoomFor(preface.bytes, has_records);
  if (room_->Take(share_, bytes)) {
    BeginFrame(bytes);
    return true;
  }
  auto called = [weak = weak_from_this(), bytes, since = host().clock.Now()](bool) {
    auto self = weak.lock();
    if (!self) return;
    self->waits_for_room_.reset();
    self->heard_at_ = self->host().clock.Now();
    self->waited_for_room_ = self->heard_at_ - since;
    self->BeginFrame(bytes);
    self->WatchFrame();
    self->GoOn();
  };
  waits_for_room_ = room_->Wait(share_, bytes, Instant::Never(), std::move(called));
  clients_->WatchForStalledAppends();
  return false;
}

void Connection::BeginFrame(int64_t bytes) {
  frame_room_ = std::make_shared<Reservation>(clients_, *room_, share_, bytes);
  frame_due_ = host().clock.Now() + kFrameGrace;
}

void Connection::Refuse(Refusal why) {
  is_deaf_ = true;
  line_.emplace_back(Outcome{{}, std::move(why)});
  SendAnswers();
}

void Connection::OnFrame(Bytes frame) {
  line_.emplace_back();
  const uint64_t number = first_ + line_.size() - 1;
  auto room = std::exchange(frame_room_, nullptr);
  const bool is_produce = api_key_in_line_ == ProduceRequest::kMessage.api_key;
  const int64_t produced = is_produce ? std::ssize(frame) : 0;
  AddProduceInFlight(produced);
  auto done = [weak = weak_from_this(), number, produced](Outcome outcome) {
    auto self = weak.lock();
    if (!self || self->is_over_) return;
    self->AddProduceInFlight(-produced);
    self->Done(number, std::move(outcome));
  };
  if (sasl_ && sasl_->expects_bare_token()) return sasl_->ServeBareToken(frame, std::move(done));
  auto request = ReadRequest(frame);
  if (!request) {
    if (const auto outdated = ReadOutdatedRequest(frame)) {
      caller_.client_id = NameOfClient(outdated->client_id.value_or(""));
      clients_->outdated().Record(*outdated, caller_.address, host().clock.Now());
    }
    return done({{}, request.error()});
  }
  caller_.client_id = NameOfClient(request->client_id.value_or(""));
  clients_->Count(request->api->name);
  if (!has_addressed_leader_ && IsForLeader(api_key_in_line_)) {
    has_addressed_leader_ = true;
    clients_->broker().reached_listeners.insert(caller_.listener);
  }
  const Instant arrived = host().clock.Now() - std::exchange(waited_for_room_, {});
  Incoming incoming{std::move(*request), shared_from_this(), std::move(done), std::move(room),
                    arrived};
  if (sasl_ && api_key_in_line_ == kLoginFrame) return sasl_->Serve(std::move(incoming));
  Serve(clients_->broker(), std::move(incoming));
}

void Connection::AddProduceInFlight(int64_t bytes) {
  produce_in_flight_ += bytes;
  clients_->AddProduceInFlight(bytes);
  produce_window_hold_ = clients_->MayPipelineBehind(produce_in_flight_) ? nullptr : HoldNext();
}

void Connection::Done(uint64_t number, Outcome outcome) {
  if (api_key_in_line_ == kLoginFrame && !outcome.hang_up) OnLoginStep();
  line_.at(number - first_) = std::move(outcome);
  if (number == first_) SendAnswers();
}

void Connection::SendAnswers() {
  const bool was_held_back = !IsReady();
  while (!is_over_ && !line_.empty() && line_.front()) {
    Outcome outcome = std::move(*line_.front());
    line_.pop_front();
    ++first_;
    if (!outcome.answer.empty()) socket_->Send(std::move(outcome.answer));
    // Calls that are dropped with their shard end here: its clock is gone by then.
    if (outcome.hang_up) return HangUp(*outcome.hang_up);
    // Who has waited for an answer was not idle.
    heard_at_ = host().clock.Now();
    if (outcome.sent) outcome.sent(heard_at_);
  }
  if (!was_held_back || is_over_) return;
  host().strand.Post([self = shared_from_this()] { self->GoOn(); });
}

void Connection::HangUp(const Refusal& why) {
  if (login_due_ != Instant::Never()) sasl_->RecordFailure(why.message);
  LOG_EVERY_T(WARNING, 10) << "a connection to the listener " << caller_.listener
                           << " for Kafka's clients is closed, from " << caller_.address
                           << (caller_.client_id.empty() ? "" : " (" + caller_.client_id + ")")
                           << ": " << why;
  LetGo();
  socket_->Close();
}

void Connection::WatchUntil(Instant at) {
  if (is_over_ || at >= watched_until_) return;
  watched_until_ = at;
  silence_.Set(at);
}

void Connection::WatchFrame() {
  if (reader_.frames().is_within_frame()) WatchUntil(host().clock.Now() + kFrameLookedAtEvery);
}

void Connection::JudgeSilence() {
  watched_until_ = Instant::Never();
  const Instant now = host().clock.Now();
  if (now >= login_due_) {
    const Refusal late{ErrorCode::kRequestTimedOut, "it has not logged in within 30 s"};
    sasl_->RecordFailure(late.message);
    return Terminate(late);
  }
  WatchUntil(login_due_);
  if (frame_room_ && now >= frame_due_ && room_->has_line()) {
    return Drop({ErrorCode::kRequestTimedOut,
                 "its request comes too slowly, and others wait for the memory that it holds"});
  }
  WatchFrame();
  const bool waits_for_us = !line_.empty() || waits_for_room_ || !held_.expired();
  const bool is_within = reader_.frames().is_within_frame();
  const Duration patience = is_within ? kStalledMax : clients_->bounds().idle_max;
  if (waits_for_us) return WatchUntil(now + patience);
  if (now < heard_at_ + patience) return WatchUntil(heard_at_ + patience);
  if (is_within) {
    return Refuse({ErrorCode::kRequestTimedOut, "a part of a request came, and then nothing more"});
  }
  // Whoever needs it again opens another one.
  VLOG(1) << "the connection of " << caller_.address << " was idle for too long";
  LetGo();
  socket_->Close();
}

void Connection::LetGo() {
  if (std::exchange(is_over_, true)) return;
  silence_.Set(Instant::Never());
  if (waits_for_room_) room_->Leave(*waits_for_room_);
  frame_room_ = nullptr;
  AddProduceInFlight(-produce_in_flight_);
  line_.clear();
  place_ = nullptr;
  clients_->Forget(id());
  for (const auto& each : std::exchange(workers_, {})) {
    if (auto worker = each.lock()) (*worker)();
  }
}

}  // namespace weir::kafka
