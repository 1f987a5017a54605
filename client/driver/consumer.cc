// SPDX-License-Identifier: Apache-2.0
#include "client/driver/consumer.h"

#include <utility>

#include "common/codec/payload.h"

namespace weir::client {
namespace {

constexpr Routing::Patience kPatience{.overall = std::chrono::seconds(3),
                                      .attempt = std::chrono::seconds(1)};
constexpr Duration kBoundsTimeout = std::chrono::seconds(3);
constexpr int32_t kFetchBytes = 1 << 20;
// The memory of the records that are handed over at once, beyond one large record.
constexpr size_t kHandOverBytes = 16 << 20;

// Where a consumer's view of the log ends, by an OffsetsResponse or a FetchResponse.
template <class Response>
Offset ReadableEnd(const Response& response, bool read_committed) {
  return Offset(read_committed ? response.last_stable_offset() : response.high_watermark());
}

}  // namespace

// One FetchStream. Dropped, it hears nothing more.
class Consumer::FollowLine : public host::StreamEvents,
                             public std::enable_shared_from_this<FollowLine> {
 public:
  FollowLine(Consumer& consumer, const effect::Follow& follow)
      : consumer_(&consumer), request_(follow.request), partition_(follow.partition.index) {}

  void Open(const host::Endpoint& to, const effect::Follow& follow, bool paused) {
    weir::log::v1::FetchRequest request;
    request.set_topic_id(follow.partition.topic.ToBytes());
    request.set_partition(follow.partition.index.value());
    request.set_offset(follow.offset.value());
    request.set_max_bytes(kFetchBytes);
    request.set_rack(follow.rack);
    request.set_read_committed(consumer_->read_committed_);
    if (consumer_->from_time_) request.set_min_timestamp_ms(consumer_->from_time_->ms);
    stream_ = consumer_->host_.network.Open(to, log::v1::Log::kFetchStream, shared_from_this());
    stream_->Send({Bytes::FromString(request.SerializeAsString())});
    stream_->Finish(host::CallStatus::Ok());
    if (paused) stream_->PauseReading();
  }
  void Drop() {
    consumer_ = nullptr;
    if (auto stream = std::exchange(stream_, nullptr)) {
      stream->Finish(
          {.code = host::StatusCode::kCancelled, .message = "no longer wanted", .details = {}});
    }
  }
  host::Stream* stream() { return stream_.get(); }

  void OnMessage(Bytes message) override {
    if (consumer_ != nullptr) consumer_->Received(request_, partition_, message);
  }
  void OnEnd(host::CallStatus status) override {
    if (consumer_ == nullptr) return;
    Refusal refusal{ErrorCode::kNetworkException, "the leader ended the stream"};
    if (!status.ok()) refusal = Decode(status).AsRefusal();
    stream_ = nullptr;
    std::exchange(consumer_, nullptr)->Ended(request_, refusal);
  }

 private:
  Consumer* consumer_;
  const uint64_t request_;
  const PartitionIndex partition_;
  std::shared_ptr<host::Stream> stream_;
};

Consumer::Consumer(host::Host host, Routing& routing, ConsumerConfig config, Events events)
    : host_(host),
      routing_(routing),
      read_committed_(config.read_committed),
      from_time_(config.from_time),
      core_(std::move(config), host.random.Next()),
      events_(std::move(events)) {}

Consumer::~Consumer() {
  host_.strand.Cancel(timer_);
  for (auto& [request, line] : lines_) line->Drop();
}

void Consumer::Start() {
  core_.Start(host_.clock.Now());
  Carry();
}

void Consumer::Pause() {
  paused_ = true;
  SteerStreams();
}

void Consumer::Resume() {
  paused_ = false;
  if (!arrivals_.empty()) DrainLater();
  SteerStreams();
}

void Consumer::SteerStreams() {
  const bool pauses = paused_ || !arrivals_.empty();
  if (std::exchange(are_streams_paused_, pauses) == pauses) return;
  for (auto& [request, line] : lines_) {
    if (line->stream() == nullptr) continue;
    if (pauses) {
      line->stream()->PauseReading();
    } else {
      line->stream()->ResumeReading();
    }
  }
}

void Consumer::Carry() {
  if (carrying_) return;
  carrying_ = true;
  for (ConsumerEffects effects = core_.TakeEffects(); !effects.empty();
       effects = core_.TakeEffects()) {
    for (ConsumerEffect& each : effects) {
      std::visit([this](auto& effect) { CarryOut(effect); }, each);
    }
  }
  carrying_ = false;
  SetTimer();
}

void Consumer::CarryOut(effect::LocateTopic& locate) {
  routing_.Locate({locate.topic}, 0, kPatience,
                  lifetime_.Bind([this](Outcome<weir::log::v1::LocateResponse> answer) {
                    if (!answer) {
                      core_.LocateFailed(answer.error().AsRefusal(), host_.clock.Now());
                    } else if (answer->topics_size() != 1) {
                      core_.LocateFailed({ErrorCode::kUnknownServerError,
                                          "the answer is not about the one topic that was asked"},
                                         host_.clock.Now());
                    } else {
                      core_.Located(RouteOf(answer->topics(0)), host_.clock.Now());
                    }
                    Carry();
                  }));
}

void Consumer::CarryOut(effect::AskBounds& ask) {
  auto heard = lifetime_.Bind([this, request = ask.request, partition = ask.partition.index](
                                  host::CallStatus status, Bytes bytes) {
    weir::log::v1::OffsetsResponse response;
    if (!status.ok()) {
      core_.BoundsAnswered(request, std::unexpected(Decode(status).AsRefusal()), host_.clock.Now());
    } else if (!response.ParseFromArray(bytes.data(), static_cast<int>(bytes.size()))) {
      core_.BoundsAnswered(request,
                           Refuse(ErrorCode::kUnknownServerError, "the answer is no Protobuf"),
                           host_.clock.Now());
    } else {
      const Offset end = ReadableEnd(response, read_committed_);
      held_back_.erase(partition);
      if (end < Offset(response.high_watermark())) held_back_.emplace(partition, end);
      core_.BoundsAnswered(request,
                           LogBounds{Offset(response.log_start()), end, Offset(response.log_end())},
                           host_.clock.Now());
    }
    Carry();
  });
  auto endpoint = routing_.EndpointOf(ask.leader);
  if (!endpoint) {
    host_.strand.Post([heard = std::move(heard)]() mutable {
      heard(host::CallStatus{.code = host::StatusCode::kUnavailable,
                             .message = "nobody says where the leader is",
                             .details = {}},
            Bytes());
    });
    return;
  }
  weir::log::v1::OffsetsRequest request;
  request.set_topic_id(ask.partition.topic.ToBytes());
  request.set_partition(ask.partition.index.value());
  host_.network.Call(*endpoint, log::v1::Log::kOffsets,
                     {Bytes::FromString(request.SerializeAsString())}, kBoundsTimeout,
                     std::move(heard));
}

void Consumer::CarryOut(effect::Follow& follow) {
  auto endpoint = routing_.EndpointOf(follow.node);
  if (!endpoint) {
    host_.strand.Post(lifetime_.Bind([this, request = follow.request] {
      Ended(request, {ErrorCode::kLeaderNotAvailable, "nobody says where to read"});
    }));
    return;
  }
  auto line = std::make_shared<FollowLine>(*this, follow);
  lines_[follow.request] = line;
  line->Open(*endpoint, follow, are_streams_paused_);
}

void Consumer::CarryOut(effect::Cancel& cancel) {
  auto it = lines_.find(cancel.request);
  if (it == lines_.end()) return;
  it->second->Drop();
  lines_.erase(it);
}

void Consumer::CarryOut(effect::Deliver& deliver) {
  events_.records(deliver.partition, std::move(deliver.records));
}

void Consumer::CarryOut(effect::Finished&) { End({}); }

void Consumer::CarryOut(effect::Failed& failed) { End(std::unexpected(failed.refusal)); }

void Consumer::End(Answer<void> how) {
  host_.strand.Post(lifetime_.Bind([this, how = std::move(how)] {
    // Whoever hears it may destroy this consumer, and with it what is called.
    auto end = std::exchange(events_.end, nullptr);
    end(how);
  }));
}

void Consumer::Received(uint64_t request, PartitionIndex partition, const Bytes& message) {
  weir::log::v1::FetchResponse header;
  auto payload =
      codec::SplitPayload(message, weir::log::v1::FetchResponse::kRecordsFieldNumber, &header);
  if (!payload) {
    return Ended(request, {ErrorCode::kCorruptMessage, "the leader's answer is no Protobuf"});
  }
  arrivals_.push_back({.request = request,
                       .partition = partition,
                       .decoder = BatchDecoder(*payload),
                       .high_watermark = ReadableEnd(header, read_committed_),
                       .next_offset = Offset(header.next_offset())});
  if (header.has_preferred_replica()) arrivals_.back().nearest = NodeId(header.preferred_replica());
  Drain();
}

void Consumer::Ended(uint64_t request, const Refusal& refusal) {
  arrivals_.push_back({.request = request, .end = refusal});
  Drain();
}

void Consumer::Drain() {
  while (!arrivals_.empty() && !paused_ && !is_drain_posted_) {
    if (HandOver(arrivals_.front())) arrivals_.pop_front();
    Carry();
    if (handed_bytes_ >= kHandOverBytes) DrainLater();
  }
  SteerStreams();
}

void Consumer::DrainLater() {
  if (std::exchange(is_drain_posted_, true)) return;
  host_.strand.Post(lifetime_.Bind([this] {
    is_drain_posted_ = false;
    handed_bytes_ = 0;
    Drain();
  }));
}

bool Consumer::HandOver(Arrival& arrival) {
  const Instant now = host_.clock.Now();
  const auto line = lines_.find(arrival.request);
  if (arrival.end) {
    if (line != lines_.end()) {
      line->second->Drop();
      lines_.erase(line);
    }
    core_.FollowEnded(arrival.request, *arrival.end, now);
    return true;
  }
  if (line == lines_.end()) return true;
  if (arrival.nearest) {
    core_.Redirected(arrival.request, *arrival.nearest, now);
    return true;
  }
  BatchDecoder& decoder = arrival.decoder;
  FetchedRun run{.high_watermark = arrival.high_watermark, .next_offset = arrival.next_offset};
  const size_t bytes_before = decoder.decoded_bytes();
  const auto decoded = decoder.Decode(kHandOverBytes, run.records);
  handed_bytes_ += decoder.decoded_bytes() - bytes_before;
  if (!decoded) arrival.end = decoded.error();
  if (!decoder.is_over()) {
    if (run.records.empty()) return false;
    run.next_offset = run.records.back().offset + 1;
  }
  if (events_.high_watermark) events_.high_watermark(arrival.partition, arrival.high_watermark);
  core_.Fetched(arrival.request, std::move(run), now);
  return decoder.is_over();
}

void Consumer::SetTimer() {
  Instant deadline = core_.NextDeadline();
  if (deadline >= timer_at_ || deadline == Instant::Never()) return;
  host_.strand.Cancel(timer_);
  timer_at_ = deadline;
  timer_ = host_.strand.RunAt(deadline, lifetime_.Bind([this] {
    timer_ = 0;
    timer_at_ = Instant::Never();
    core_.Tick(host_.clock.Now());
    Carry();
  }));
}

}  // namespace weir::client
