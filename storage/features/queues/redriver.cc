// SPDX-License-Identifier: Apache-2.0
#include "storage/features/queues/redriver.h"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <limits>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "common/base/planted_bug.h"
#include "common/metadata/topic_config.h"
#include "common/records/batch.h"
#include "storage/broker/replicas/partition_state.h"
#include "storage/coordinator/log_ranges.h"
#include "storage/features/queues/calls.h"
#include "storage/features/queues/core/redrive_plan.h"
#include "storage/features/queues/core/redrive_window.h"
#include "storage/internal_client/batch/fitted_batch.h"
#include "storage/internal_client/resumable_append.h"
#include "storage/log/admission.h"
#include "storage/partition/proto_ids.h"

namespace weir::queues {
namespace {

using admin::v1::RedriveRange;

constexpr Duration kRedriveCallTime = std::chrono::seconds(2);
constexpr int64_t kUnlimited = std::numeric_limits<int64_t>::max();

RedriveRules RulesOf(const metadata::Image& image, const node::v1::NodeRedriveRequest& request,
                     WallTime now) {
  RedriveRules rules{request.group_id(), {}, now};
  for (const std::string& name : request.topics()) {
    const TopicId* id = image.topic_ids.Find(name);
    if (id == nullptr || image.PartitionCount(*id) == 0) continue;
    rules.topics[name] = {*id, image.PartitionCount(*id),
                          storage::BatchBytesMaxOf(metadata::TopicConfigOf(image, *id))};
  }
  return rules;
}

LeaderEpoch LastEpochIn(const Bytes& batches) {
  LeaderEpoch epoch = kNoLeaderEpoch;
  records::BatchRun run(batches, records::BatchRun::Check::kHeaders);
  while (const auto batch = run.Next().value_or(std::nullopt)) epoch = batch->header.leader_epoch;
  return epoch;
}

// The checks of a leader whose partition is in the state `target`. They may decompress the batch.
Answer<void> CheckAppend(const partition::PartitionState& target, const Bytes& batch,
                         WallTime now) {
  if (target.assignment.IsUnderMinIsr()) {
    return Refuse(ErrorCode::kNotEnoughReplicas,
                  "fewer replicas than min.insync.replicas are in sync");
  }
  const auto stored = log::Prevalidate(batch, log::Origin::kClient, target.log.admission,
                                       target.log.max_batch_bytes, now);
  if (!stored) return Refuse(stored.error().code, stored.error().message);
  if (stored->size() <= target.log.roll.bytes) return {};
  return Refuse(ErrorCode::kRecordListTooLarge, "the batch has " + std::to_string(stored->size()) +
                                                    " bytes, but the topic's segment.bytes is " +
                                                    std::to_string(target.log.roll.bytes));
}

}  // namespace

class Redriver::Call {
 public:
  Call(const Redriver& redriver, const node::v1::NodeRedriveRequest& request,
       const metadata::Topic& dead_letters)
      : client_(redriver.client_),
        peers_(redriver.peers_),
        desk_(redriver.desk_),
        request_(request),
        is_dry_run_(request.redrive().validate_only()),
        dead_letters_(dead_letters),
        position_group_(RedriveGroupOf(request.group_id())),
        rules_(RulesOf(client_.image(), request, client_.host().clock.WallNow())),
        records_left_(request.redrive().max_records() > 0 ? request.redrive().max_records()
                                                          : kUnlimited) {}

  host::Task<Answer<node::v1::NodeRedriveResponse>> Run() {
    auto ranges = co_await FindRemaining();
    if (!ranges) co_return std::unexpected(ranges.error());
    deadline_ = client_.host().clock.Now() + kRedriveCallTime;
    Answer<void> outcome;
    for (RedriveRange& range : *ranges) {
      while (outcome && range.next_offset() < range.end_offset() && MayReadMore()) {
        outcome = co_await RedriveSome(range);
      }
      if (range.next_offset() < range.end_offset()) *result().add_remaining() = range;
    }
    if (!outcome && !has_advanced_) co_return std::unexpected(outcome.error());
    result().set_dead_letter_topic(dead_letters_.name);
    co_return std::move(response_);
  }

