// SPDX-License-Identifier: Apache-2.0
#include "storage/features/queues/share/state_store.h"

#include <glog/logging.h>

#include <algorithm>
#include <chrono>
#include <set>
#include <utility>

#include "common/edge/methods.h"
#include "storage/coordinator/log_ranges.h"
#include "storage/partition/proto_ids.h"

namespace weir::share {
namespace {

// How often a new leader looks whether it knows its high watermark.
constexpr Duration kOpenPause = std::chrono::milliseconds(5);
constexpr Duration kBucketPause = std::chrono::milliseconds(100);
constexpr Duration kMemoryPause = std::chrono::milliseconds(200);
constexpr Duration kEndsWait = std::chrono::milliseconds(500);
// A few thousand runs, so that a large state does not stall the event loop.
constexpr size_t kRestoreBytesPerTurn = 16 << 10;
// A busy queue writes more often than this, and a failover takes longer.
constexpr Duration kLease = std::chrono::milliseconds(50);
// The former leader's clock may run slower than ours.
constexpr Duration kLeaseWait = kLease * 6 / 5;

void PutWrite(StateWrite write, node::v1::WriteShareStateRequest* request) {
  node::v1::ShareSummary* summary = request->mutable_summary();
  summary->set_start_offset(write.summary.start.value());
  summary->set_frontier(write.summary.frontier.value());
  summary->set_unfinished_count(write.summary.unfinished_count);
  summary->set_delayed_count(write.summary.delayed_count);
  summary->set_dead_letter_count(write.summary.dead_letter_count);
  summary->set_expired_count(write.summary.expired_count);
  summary->set_dead_letter_plan(std::move(write.summary.dead_letter_plan));
  for (Page& page : write.pages) {
    node::v1::SharePage* added = request->add_pages();
    added->set_index(page.index.value());
    added->set_records(std::move(page.bytes));
  }
}

// At most what the state takes once it is loaded. A stored run has at least three bytes.
int64_t LoadedBytesOf(const node::v1::LoadShareStateResponse& first) {
  int64_t runs = first.summary().unfinished_count();
  if (first.next_page() == 0) runs = std::min(runs, static_cast<int64_t>(first.ByteSizeLong() / 3));
  return std::clamp<int64_t>(runs, 0, INT32_MAX) * kRecordBytesMax;
}

}  // namespace

StateStore::StateStore(const Tenure& tenure, bool creates_group)
    : tenure_(tenure),
      creates_group_(creates_group),
      memory_(tenure.environment.memory),
      last_sent_at_(tenure.environment.host.clock.Now()),
      call_(tenure),
      retry_open_(tenure.environment.host.strand, [this] { Open(); }) {
  Load(0);
}

void StateStore::Configure() {
  if (state_) state_->Configure(tenure_.config);
}

void StateStore::AccountMemory() {
  memory_.Set(state_->estimated_bytes());
  state_->LimitMemory(memory_.limits());
}

void StateStore::AwaitMemory(int64_t bytes) {
  if (memory_.TrySet(bytes)) return Load(0);
  const host::Host& host = tenure_.environment.host;
  host.strand.RunAt(host.clock.Now() + kMemoryPause,
                    lifetime_.Bind([this, bytes] { AwaitMemory(bytes); }));
}

void StateStore::RequestLeaseAt(Instant arrival) {
  if (arrival >= last_sent_at_ + kLease) RequestCheck();
}

void StateStore::PutWriter(node::v1::ShareWriter* writer) const {
  writer->set_group_id(tenure_.key.group);
  partition::PutId(tenure_.key.partition, writer->mutable_partition());
  writer->mutable_partition()->set_leader_epoch(tenure_.epoch.value());
  writer->set_load_number(load_number_);
}

void StateStore::Load(int64_t first_page) {
  const bool is_first = first_page == 0;
  auto encode = [this, first_page, is_first] {
    // A new number fences the earlier attempts, which may still arrive after this one's writes.
    if (is_first) load_number_ = ++tenure_.environment.last_load_number;
    node::v1::LoadShareStateRequest request;
    PutWriter(request.mutable_writer());
    request.set_creates_group(creates_group_);
    request.set_first_page(first_page);
    return edge::Encode(request);
  };
  call_.Start(node::v1::ShareState::kLoadShareState, encode,
              [this, is_first](const Answer<Bytes>& bytes) { Loaded(bytes, is_first); });
}

void StateStore::Loaded(const Answer<Bytes>& bytes, bool is_first) {
  if (!bytes) return Fail(bytes.error());
  node::v1::LoadShareStateResponse response;
  if (!edge::Decode(*bytes, &response) || response.summary().frontier() < 0) {
    return Fail({ErrorCode::kUnknownServerError, "the coordinator's response is malformed"});
  }
  if (is_first && !memory_.TrySet(LoadedBytesOf(response))) {
    count_awaiting_memory_ = response.summary().unfinished_count();
    return AwaitMemory(LoadedBytesOf(response));
  }
  count_awaiting_memory_.reset();
  if (is_first) lease_end_ = last_sent_at_ + kLease;
  if (is_first) begins_topic_ = response.begins_topic();
  if (is_first && response.has_summary()) {
    earlier_lease_end_ = tenure_.environment.host.clock.Now() + kLeaseWait;
    const node::v1::ShareSummary& summary = response.summary();
    state_.emplace(tenure_.config, Summary{.frontier = Offset(summary.frontier()),
                                           .dead_letter_count = summary.dead_letter_count(),
                                           .expired_count = summary.expired_count(),
                                           .dead_letter_plan = summary.dead_letter_plan()});
    if (summary.has_leader_epoch()) frontier_epoch_ = LeaderEpoch(summary.leader_epoch());
  }
  if (!state_) return Open();
  Restore(std::move(response), 0);
}

void StateStore::Restore(node::v1::LoadShareStateResponse response, int next) {
  for (size_t bytes = 0; next < response.pages_size(); ++next) {
    if (bytes >= kRestoreBytesPerTurn) {
      return tenure_.environment.host.strand.Post(lifetime_.Bind(
          [this, rest = std::move(response), next]() mutable { Restore(std::move(rest), next); }));
    }
    const node::v1::SharePage& page = response.pages(next);
    bytes += page.records().size();
    if (const auto restored = state_->Restore({PageIndex(page.index()), page.records()});
        !restored) {
      const std::string message = tenure_.Name() +
                                  " cannot be loaded: " + restored.error().message +
                                  "; reset or delete the group's offsets of this topic";
      LOG_EVERY_T(ERROR, 10) << message;
      return Fail({restored.error().code, message});
    }
  }
  if (response.next_page() > 0) return Load(response.next_page());
  Open();
}

// It runs again after each write that it needs.
void StateStore::Open() {
  partition::Partition* partition = tenure_.FindPartition();
  if (partition == nullptr) return tenure_.wake();
  if (!state_) return ChooseStart(*partition);
  const std::optional<Offset> trusted = TrustedEnd(*partition);
  if (!trusted) return retry_open_.Set(tenure_.environment.host.clock.Now() + kBucketPause);
  if (const Offset end = *trusted; end < state_->frontier()) {
    LOG(WARNING) << tenure_.Name() << " goes back from offset " << state_->frontier() << " to "
                 << end << ", because the log was truncated or the group was reset beyond its end";
    state_->TruncateTowards(end);
    return Write();
  }
  frontier_epoch_ = tenure_.epoch;
  is_open_ = true;
  tenure_.wake();
}

// After an unclean election the log may have grown past the frontier again, with other records.
std::optional<Offset> StateStore::TrustedEnd(partition::Partition& partition) const {
  const Offset log_end = partition.log()->end();
  if (!frontier_epoch_) return log_end;
  const auto epoch_end = partition.offsets().EndOf(*frontier_epoch_);
  if (!epoch_end) return std::nullopt;
  return *epoch_end ? std::min(log_end, (*epoch_end)->end) : log_end;
}

void StateStore::ChooseStart(partition::Partition& partition) {
  const auto offsets = partition.offsets().All();
  if (!offsets) return retry_open_.Set(tenure_.environment.host.clock.Now() + kOpenPause);
  const metadata::OffsetReset& reset = tenure_.config.offset_reset;
  if (reset.kind == metadata::OffsetReset::Kind::kEarliest) return StartAt(offsets->log_start);
  if (reset.kind == metadata::OffsetReset::Kind::kLatest)
    return StartAtEnd(offsets->high_watermark);
  const int64_t age_ms = std::chrono::duration_cast<std::chrono::milliseconds>(reset.age).count();
  const WallTime since{std::max<int64_t>(0, tenure_.environment.now().wall.ms - age_ms)};
  auto found =
      [this, end = offsets->high_watermark](const Answer<std::optional<log::TimedOffset>>& first) {
        if (!first) return Fail(first.error());
        StartAt(*first ? (*first)->offset : end);
      };
  partition.offsets().ForTime(since, lifetime_.Bind(found));
}

// Otherwise a record could be skipped although an earlier one of another partition is delivered.
void StateStore::StartAtEnd(Offset end) {
  std::set<PartitionId> others;
  if (begins_topic_) {
    tenure_.environment.image().ForEachPartition(
        tenure_.key.partition.topic,
        [&](const PartitionId& id, const auto&) { others.insert(id); });
    others.erase(tenure_.key.partition);
  }
  if (others.empty()) return StartAt(end);
  using Ranges = std::map<PartitionId, metrics::LogRange>;
  host::Spawn<Ranges>(
      coordinator::FindLogRanges(&tenure_.environment.peers, std::move(others), -1, kEndsWait),
      lifetime_.Bind([this, end](const Ranges& ranges) {
        for (const auto& [id, range] : ranges) other_starts_[id.index] = range.high_watermark;
        StartAt(end);
      }));
}

void StateStore::StartAt(Offset start) {
  state_ = SharePartition::StartingAt(tenure_.config, start);
  frontier_epoch_ = tenure_.epoch;
  Write();
}

void StateStore::Flush() {
  if (!is_open_ || failure_ || call_.is_busy()) return;
  if (state_->needs_write() || sent_ < requested_) Write();
}

void StateStore::Write() {
  node::v1::WriteShareStateRequest request;
  PutWriter(request.mutable_writer());
  request.set_sequence((++sent_).value());
  last_sent_at_ = tenure_.environment.host.clock.Now();
  for (const auto& [index, start] : std::exchange(other_starts_, {})) {
    (*request.mutable_other_starts())[index.value()] = start.value();
  }
  Version version = state_->durable();
  if (state_->is_dirty()) {
    StateWrite write = state_->TakeWrite();
    version = write.version;
    PutWrite(std::move(write), &request);
    if (frontier_epoch_) request.mutable_summary()->set_leader_epoch(frontier_epoch_->value());
  }
  auto committed = [this, version](const Answer<Bytes>& response) {
    if (!response) return Fail(response.error());
    committed_ = sent_;
    lease_end_ = last_sent_at_ + kLease;
    state_->Committed(version);
    if (!is_open_) return Open();
    tenure_.wake();
  };
  call_.Start(
      node::v1::ShareState::kWriteShareState, [bytes = edge::Encode(request)] { return bytes; },
      committed);
}

void StateStore::Fail(Refusal refusal) {
  failure_ = std::move(refusal);
  tenure_.wake();
}

}  // namespace weir::share
