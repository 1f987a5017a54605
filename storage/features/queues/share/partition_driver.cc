// SPDX-License-Identifier: Apache-2.0
#include "storage/features/queues/share/partition_driver.h"

#include <glog/logging.h>

#include <algorithm>
#include <chrono>
#include <memory>

#include "common/base/planted_bug.h"
#include "storage/features/queues/share/batch/trimmed_batches.h"

namespace weir::share {
namespace {

// Kafka's share.coordinator.write.timeout.ms.
constexpr Duration kAckTimeout = std::chrono::seconds(5);
constexpr Duration kPurgeTimeout = std::chrono::seconds(20);
// How often it looks at the log start and the wall clock, which do not wake it.
constexpr Duration kTickInterval = std::chrono::seconds(1);
// How often it makes sure, without any write, that the state was not reset or deleted.
constexpr Duration kCheckInterval = std::chrono::seconds(4);
constexpr Duration kIdleLoaded = std::chrono::minutes(5);
// For a large state, while the node's budget is getting short.
constexpr Duration kIdleLarge = std::chrono::seconds(30);
constexpr Duration kIdleUnloaded = std::chrono::seconds(10);
// Longer than a failover of the dead-letter topic takes.
constexpr Duration kStallTime = std::chrono::seconds(30);

std::string TopicNameOf(const metadata::Image& image, const TopicId& id) {
  const metadata::Topic* topic = image.topics.Find(id);
  return topic != nullptr ? topic->name : id.ToString();
}

}  // namespace

PartitionDriver::PartitionDriver(Environment& environment, const ShareKey& key, LeaderEpoch epoch,
                                 std::function<void()> ended)
    : tenure_{.environment = environment,
              .key = key,
              .epoch = epoch,
              .topic_name = TopicNameOf(environment.image(), key.partition.topic),
              .config = metadata::ShareGroupConfigOf(environment.image(), key.group),
              .wake = [this] { advance_.Ask(); }},
      ended_(std::move(ended)),
      last_used_(environment.host.clock.Now() - kIdleLoaded),
      timer_(environment.host.strand,
             [this] {
               wake_at_ = Instant::Never();
               advance_.Ask();
             }),
      advance_(environment.host.strand, [this] { Advance(); }) {}

Refusal PartitionDriver::NoLocks() {
  return {ErrorCode::kInvalidRecordState,
          "the member holds no record of this partition: its leader has changed, or the group's "
          "offsets were reset"};
}

void PartitionDriver::Acquire(AcquireRequest request) {
  last_used_ = tenure_.environment.host.clock.Now();
  const bool needs_check = request.is_new_member && loaded_;
  const auto check = needs_check ? loaded_->store.RequestCheck() : StateStore::Sequence();
  waiters_.push_back({std::move(request), check, last_used_});
  advance_.Ask();
}

void PartitionDriver::CancelAcquire(FetchId id) {
  const auto waiter =
      std::ranges::find(waiters_, id, [](const Waiter& each) { return each.request.id; });
  if (waiter == waiters_.end()) return;
  if (loaded_) loaded_->barrier = std::max(loaded_->barrier, waiter->check);
  waiters_.erase(waiter);
}

void PartitionDriver::Purge(Offset end, Callback<void(Answer<int64_t>)> done) {
  last_used_ = tenure_.environment.host.clock.Now();
  purges_.push_back({end, last_used_ + kPurgeTimeout, std::move(done)});
  advance_.Ask();
}

void PartitionDriver::Wake() {
  is_woken_ = true;
  advance_.Ask();
}

void PartitionDriver::Acknowledge(const std::string& member, std::span<const AckRange> ranges,
                                  Callback<void(Answer<void>)> done) {
  if (state() == nullptr) return done(std::unexpected(NoLocks()));
  const Now now = tenure_.environment.now();
  last_used_ = now.monotonic;
  const Answer<Version> version = state()->Acknowledge(member, ranges, now);
  if (!version) return done(std::unexpected(version.error()));
  advance_.Ask();
  if (MayConfirm(*version, now.monotonic) || PLANTED_BUG("share: confirms before the write")) {
    return done({});
  }
  acks_.push_back({*version, now.monotonic + kAckTimeout, std::move(done)});
}

void PartitionDriver::Return(const std::string& member, std::span<const AcquiredRange> ranges) {
  if (state() != nullptr) state()->Return(member, ranges);
  advance_.Ask();
}

void PartitionDriver::ReleaseAll(const std::string& member) {
  if (state() != nullptr) state()->ReleaseAll(member, tenure_.environment.now());
  advance_.Ask();
}

std::optional<LeaderView> PartitionDriver::Describe() {
  if (state() == nullptr) return std::nullopt;
  return LeaderView{.group = tenure_.key.group,
                    .partition = tenure_.key.partition,
                    .in_flight = state()->in_flight(),
                    .delayed = state()->delayed(),
                    .awaiting_dead_letter = state()->awaiting_dead_letter(),
                    .dead_letter_error = loaded_->dead_letters.error(),
                    .bad_header_count = loaded_->window.bad_header_count(),
                    .bad_header_error = loaded_->window.bad_header_error()};
}

std::optional<Stall> PartitionDriver::FindStall() {
  using Report = node::v1::StalledQueue;
  if (!loaded_) return std::nullopt;
  const auto is_long = [now = tenure_.environment.host.clock.Now()](std::optional<Instant> since) {
    return since && now - *since >= kStallTime;
  };
  if (state() == nullptr) {
    const std::optional<int64_t> count = loaded_->store.count_awaiting_memory();
    if (!count || !is_long(loaded_->starved_since)) return std::nullopt;
    return Stall{Report::CAUSE_MEMORY, *count};
  }
  if (const DeadLetterWriter& writer = loaded_->dead_letters; is_long(writer.failing_since())) {
    return Stall{Report::CAUSE_DEAD_LETTERS, state()->awaiting_dead_letter(), writer.error()};
  }
  if (!is_long(loaded_->full_since)) return std::nullopt;
  return Stall{state()->is_at_waiting_limit() ? Report::CAUSE_WAITING_LIMIT : Report::CAUSE_MEMORY,
               state()->waiting()};
}

void PartitionDriver::ImageChanged(bool has_new_settings) {
  if (has_new_settings) {
    tenure_.config = metadata::ShareGroupConfigOf(tenure_.environment.image(), tenure_.key.group);
  }
  if (!loaded_) return;
  if (has_new_settings) loaded_->store.Configure();
  loaded_->store.ImageChanged();
  loaded_->dead_letters.ImageChanged(has_new_settings);
  if (has_new_settings || (state() && state()->awaiting_dead_letter() > 0)) advance_.Ask();
}

void PartitionDriver::RefuseAll(const Refusal& refusal) {
  for (Waiter& waiter : std::exchange(waiters_, {})) waiter.request.done(std::unexpected(refusal));
  RefuseAcks(refusal);
  RefusePurges(refusal);
}

void PartitionDriver::RefuseAcks(const Refusal& refusal) {
  for (PendingAck& ack : std::exchange(acks_, {})) ack.done(std::unexpected(refusal));
}

void PartitionDriver::RefusePurges(const Refusal& refusal) {
  for (PendingPurge& purge : std::exchange(purges_, {})) purge.done(std::unexpected(refusal));
}

void PartitionDriver::Advance() {
  partition::Partition* partition = tenure_.FindPartition();
  const Now now = tenure_.environment.now();
  if (partition == nullptr) {
    RefuseAll(tenure_.environment.records.partitions().WhyNotHere(tenure_.key.partition));
  } else if (loaded_ && loaded_->store.failure()) {
    DropFailedState();
  }
  if (partition == nullptr || IsIdle(now.monotonic)) {
    // The copy outlives this object.
    const std::function<void()> ended = ended_;
    return ended();
  }
  if (!loaded_) Load();
  if (state() != nullptr) AdvanceState(*state(), *partition, now);
  if (loaded_->store.count_awaiting_memory() && !loaded_->starved_since) {
    loaded_->starved_since = now.monotonic;
  }
  WakeAt(std::min(ExpireRequests(now.monotonic), now.monotonic + kTickInterval));
}

void PartitionDriver::DropFailedState() {
  const Refusal failure = *loaded_->store.failure();
  const bool had_created = loaded_->store.creates_group();
  const bool was_fenced = failure.code == ErrorCode::kFencedStateEpoch;
  if (state() != nullptr) ConfirmAcks(tenure_.environment.host.clock.Now());
  loaded_.reset();
  is_woken_ = false;
  if (failure.code == ErrorCode::kFencedLeaderEpoch) {
    return RefuseAll({ErrorCode::kNotLeaderOrFollower, "this partition has a later leader"});
  }
  // An earlier attempt of a fenced write may have been stored, so INVALID_RECORD_STATE would be
  // untrue: it says that the record is delivered again.
  RefuseAcks({was_fenced ? ErrorCode::kNotLeaderOrFollower : ErrorCode::kUnknownServerError,
              failure.message});
  if (!was_fenced) RefusePurges(failure);
  for (PendingPurge& purge : purges_) purge = {purge.end, purge.deadline, std::move(purge.done)};
  for (auto waiter = waiters_.begin(); waiter != waiters_.end();) {
    if (was_fenced || (waiter->request.creates_group && !had_created)) {
      waiter++->check = {};
    } else {
      waiter->request.done(std::unexpected(failure));
      waiter = waiters_.erase(waiter);
    }
  }
}

bool PartitionDriver::IsIdle(Instant now) {
  if (!waiters_.empty() || !acks_.empty() || !purges_.empty() || is_woken_) return false;
  if (!loaded_) return true;
  if (loaded_->store.count_awaiting_memory()) return now - last_used_ > kIdleLoaded;
  if (state() == nullptr) return now - last_used_ > kIdleUnloaded;
  const Duration idle_max = loaded_->store.holds_wanted_memory() ? kIdleLarge : kIdleLoaded;
  return now - last_used_ > idle_max && state()->in_flight() == 0 &&
         state()->awaiting_dead_letter() == 0 && state()->durable() == state()->version();
}

void PartitionDriver::Load() {
  loaded_.emplace(tenure_, std::ranges::any_of(waiters_, [](const Waiter& waiter) {
                    return waiter.request.creates_group;
                  }));
  next_check_ = tenure_.environment.host.clock.Now() + kCheckInterval;
}

void PartitionDriver::AdvanceState(SharePartition& state, partition::Partition& partition,
                                   Now now) {
  is_woken_ = false;
  ConfirmAcks(now.monotonic);
  state.SetLogStart(PLANTED_BUG("tier: a share group starts at the local start")
                        ? partition.log()->start()
                        : partition.log_start());
  BeginPurges(state, partition);
  state.Tick(now);
  FinishPurges(state);
  loaded_->dead_letters.Advance(state, partition);
  loaded_->store.AccountMemory();
  Serve(state, partition, now.monotonic);
  loaded_->store.AccountMemory();
  NoteLimits(state, partition, now.monotonic);
  loaded_->window.Expire(state, now.monotonic);
  if (now.monotonic >= next_check_) loaded_->store.RequestCheck();
  loaded_->store.Flush();
  if (loaded_->store.is_writing()) next_check_ = now.monotonic + kCheckInterval;
  WakeAt(std::min(
      {state.NextTick(now), loaded_->window.expiry(), loaded_->dead_letters.next_attempt()}));
}

bool PartitionDriver::MayConfirm(Version version, Instant now) {
  return version <= state()->durable() && now >= loaded_->store.earlier_lease_end();
}

void PartitionDriver::ConfirmAcks(Instant now) {
  for (; !acks_.empty() && MayConfirm(acks_.front().version, now); acks_.pop_front()) {
    acks_.front().done({});
  }
  if (const Instant end = loaded_->store.earlier_lease_end(); now < end) WakeAt(end);
}

void PartitionDriver::BeginPurges(SharePartition& state, partition::Partition& partition) {
  for (PendingPurge& purge : purges_) {
    if (purge.count || state.is_sweeping()) continue;
    // Until a new leader knows its high watermark, it could leave out committed records.
    if (const auto offsets = partition.offsets().All()) {
      purge.count = state.Purge(std::min(purge.end, offsets->high_watermark));
    }
  }
}

void PartitionDriver::FinishPurges(const SharePartition& state) {
  for (auto purge = purges_.begin(); purge != purges_.end();) {
    if (purge->count && !purge->version && !state.is_sweeping()) purge->version = state.version();
    if (!purge->version || *purge->version > state.durable()) {
      ++purge;
      continue;
    }
    purge->done(*purge->count);
    purge = purges_.erase(purge);
  }
}

bool PartitionDriver::IsChecked(const Waiter& waiter) const {
  return std::max(waiter.check, loaded_->barrier) <= loaded_->store.committed();
}

bool PartitionDriver::EnsureLease(Waiter& waiter) {
  StateStore& store = loaded_->store;
  waiter.awaits_lease =
      !store.HasLeaseAt(waiter.arrival) && !PLANTED_BUG("share: delivers without a lease");
  if (waiter.awaits_lease) store.RequestLeaseAt(waiter.arrival);
  return !waiter.awaits_lease;
}

void PartitionDriver::Serve(SharePartition& state, partition::Partition& partition, Instant now) {
  ReadWindow& window = loaded_->window;
  for (auto waiter = waiters_.begin(); waiter != waiters_.end() && state.CanAcquire();) {
    if (!IsChecked(*waiter)) {
      ++waiter;
      continue;
    }
    AcquireRequest& request = waiter->request;
    const auto status = window.Prepare(state, partition, request.limits.records_max);
    if (status && *status != ReadWindow::Status::kReady) return;
    if (status) {
      if (!EnsureLease(*waiter)) {
        ++waiter;
        continue;
      }
      Deliver(request,
              state.Acquire(request.member, request.limits, request.must_fit, window.slice(), now));
    } else {
      request.done(std::unexpected(status.error()));
    }
    waiter = waiters_.erase(waiter);
  }
}

// The response does not depend on this object, which may be gone before the batches are trimmed.
void PartitionDriver::Deliver(AcquireRequest& request, Acquisition acquired) {
  // A queue that is ordered by key and has a backlog works at its limit.
  if (tenure_.config.orders_by_key) loaded_->full_since.reset();
  Delivery delivery{loaded_->window.Lend(acquired.batches, std::move(request.let_go)),
                    std::move(acquired.ranges), acquired.is_alone};
  if (!acquired.has_other_records || request.takes_whole_batches ||
      PLANTED_BUG("share: sends whole batches")) {
    return request.done(std::move(delivery));
  }
  const auto shared = std::make_shared<Delivery>(std::move(delivery));
  auto trim = [shared] { shared->records = TrimBatches(shared->records, shared->acquired); };
  auto respond = [shared, done = std::move(request.done)]() mutable { done(std::move(*shared)); };
  if (!IsQuickToTrim(shared->records, shared->acquired)) {
    return tenure_.environment.host.work.Run(std::move(trim), std::move(respond));
  }
  trim();
  respond();
}

void PartitionDriver::NoteLimits(const SharePartition& state, partition::Partition& partition,
                                 Instant now) {
  const bool is_full =
      (state.is_at_waiting_limit() || state.is_at_memory_limit()) &&
      state.frontier() < partition.readable().end(partition::Isolation::kUncommitted);
  std::optional<Instant>& since = loaded_->full_since;
  if (!is_full) since.reset();
  if (is_full && !since && state.available() == 0 && !waiters_.empty()) since = now;
}

Instant PartitionDriver::DeadlineOf(const Waiter& waiter) {
  const bool is_busy = state() == nullptr || state()->is_sweeping() || !IsChecked(waiter) ||
                       loaded_->window.is_reading() ||
                       (waiter.request.waits_for_bucket && loaded_->window.is_downloading()) ||
                       (waiter.awaits_lease && !loaded_->store.HasLeaseAt(waiter.arrival));
  return is_busy ? waiter.request.busy_until : waiter.request.wait_until;
}

Instant PartitionDriver::ExpireRequests(Instant now) {
  Instant next = Instant::Never();
  for (auto waiter = waiters_.begin(); waiter != waiters_.end();) {
    if (const Instant deadline = DeadlineOf(*waiter); deadline > now) {
      next = std::min(next, deadline);
      ++waiter;
      continue;
    }
    // The member's next fetch does not say that it is new, so all must wait for its check.
    loaded_->barrier = std::max(loaded_->barrier, waiter->check);
    waiter->request.done(Delivery());
    waiter = waiters_.erase(waiter);
  }
  const auto late = [](const std::string& what) {
    return Refuse(ErrorCode::kRequestTimedOut, "the group's coordinator has not stored the " +
                                                   what + " in time; it may still take effect");
  };
  for (; !acks_.empty() && acks_.front().deadline <= now; acks_.pop_front()) {
    acks_.front().done(late("acknowledgement"));
  }
  for (; !purges_.empty() && purges_.front().deadline <= now; purges_.pop_front()) {
    purges_.front().done(late("purge"));
  }
  return acks_.empty() ? next : std::min(next, acks_.front().deadline);
}

// A timer that fires early costs less than setting one for each request.
void PartitionDriver::WakeAt(Instant at) {
  if (at < wake_at_) timer_.Set(wake_at_ = at);
}

}  // namespace weir::share