 private:
  admin::v1::RedriveQueueResponse& result() { return *response_.mutable_redrive(); }
  bool HasTime() const { return client_.host().clock.Now() < deadline_; }
  bool MayReadMore() const {
    if (records_per_read_ != kUnlimited && !has_advanced_) return true;
    return records_left_ > 0 && response_.read_bytes() <= request_.max_bytes() && HasTime();
  }
  PartitionId IdOf(int32_t index) const { return {dead_letters_.id, PartitionIndex(index)}; }

  LeaderEpoch CoordinatorEpoch() const {
    const metadata::Partition* record =
        client_.image().partitions.Find(desk_->HomeOf<coordinator::group::Commit>(position_group_));
    return record != nullptr ? record->leader_epoch : kNoLeaderEpoch;
  }

  template <class Command>
  auto AskCoordinator(Command command) const {
    return host::Await<Answer<typename Command::Outcome>>(
        [this, command = std::move(command)](auto done) {
          desk_->Ask(position_group_, command, std::move(done));
        });
  }

  // The request's ranges, or all partitions, without what is redriven or deleted already.
  host::Task<Answer<std::vector<RedriveRange>>> FindRemaining() {
    auto positions = co_await ReadPositions();
    if (!positions) co_return std::unexpected(positions.error());
    std::map<int32_t, RedriveRange> wanted;
    for (const RedriveRange& range : request_.redrive().remaining()) {
      wanted[range.partition()] = range;
    }
    const int32_t count = client_.image().PartitionCount(dead_letters_.id);
    for (int32_t index = 0; request_.redrive().remaining().empty() && index < count; ++index) {
      wanted[index].set_partition(index);
      wanted[index].set_end_offset(kUnlimited);
    }
    std::set<PartitionId> ids;
    for (const auto& [index, range] : wanted) ids.insert(IdOf(index));
    const auto logs = co_await coordinator::FindLogRanges(peers_, std::move(ids));
    std::vector<RedriveRange> ranges;
    for (auto& [index, range] : wanted) {
      const auto log = logs.find(IdOf(index));
      if (log == logs.end()) {
        co_return Refuse(ErrorCode::kLeaderNotAvailable,
                         "the leader of " + PlaceOf(dead_letters_.name, index) + " is unavailable");
      }
      // A dry run stores no position, so its caller carries it.
      const int64_t counted = is_dry_run_ ? range.next_offset() : 0;
      range.set_next_offset(
          std::max({(*positions)[index], log->second.log_start.value(), counted}));
      range.set_end_offset(std::min(range.end_offset(), log->second.high_watermark.value()));
      ranges.push_back(range);
    }
    co_return ranges;
  }

  // By partition. It also makes sure that a position could be stored, before anything is sent.
  host::Task<Answer<std::map<int32_t, int64_t>>> ReadPositions() {
    const auto writable = co_await Commit({});
    if (!writable) co_return std::unexpected(writable.error());
    coordinator::group::FetchOffsets fetch;
    // A deposed coordinator then cannot respond with an old position.
    fetch.wants_stable = !is_dry_run_;
    const auto fetched = co_await AskCoordinator(std::move(fetch));
    if (!fetched) co_return std::unexpected(fetched.error());
    std::map<int32_t, int64_t> positions;
    for (const coordinator::group::FetchedOffset& each : *fetched) {
      if (each.partition.topic != dead_letters_.name) continue;
      const auto position = co_await ValidPosition(IdOf(each.partition.index), each.committed);
      if (!position) co_return std::unexpected(position.error());
      positions[each.partition.index] = *position;
      const auto window =
          DecodeWindow(each.committed.metadata, dead_letters_.id, Offset(*position));
      if (!window) continue;
      const auto end =
          co_await ValidPosition(IdOf(each.partition.index),
                                 {.offset = window->end, .leader_epoch = window->leader_epoch});
      if (!end) co_return std::unexpected(end.error());
      if (Offset(*end) == window->end) windows_[each.partition.index] = *window;
    }
    co_return positions;
  }

