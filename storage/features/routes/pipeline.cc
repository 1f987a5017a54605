// SPDX-License-Identifier: Apache-2.0
#include "storage/features/routes/pipeline.h"

#include <glog/logging.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <utility>

#include "common/base/planted_bug.h"
#include "proto/node/routing.pb.h"
#include "storage/features/routes/core/record_matcher.h"
#include "storage/features/routes/mirrored_schemas.h"
#include "storage/partition/client_batches.h"
#include "storage/partition/proto_ids.h"

namespace weir::route {
namespace {

using node::v1::AppendRoutedRequest;
using node::v1::AppendRoutedResponse;

// It is divided among the targets, and each batch costs its target a sync.
constexpr size_t kReadBytes = 2 << 20;
// While it is stuck, it only finds out whether it still is.
constexpr size_t kStuckReadBytes = 16 << 10;
// A selection has the records and their copies in batches.
constexpr size_t kSelectionPerRead = 2;
constexpr size_t kOutboxBytesMax = 8 << 20;
constexpr size_t kRequestBytesMax = 4 << 20;
constexpr Duration kReadMemoryWait = std::chrono::seconds(5);
// An attempt at a held record can mean compressing and sending many MiB.
constexpr Duration kHoldRetryMin = std::chrono::milliseconds(500);
constexpr Duration kHoldRetryMax = std::chrono::minutes(1);
constexpr Duration kStalledAfter = std::chrono::seconds(30);
constexpr Duration kMirrorPatience = std::chrono::seconds(10);

}  // namespace

Pipeline::Pipeline(const Assignment& assignment, Outbox outbox,
                   std::function<void(const Counts&)> progressed)
    : assignment_(assignment),
      progressed_(std::move(progressed)),
      outbox_(std::move(outbox)),
      reported_(outbox_.position()),
      retry_timer_(assignment.shard.host.strand, [this] { Advance(); }),
      advance_soon_(assignment.shard.host.strand, [this] { Advance(); }) {}

void Pipeline::Start(Routing routing) {
  CHECK(!is_running());
  routing_ = std::make_shared<const Routing>(std::move(routing));
  retries_.Succeed();
  advance_soon_.Ask();
}

void Pipeline::Stop() {
  routing_ = nullptr;
  decoding_ = nullptr;
  unconfirmed_ = Offset::Max();
  newer_view_.reset();
  confirming_.reset();
  retries_.Succeed();
  waiting_.reset();
  behind_since_.reset();
  outbox_.ForgetHold();
  Rewind();
}

int64_t Pipeline::Lag() const {
  const partition::Partition* source = assignment_.FindSource();
  if (source == nullptr) return 0;
  return std::max<int64_t>(0,
                           source->readable().end(partition::Isolation::kCommitted) - position());
}

bool Pipeline::awaits_context() const {
  const std::optional<Hold>& hold = outbox_.hold();
  return hold && hold->is_ambiguous && hold->offset == position();
}

std::optional<Obstacle> Pipeline::obstacle() const {
  const Instant now = assignment_.Now();
  if (auto failure = retries_.Lasting(now)) return failure;
  if (const auto& hold = outbox_.hold(); hold && waiting_) return Describe(*hold, waiting_->since);
  if (confirming_ && confirming_->doubt && now - confirming_->read_at >= kMirrorPatience) {
    return Obstacle{
        .reason = "the record at offset " + std::to_string(position().value()) +
                  " has an unknown schema id; " + *confirming_->doubt,
        .since = confirming_->read_at,
        .next_step =
            "Bring the schema here, or go on without it with weir route skip " + assignment_.route,
        .is_hold = true};
  }
  if (!behind_since_ || now - *behind_since_ < kStalledAfter) return std::nullopt;
  return Obstacle{
      .reason = busy_leaders_.empty()
                    ? "it waits for the source's records from the bucket, or for memory"
                    : "it waits for node " + std::to_string(busy_leaders_.begin()->value()),
      .since = *behind_since_};
}

Obstacle Pipeline::Describe(const Hold& hold, Instant since) const {
  const std::string record = "the record at offset " + std::to_string(hold.offset.value());
  const std::string skip = "go on without it with weir route skip " + assignment_.route;
  if (!hold.refused_by) {
    return {
        .reason = "cannot match " + record + ": " + hold.reason,
        .since = since,
        .next_step = hold.is_ambiguous
                         ? "Name the schema context of the source and of the targets, or " + skip
                         : "Copy the record yourself if you need it, and " + skip,
        .is_hold = true};
  }
  return {.reason = NameOf(*hold.refused_by) + " refuses " + record + ": " + hold.reason,
          .since = since,
          .next_step = "Change the target's setting so that it accepts the record, or " + skip,
          .is_hold = true};
}

void Pipeline::Advance() {
  partition::Partition* source = assignment_.FindSource();
  if (source == nullptr || !is_running()) return;
  if (Lag() == 0) {
    retries_.Succeed();
  } else if (!behind_since_) {
    behind_since_ = assignment_.Now();
  }
  if (assignment_.Now() < retries_.next()) return retry_timer_.Set(retries_.next());
  Send();
  if (outbox_.read_end() >= source->log_start() && WaitAtHold()) return;
  Read(*source);
}

bool Pipeline::WaitAtHold() {
  if (outbox_.read_limit() > position()) return false;
  const Instant now = assignment_.Now();
  const auto& configs = assignment_.shard.peers->image().configs;
  retries_.Succeed();
  // The source may have named its context before the route came up to this record.
  if (awaits_context()) progressed_({});
  if (!waiting_) waiting_ = {now, kHoldRetryMin, now + kHoldRetryMin, configs};
  // The target's leader may learn of a new setting later, so the delay starts again.
  if (std::exchange(waiting_->configs, configs) != configs) {
    waiting_->retry_delay = kHoldRetryMin;
  } else if (now < waiting_->retry_at) {
    retry_timer_.Set(now + kHoldRetryMin);
    return true;
  }
  waiting_->retry_at = now + waiting_->retry_delay;
  waiting_->retry_delay = std::min(2 * waiting_->retry_delay, kHoldRetryMax);
  outbox_.RetryHeld();
  return false;
}

void Pipeline::ReportProgress() {
  advance_soon_.Ask();
  if (std::exchange(reported_, position()) == position()) return;
  retries_.Succeed();
  waiting_.reset();
  behind_since_.reset();
  progressed_(outbox_.TakeCounts());
}

void Pipeline::Fail(std::string reason) {
  if (!is_running()) return;
  retries_.Fail(std::move(reason), assignment_.Now());
  if (IsFailing()) Rewind();
  advance_soon_.Ask();
}

void Pipeline::Rewind() {
  reading_.reset();
  outbox_.Rewind();
}

void Pipeline::Read(partition::Partition& source) {
  const bool is_stuck = IsFailing() || waiting_;
  // Under a quota it takes small steps, so that it does not hold memory while it is throttled.
  const size_t step = assignment_.client.BytesPerSecond();
  if (reading_ || outbox_.bytes() > (is_stuck ? 0 : std::min(step, kOutboxBytesMax))) return;
  if (const Offset start = source.log_start(); outbox_.read_end() < start) {
    LOG_EVERY_T(WARNING, 10) << assignment_.Name() << " skips offsets " << outbox_.read_end()
                             << " to " << start << ", which were deleted before it read them";
    outbox_.SkipTo(start);
    unconfirmed_ = Offset::Max();
    confirming_.reset();
    return ReportProgress();
  }
  if (position() >= unconfirmed_) return ConfirmSchemas(source);
  if (outbox_.read_end() >= ReadLimit()) return;
  const Lifetime& reading = reading_.emplace();
  // While it waits for records or for the bucket, it holds none of the budget that routes share.
  if (!source.readable().Prepare(outbox_.read_end(), partition::Isolation::kCommitted)) {
    auto changed = [this] {
      reading_.reset();
      advance_soon_.Ask();
    };
    source.watches().Watch(outbox_.read_end(), reading.Bind(changed),
                           partition::Isolation::kCommitted);
    return;
  }
  const size_t bytes = is_stuck ? kStuckReadBytes : std::clamp(step, kStuckReadBytes, kReadBytes);
  assignment_.budget->Reserve(
      assignment_.route_created_in, bytes * kSelectionPerRead,
      reading.Bind([this, bytes](Reservation granted) { Fetch(bytes, std::move(granted)); }));
}

void Pipeline::Fetch(size_t bytes, Reservation reservation) {
  CHECK(reading_);
  auto fetched = [this, bytes, reservation = std::move(reservation)](
                     Answer<partition::FetchOutcome> outcome) mutable {
    Match(std::move(outcome), bytes, std::move(reservation));
  };
  assignment_.client.Fetch({.partition = assignment_.source,
                            .offset = outbox_.read_end(),
                            .max_bytes = bytes,
                            .max_wait = kReadMemoryWait,
                            .isolation = partition::Isolation::kCommitted},
                           reading_->Bind(std::move(fetched)));
}

void Pipeline::Match(Answer<partition::FetchOutcome> fetched, size_t bytes,
                     Reservation reservation) {
  CHECK(reading_);
  if (!fetched || fetched->next <= outbox_.read_end()) {
    reading_.reset();
    if (fetched && fetched->is_downloading) return advance_soon_.Ask();
    return Fail("cannot read the source: " +
                (fetched ? "the node's memory for reads is used up" : fetched.error().message));
  }
  if (PLANTED_BUG("route: aborted records are routed")) fetched->aborted.clear();
  auto selection = std::make_shared<Selection>();
  auto job = [selection, routing = routing_, outcome = std::move(*fetched), bytes,
              index = assignment_.source.index, from = outbox_.read_end(),
              limit = ReadLimit()](schema::FieldDecoder* decoder) {
    const SourceRun run{
        .partition = index,
        .batches = Join(partition::WithoutAborted(outcome.records, outcome.aborted)),
        .from = from,
        .end = std::min(outcome.next, limit),
        .skip = routing->skip};
    *selection = Select(*routing->plan, routing->targets, routing->checkpoint, run,
                        bytes * kSelectionPerRead, decoder);
  };
  auto done = [this, selection, reservation = std::move(reservation)](Answer<void> ran) {
    reading_.reset();
    if (!ran) return Fail("cannot look up the schema of a record: " + ran.error().message);
    if (selection->needs_schemas) {
      unconfirmed_ = selection->end;
      awaits_import_ = selection->awaits_import;
      if (unconfirmed_ == outbox_.read_end()) return advance_soon_.Ask();
    }
    Reservation used = assignment_.budget->Charge(assignment_.route_created_in, selection->bytes);
    outbox_.Add(std::move(*selection), std::move(used));
    ReportProgress();
  };
  if (storage::Decoding* decoding = FindDecoding()) {
    auto decode = [job = std::move(job)](schema::FieldDecoder& decoder) { job(&decoder); };
    return host::Spawn<Answer<void>>(decoding->Run(assignment_.budget, std::move(decode)),
                                     reading_->Bind(std::move(done)));
  }
  assignment_.budget->Run([job = std::move(job)] { job(nullptr); },
                          reading_->Bind([done = std::move(done)] { done({}); }));
}

storage::Decoding* Pipeline::FindDecoding() {
  const Plan& plan = *routing_->plan;
  if (!decoding_ && NeedsDecoding(plan.rules, plan.version)) {
    storage::TopicReader reader = assignment_.reader;
    reader.context = routing_->checkpoint.schemas().context();
    reader.registered_until = {routing_->checkpoint.schemas().registered_until_ms()};
    decoding_ = assignment_.shard.open_decoding(reader);
  }
  return decoding_.get();
}

Offset Pipeline::ReadLimit() const {
  const Checkpoint::SchemaView& view = routing_->checkpoint.schemas();
  return std::min({outbox_.read_limit(), unconfirmed_,
                   view.has_context_end() ? Offset(view.context_end()) : Offset::Max()});
}

// The end is taken first, so the view has every schema that was registered before those records.
void Pipeline::ConfirmSchemas(partition::Partition& source) {
  const Instant now = assignment_.Now();
  if (!confirming_)
    confirming_ = {.end = source.readable().end(partition::Isolation::kCommitted), .read_at = now};
  auto confirm = [this](std::optional<std::string> doubt) {
    CHECK(reading_);
    if (!doubt && awaits_import_)
      doubt = "an import, a failover or a restore may have left the schema behind";
    auto take = [this, doubt = std::move(doubt)](const Answer<WallTime>& until) {
      TakeView(doubt, until);
    };
    host::Spawn<Answer<WallTime>>(decoding_->Confirm(), reading_->Bind(std::move(take)));
  };
  host::Spawn<std::optional<std::string>>(
      WhySchemasMayFollow(assignment_.shard.peers, now - confirming_->read_at),
      reading_.emplace().Bind(confirm));
}

void Pipeline::TakeView(const std::optional<std::string>& doubt, const Answer<WallTime>& until) {
  CHECK(confirming_);
  const Checkpoint::SchemaView& view = routing_->checkpoint.schemas();
  Offset end = doubt ? Offset(view.confirmed_end()) : confirming_->end;
  if (const auto& skip = routing_->skip) end = std::max(end, std::min(skip->end, confirming_->end));
  if (until &&
      (!doubt || (end > position() && !awaits_import_) || until->ms > view.registered_until_ms())) {
    newer_view_ = {*until, end};
    return progressed_({});
  }
  reading_.reset();
  if (!until) return Fail("cannot look up the schema of a record: " + until.error().message);
  retries_.Succeed();
  confirming_->doubt = doubt;
  retry_timer_.Set(assignment_.Now() + kHoldRetryMin);
}

void Pipeline::Send() {
  std::map<NodeId, std::vector<PartitionId>> by_leader;
  for (const PartitionId& target : outbox_.Ready()) {
    by_leader[assignment_.client.LeaderOf(target)].push_back(target);
  }
  for (const auto& [leader, ready] : by_leader) {
    if (busy_leaders_.insert(leader).second) SendTo(leader, ready);
  }
}

void Pipeline::SendTo(NodeId leader, const std::vector<PartitionId>& ready) {
  std::vector<PartitionId> targets;
  std::vector<OutgoingBatch> batches;
  size_t bytes = 0;
  for (const PartitionId& target : ready) {
    if (bytes >= kRequestBytesMax) break;
    targets.push_back(target);
    batches.push_back(outbox_.TakeBatch(target));
    bytes += batches.back().plain.size();
  }
  const bool needs_worker = std::ranges::any_of(batches, &OutgoingBatch::is_compressed);
  auto encoded = std::make_shared<Pieces>();
  auto encode = [encoded, batches = std::move(batches)] {
    for (const OutgoingBatch& batch : batches) encoded->push_back(batch.Encode());
  };
  auto post = [this, leader, targets = std::move(targets), encoded]() mutable {
    Post(leader, std::move(targets), std::move(*encoded));
  };
  if (needs_worker) {
    return assignment_.budget->Run(std::move(encode), lifetime_.Bind(std::move(post)));
  }
  encode();
  post();
}

void Pipeline::Post(NodeId leader, std::vector<PartitionId> targets, Pieces batches) {
  AppendRoutedRequest request;
  request.set_route(assignment_.route);
  request.set_route_created_in(assignment_.route_created_in.value());
  for (size_t i = 0; i < targets.size(); ++i) {
    AppendRoutedRequest::Batch* described = request.add_batches();
    partition::PutId(targets[i], described);
    described->set_size_bytes(static_cast<int64_t>(batches[i].size()));
  }
  auto responded = [this, leader, targets](Answer<AppendRoutedResponse> response) {
    busy_leaders_.erase(leader);
    if (response && std::cmp_not_equal(response->results_size(), targets.size())) {
      response = Refuse(ErrorCode::kUnknownServerError, "its leader's response is malformed");
    }
    HandleResponse(targets, response);
  };
  host::Spawn<Answer<AppendRoutedResponse>>(
      assignment_.client.Produce(leader, node::v1::Routing::kAppendRouted, request,
                                 std::move(targets), std::move(batches)),
      lifetime_.Bind(std::move(responded)));
}

void Pipeline::HandleResponse(const std::vector<PartitionId>& targets,
                              const Answer<AppendRoutedResponse>& response) {
  std::optional<std::string> failure;
  for (int i = 0; i < std::ssize(targets); ++i) {
    if (response && HandleResult(targets[i], response->results(i))) continue;
    outbox_.Failed(targets[i]);
    if (failure) continue;
    failure = "cannot append to " + NameOf(targets[i]) + ": " +
              (response ? response->results(i).error_message() : response.error().message);
  }
  ReportProgress();
  if (has_diverged_) {
    Stop();
    return progressed_({});
  }
  if (failure) Fail(std::move(*failure));
}

bool Pipeline::HandleResult(const PartitionId& target, const AppendResult& result) {
  const auto code = static_cast<ErrorCode>(result.error_code());
  if (code == ErrorCode::kNone && result.has_source_end()) {
    has_diverged_ |= !outbox_.AlreadyServed(target, Offset(result.source_end()));
    return true;
  }
  if (code == ErrorCode::kNone) {
    outbox_.Appended(target);
    return true;
  }
  const auto& invalid = result.invalid_records();
  const bool is_too_large =
      code == ErrorCode::kMessageTooLarge || code == ErrorCode::kRecordListTooLarge;
  if (!is_too_large && invalid.empty()) return false;
  if (outbox_.Refused(target, {invalid.data(), static_cast<size_t>(invalid.size())},
                      result.error_message())) {
    reading_.reset();
  }
  return true;
}

std::string Pipeline::NameOf(const PartitionId& target) const {
  const metadata::Topic* topic = assignment_.shard.peers->image().topics.Find(target.topic);
  return "partition " + std::to_string(target.index.value()) + " of " +
         (topic == nullptr ? "a deleted topic" : topic->name);
}

}  // namespace weir::route