  // After an unclean election, new dead letters can have offsets below the stored position.
  host::Task<Answer<int64_t>> ValidPosition(PartitionId id, coordinator::group::Committed stored) {
    const metadata::Partition* record = client_.image().partitions.Find(id);
    if (record == nullptr || stored.leader_epoch == kNoLeaderEpoch ||
        stored.leader_epoch >= record->leader_epoch) {
      co_return stored.offset.value();
    }
    node::v1::ReadDeadLettersRequest request;
    partition::PutId(id, &request);
    request.set_offset(stored.offset.value());
    request.set_ended_epoch(stored.leader_epoch.value());
    const auto end = co_await client_.Ask(record->leader, node::v1::NodeQueues::kReadDeadLetters,
                                          request, coordinator::Peers::kPatience);
    if (!end)
      co_return PartitionFailure(PlaceOf(dead_letters_.name, id.index.value()), end.error());
    co_return std::min(stored.offset.value(), end->next_offset());
  }

  host::Task<Answer<void>> Commit(coordinator::group::Commit commit) {
    // Another node may have gone on meanwhile, and this position would then move it back.
    if (CoordinatorEpoch() != coordinator_epoch_) {
      co_return Refuse(ErrorCode::kNotCoordinator, "the redrive's coordinator has changed");
    }
    // If it expired before the dead letters do, they would be sent again.
    if (!PLANTED_BUG("queues: a redrive's position expires")) commit.retention_ms = kUnlimited;
    const auto verdicts = co_await AskCoordinator(std::move(commit));
    Refusal refusal =
        verdicts ? Refusal{ErrorCode::kNone, "the commit was refused"} : verdicts.error();
    if (verdicts && !verdicts->empty()) refusal.code = verdicts->front();
    if (refusal.code == ErrorCode::kNone) co_return Answer<void>();
    if (refusal.code == ErrorCode::kUnknownMemberId) {
      refusal = {ErrorCode::kNonEmptyGroup, "it has members; stop them first"};
    }
    co_return Refuse(refusal.code, "the redrive cannot store its position in the group " +
                                       position_group_ + ": " + refusal.message);
  }

  // Reads once, sends what it finds, and stores the position.
  host::Task<Answer<void>> RedriveSome(RedriveRange& range) {
    const auto steps = co_await ReadSteps(range);
    if (!steps) co_return std::unexpected(steps.error());
    if (!is_dry_run_ && WindowOf(range) == nullptr) {
      const Answer<void> opened = co_await OpenWindow(range, *steps);
      if (!opened) co_return opened;
    }
    const int64_t from = range.next_offset();
    Answer<void> outcome;
    for (const RedriveStep& step : *steps) {
      if (step.destination) {
        if (has_advanced_ && !HasTime()) break;
        const Answer<void> sent = co_await Send(step, range);
        if (!sent && !IsTransient(sent.error().code) && step.redriven_count > 1) {
          // Halving finds the dead letter that is to blame, or the first that the target lacks.
          records_per_read_ = step.redriven_count / 2;
        } else if (!sent) {
          outcome = Stuck(range, sent.error());
        }
        if (!sent) break;
      }
      Advance(step, range);
    }
    if (is_dry_run_ || range.next_offset() == from) co_return outcome;
    const Answer<void> stored = co_await StorePosition(range);
    if (stored) co_return outcome;
    // Reported as progress, it would make the caller repeat the call without end.
    has_advanced_ = false;
    co_return stored;
  }

  // Null if none has the range's next offset.
  const RedriveWindow* WindowOf(const RedriveRange& range) const {
    const auto found = windows_.find(range.partition());
    return found != windows_.end() && Offset(range.next_offset()) < found->second.end
               ? &found->second
               : nullptr;
  }

  host::Task<Answer<void>> StorePosition(const RedriveRange& range) {
    coordinator::group::Committed position;
    position.offset = Offset(range.next_offset());
    position.leader_epoch = read_epoch_;
    position.topic = dead_letters_.id;
    if (const RedriveWindow* window = WindowOf(range))
      position.metadata = EncodeWindow(*window, position.topic, position.offset);
    coordinator::group::Commit commit;
    commit.offsets.push_back({{dead_letters_.name, range.partition()}, std::move(position)});
    return Commit(std::move(commit));
  }

  // `steps` are about to be sent.
  host::Task<Answer<void>> OpenWindow(const RedriveRange& range,
                                      const std::vector<RedriveStep>& steps) {
    const Answer<ProducerId> producer = co_await client_.NextProducerId();
    if (!producer) co_return std::unexpected(producer.error());
    const metadata::Partition* record = client_.image().partitions.Find(IdOf(range.partition()));
    int64_t count = 0;
    for (const RedriveStep& step : steps) count += step.redriven_count;
    // A later redrive with another limit must end its batch where this one does.
    const Offset end = count == records_left_ ? steps.back().next : SendableEnd(range);
    windows_[range.partition()] = {*producer, Offset(range.next_offset()), end,
                                   record != nullptr ? record->leader_epoch : read_epoch_};
    co_return co_await StorePosition(range);
  }

  Offset SendableEnd(const RedriveRange& range) const {
    const RedriveWindow* window = WindowOf(range);
    return std::min(
        Offset(range.end_offset()),
        window != nullptr ? window->end : Offset(range.next_offset()) + RedriveWindow::kOffsetsMax);
  }

  host::Task<Answer<std::vector<RedriveStep>>> ReadSteps(const RedriveRange& range) {
    node::v1::ReadDeadLettersRequest request;
    partition::PutId(IdOf(range.partition()), &request);
    request.set_offset(range.next_offset());
    auto read = co_await client_.Ask(peers_->LeaderOf(IdOf(range.partition())),
                                     node::v1::NodeQueues::kReadDeadLetters, request,
                                     coordinator::Peers::kPatience);
    if (!read) {
      co_return PartitionFailure(PlaceOf(dead_letters_.name, range.partition()), read.error());
    }
    response_.set_read_bytes(response_.read_bytes() + std::ssize(read->records()));
    const Bytes batches = Bytes::FromString(std::move(*read->mutable_records()));
    read_epoch_ = LastEpochIn(batches);
    const Offset end = std::min(Offset(read->next_offset()), SendableEnd(range));
    auto steps = co_await host::Computed(client_.host().work, [&] {
      return PlanRedrive(rules_, batches, Offset(range.next_offset()), end,
                         std::min(records_left_, records_per_read_));
    });
    if (!steps) co_return Stuck(range, steps.error());
    if (rules_.topics.empty() && steps->front().skipped_count > 0) {
      co_return Refuse(ErrorCode::kInvalidRequest,
                       "the queue has no topic to send its dead letters to: restore or create "
                       "their topic, let the queue read it, and redrive again");
    }
    co_return steps;
  }

  host::Task<Answer<void>> CheckSend(const RedriveStep& step) {
    const metadata::Image& image = client_.image();
    const metadata::Partition* record = image.partitions.Find(*step.destination);
    if (record == nullptr || record->leader == kNoNode) {
      co_return Refuse(ErrorCode::kLeaderNotAvailable, "the partition has no leader");
    }
    const partition::PartitionState target =
        broker::StateOf(image, *record, metadata::TopicConfigOf(image, step.destination->topic));
    const WallTime now = client_.host().clock.WallNow();
    const Answer<void> fits = co_await host::Computed(
        client_.host().work, [&] { return CheckAppend(target, step.batch, now); });
    if (!fits) co_return fits;
    co_return co_await client_.CheckRecords(*step.destination, step.batch);
  }

  host::Task<Answer<void>> Send(RedriveStep step, const RedriveRange& range) {
    if (is_dry_run_) co_return co_await CheckSend(step);
    const RedriveWindow& window = windows_.at(range.partition());
    const storage::ResumableBatch batch{.producer = window.producer,
                                        .first = window.EpochUpTo(Offset(range.next_offset())),
                                        .end = window.EpochUpTo(step.next),
                                        .bytes = step.batch};
    const Answer<void> appended = co_await storage::AppendOnce(client_, *step.destination, batch);
    if (!appended) co_return appended;
    response_.set_written_bytes(response_.written_bytes() + std::ssize(step.batch.view()));
    co_return Answer<void>();
  }

  void Advance(const RedriveStep& step, RedriveRange& range) {
    has_advanced_ = has_advanced_ || step.next.value() > range.next_offset();
    range.set_next_offset(step.next.value());
    records_left_ -= step.redriven_count;
    result().set_redriven_count(result().redriven_count() + step.redriven_count);
    result().set_skipped_count(result().skipped_count() + step.skipped_count);
  }

  std::unexpected<Refusal> Stuck(const RedriveRange& range, Refusal why) const {
    if (!IsTransient(why.code)) {
      why.message += "; to pass over it, run: weir group seek " + position_group_ + " --topic " +
                     dead_letters_.name + " --partition " + std::to_string(range.partition()) +
                     " --to " + std::to_string(range.next_offset() + 1);
    }
    return PartitionFailure("the dead letter at offset " + std::to_string(range.next_offset()) +
                                " in " + PlaceOf(dead_letters_.name, range.partition()) +
                                " cannot be sent",
                            why);
  }

  const storage::InternalClient& client_;
  coordinator::Peers* const peers_;
  coordinator::Desk* const desk_;
  const node::v1::NodeRedriveRequest& request_;
  const bool is_dry_run_;
  const metadata::Topic dead_letters_;
  const std::string position_group_;
  const LeaderEpoch coordinator_epoch_ = CoordinatorEpoch();
  const RedriveRules rules_;
  int64_t records_left_;
  int64_t records_per_read_ = kUnlimited;
  // By partition.
  std::map<int32_t, RedriveWindow> windows_;
  // Of the last batch that was read.
  LeaderEpoch read_epoch_ = kNoLeaderEpoch;
  Instant deadline_;
  bool has_advanced_ = false;
  node::v1::NodeRedriveResponse response_;
};

host::Task<Answer<node::v1::NodeRedriveResponse>> Redriver::Redrive(
    host::Caller /*caller*/, node::v1::NodeRedriveRequest request) {
  const std::string& queue = request.group_id();
  CO_RETURN_IF_ERROR(CheckGroupId(RedriveGroupOf(queue)));
  const auto id = TopicId::FromBytes(request.dead_letter_topic_id());
  const metadata::Topic* topic = id ? client_.image().topics.Find(*id) : nullptr;
  if (topic == nullptr) {
    co_return Refuse(ErrorCode::kUnknownTopicOrPartition, "the dead-letter topic does not exist");
  }
  std::shared_ptr<const void> lock;
  if (running_->contains(queue)) {
    co_return Refuse(ErrorCode::kOperationNotAttempted,
                     "another redrive of this queue is running; wait until it has ended");
  }
  if (!request.redrive().validate_only() && !PLANTED_BUG("queues: redrives overlap")) {
    running_->insert(queue);
    lock = {nullptr, [running = running_, queue](const void*) { running->erase(queue); }};
  }
  Call call(*this, request, *topic);
  co_return co_await call.Run();
}

}  // namespace weir::queues
