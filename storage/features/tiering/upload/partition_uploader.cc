// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/upload/partition_uploader.h"

#include <glog/logging.h>

#include <algorithm>
#include <chrono>
#include <utility>

#include "common/base/planted_bug.h"
#include "common/era/era.h"
#include "common/records/batch.h"
#include "storage/features/tiering/objects/unlisted_objects.h"
#include "storage/partition/words.h"

namespace weir::tier {
namespace {

// So that a busy partition is looked at a few times a second, and not after each append.
constexpr Duration kAppendDelay = std::chrono::milliseconds(100);
// So that a busy partition writes one manifest for several objects.
constexpr Duration kDraftInterval = std::chrono::milliseconds(500);
constexpr Duration kExpiryInterval = std::chrono::seconds(1);
constexpr Duration kIdleAfter = std::chrono::seconds(30);
// Nothing announces that the wall clock has jumped, or that the log has closed a segment.
constexpr Duration kReviewInterval = std::chrono::seconds(60);
// Nor that the clocks agree again, or that the log has deleted records.
constexpr Duration kPollInterval = std::chrono::seconds(2);

Refusal LeadershipLost() {
  return {ErrorCode::kNotLeaderOrFollower,
          "this node does not lead the partition any more, or its tiering was turned off"};
}

LocalLog LocalLogOf(partition::Partition& leader) {
  const log::Log* log = leader.log();
  // A log that was reopened takes every marker in it for committed, which holds only once the
  // leader knows its high watermark.
  const bool knows_stable_end =
      !log->transactions().has_any() || leader.offsets().All().has_value();
  const partition::Isolation isolation = PLANTED_BUG("tier: uploads pass the last stable offset")
                                             ? partition::Isolation::kUncommitted
                                             : partition::Isolation::kCommitted;
  return {.start = log->start(),
          .stable_end = knows_stable_end ? leader.readable().end(isolation) : log->start(),
          .high_watermark = leader.high_watermark(),
          .tail_from = [log](Offset from) {
            const log::Suffix suffix = log->SuffixFrom(from);
            return LogTail{suffix.bytes, suffix.bytes_min, suffix.closed_end, suffix.first};
          }};
}

// Of the batch at `offset`, or kNoTime.
host::Task<WallTime> ReadTimestamp(UploadServices& services, PartitionId id, LeaderEpoch epoch,
                                   Offset offset) {
  const auto slot = co_await services.scope.Await<UploadBudget::Granted>(
      [&](auto done) { services.slots.Acquire(1, std::move(done)); });
  const partition::Partition* leader = services.Leader(id, epoch);
  if (leader == nullptr) co_return kNoTime;
  log::Log& log = *leader->settled_log();
  const auto front = co_await services.scope.Await<Result<Bytes>>([&](auto done) {
    log.ReadWithin(offset, log.written(), records::kHeaderBytes, std::move(done));
  });
  if (!front) co_return kNoTime;
  const auto header = records::ParseHeader(front->view());
  co_return header ? header->max_timestamp : kNoTime;
}

}  // namespace

class PartitionUploader::HeldRewrite final : public Rewrite {
 public:
  explicit HeldRewrite(PartitionUploader& uploader)
      : host_(uploader.services_.env.host),
        names_(uploader.names_),
        hold_(std::make_shared<FloorHold>(names_)),
        wake_(uploader.lifetime_.Bind([&uploader] { uploader.Wake(); })),
        submit_(uploader.lifetime_.Bind([&uploader](std::optional<PendingReplacement>& pending) {
          uploader.replacements_.push_back(*std::exchange(pending, std::nullopt));
        })) {}
  ~HeldRewrite() override {
    // Unless a later commit was kept from raising the floor, an unused rewrite costs nothing.
    if (!is_used_ && names_->Floor({hold_->serial()}) == hold_->serial()) hold_->MarkCommitted();
    wake_();
  }

  ObjectId NextId() override {
    is_used_ = true;
    return names_->Next(host_.random.Next());
  }

  void Commit(Replacement replacement, Callback<void(Answer<void>)> done) override {
    is_used_ = true;
    std::optional pending(PendingReplacement{std::move(replacement), hold_, std::move(done)});
    submit_(pending);
    if (!pending) return wake_();
    partition::AnswerLater<Answer<void>>(host_.strand, std::move(pending->done),
                                         std::unexpected(LeadershipLost()));
  }

 private:
  const host::Host host_;
  const std::shared_ptr<ObjectNames> names_;
  const std::shared_ptr<FloorHold> hold_;
  // Both do nothing once the uploader is gone.
  Callback<void()> wake_;
  Callback<void(std::optional<PendingReplacement>&)> submit_;
  bool is_used_ = false;
};

PartitionUploader::PartitionUploader(UploadServices& services, const partition::Partition& leader,
                                     std::shared_ptr<const TopicPolicy> policy)
    : services_(services),
      id_(leader.id()),
      epoch_(leader.leading().value()),
      policy_(std::move(policy)),
      names_(std::make_shared<ObjectNames>(epoch_)),
      backlog_(leader.log()->end(), services.Now()),
      pipeline_(services, id_, epoch_, names_, [this] { Wake(); }),
      editor_(services, id_, epoch_, names_, pipeline_, [this] { Wake(); }),
      timer_(services.env.host.strand, [this] { Run(); }) {
  Wake();
}

PartitionUploader::~PartitionUploader() {
  RefuseRequests(LeadershipLost());
  services_.env.status.uploads.erase(id_);
}

void PartitionUploader::SetPolicy(std::shared_ptr<const TopicPolicy> policy) {
  const auto deletes = [](const TopicPolicy& of) {
    return !of.is_enabled && of.deletes_on_disable;
  };
  const partition::Partition* leader = services_.env.find(id_);
  if (!deletes(*policy)) {
    given_up_end_ = Offset(0);
  } else if (!deletes(*policy_) && leader != nullptr && leader->is_open()) {
    given_up_end_ = leader->log()->start();
  }
  policy_ = std::move(policy);
  Wake();
}

void PartitionUploader::HighWatermarkRaised(Offset high_watermark) {
  const Instant now = services_.Now();
  backlog_.Observe(high_watermark, now);
  WakeAt(now + kAppendDelay);
}

void PartitionUploader::Interrupt() {
  RefuseRequests(LeadershipLost());
  Wake();
}

void PartitionUploader::AdvanceStart(Offset start, Callback<void(Answer<void>)> done) {
  start_requests_.emplace(start, std::move(done));
  Wake();
}

std::unique_ptr<Rewrite> PartitionUploader::BeginRewrite() {
  return policy_->is_enabled ? BeginRepair() : nullptr;
}

std::unique_ptr<Rewrite> PartitionUploader::BeginRepair() {
  if (services_.ban || services_.Leader(id_, epoch_) == nullptr || !editor_.Sync() ||
      !editor_.remote().is_active) {
    return nullptr;
  }
  return std::make_unique<HeldRewrite>(*this);
}

std::shared_ptr<const void> PartitionUploader::UploadExactlyTo(Offset end) {
  planner_.FlushUntil(end);
  Wake();
  return HoldLimit(upload_limits_, end);
}

std::shared_ptr<const bool> PartitionUploader::HoldStart() {
  std::shared_ptr<bool> is_kept = are_start_limits_kept_.lock();
  if (is_kept == nullptr || !*is_kept)
    are_start_limits_kept_ = is_kept = std::make_shared<bool>(true);
  const auto hold = std::make_shared<std::pair<std::shared_ptr<const void>, std::shared_ptr<bool>>>(
      HoldLimit(start_limits_, RequestedStart()), is_kept);
  return {hold, is_kept.get()};
}

// An operator may be deleting records to free a disk that fills because the bucket is down.
Offset PartitionUploader::AllowedStart() {
  const Offset requested = RequestedStart();
  if (start_limits_.empty() || requested <= *start_limits_.begin()) return requested;
  const bool is_failing = services_.ban || services_.bucket_error() ||
                          pipeline_.backoff().error() || editor_.draft_backoff().error();
  if (!is_failing) {
    WakeAt(services_.Now() + kPollInterval);
    return *start_limits_.begin();
  }
  if (const auto is_kept = are_start_limits_kept_.lock()) *is_kept = false;
  return requested;
}

std::shared_ptr<const void> PartitionUploader::HoldLimit(std::multiset<Offset>& limits,
                                                         Offset limit) {
  auto release = [this, &limits, held = limits.insert(limit)](const void* /*nothing*/) {
    limits.erase(held);
    Wake();
  };
  return {nullptr, lifetime_.Bind(release)};
}

Offset PartitionUploader::RequestedStart() const {
  return start_requests_.empty() ? Offset(0) : start_requests_.rbegin()->first;
}

void PartitionUploader::SetDamaged(OffsetRanges damaged) {
  if (std::exchange(damaged_, damaged) != damaged) Wake();
}

void PartitionUploader::FinishDraining(int64_t generation) {
  drained_generation_ = generation;
  Wake();
}

void PartitionUploader::WakeAt(Instant at) {
  if (at >= wake_at_) return;
  wake_at_ = at;
  timer_.Set(at);
}

void PartitionUploader::Run() {
  wake_at_ = Instant::Never();
  partition::Partition* leader = services_.Leader(id_, epoch_);
  if (leader == nullptr) {
    const partition::Partition* busy = services_.env.find(id_);
    if (busy != nullptr && busy->leading() == epoch_) WakeAt(services_.Now() + kPollInterval);
    services_.env.status.uploads.erase(id_);
    return RefuseRequests(LeadershipLost());
  }
  const LocalLog log = LocalLogOf(*leader);
  backlog_.Observe(log.high_watermark, services_.Now());
  if (editor_.Sync()) {
    AnswerStartRequests();
    Advance(log);
  } else {
    RefuseRequests({ErrorCode::kKafkaStorageError, editor_.error()->message});
  }
  UpdateStatus(log);
}

void PartitionUploader::Advance(const LocalLog& log) {
  const metadata::RemoteLog& remote = editor_.remote();
  if (!remote.is_active) return Activate(log);
  backlog_.DropBelow(remote.end);
  DateInheritedRecords();
  Offset start = std::max({AllowedStart(), remote.start, given_up_end_});
  // The local log also begins later if records were deleted during the first commit.
  has_gap_ =
      remote.end < log.start && (IsRecovered() || (policy_->is_enabled && !remote.is_empty()));
  // A recovery has activated it, and could not know where it starts.
  if (has_gap_ && remote.is_empty() && editor_.root().activated_at == kNoTime) {
    if (!bucket_start_ && start < log.start) return FindBucketStart();
    start = std::max(start, std::min(log.start, bucket_start_.value_or(start)));
    if (start > remote.start) return StartCommit(log, start);
  }
  if (services_.ban || (!policy_->uploads && !has_gap_)) DropUploads();
  if (!MustDeactivate()) {
    const std::optional<WallTime> now = services_.env.clock.AgreedNow();
    log::RetentionRules retention = policy_->retention;
    retention.end = services_.env.find(id_)->retention_limit();
    ExpiryPlan expiry = PlanExpiry(retention, remote, editor_.root(), log, now);
    // What is old enough may still wait for the limit, whose rise nothing announces.
    if (retention.end != Offset::Max())
      expiry.expires_in = std::max(expiry.expires_in.value_or(kReviewInterval), kPollInterval);
    // The gap's records are younger than the objects, and nothing is known of their age yet.
    if (has_gap_) expiry = {.expiry = {.start = remote.start}, .start = remote.start};
    if (expiry.expires_in) WakeAt(services_.Now() + std::min(*expiry.expires_in, kReviewInterval));
    if (!now && policy_->retention.ms && remote.start < log.high_watermark) {
      WakeAt(services_.Now() + kPollInterval);
    }
    if (expiry.start > remote.start && IsDue(next_expiry_at_)) {
      start = std::max(start, expiry.start);
    }
    if (!services_.ban) WriteToBucket(log, expiry);
  }
  StartCommit(log, start);
  ReleaseMemoryWhenIdle();
}

// A recovery of older metadata can undo that tiering was turned on, and leave its objects behind.
void PartitionUploader::Activate(const LocalLog& log) {
  has_gap_ = false;
  const bool may_have_objects =
      policy_->is_enabled && !services_.ban && log.start > Offset(0) && IsRecovered();
  if (!may_have_objects) return StartCommit(log, log.start);
  if (!bucket_start_) return FindBucketStart();
  StartCommit(log, std::min(log.start, *bucket_start_));
}

void PartitionUploader::FindBucketStart() {
  if (services_.ban || WaitsFor(pipeline_.backoff()) || std::exchange(is_listing_, true)) return;
  auto listed = [this](const Result<Offset>& start) {
    is_listing_ = false;
    if (start) {
      bucket_start_ = *start;
      pipeline_.backoff().Clear();
    } else {
      services_.Failed(id_, pipeline_.backoff(), start.error());
    }
    Wake();
  };
  host::Spawn<Result<Offset>>(
      FindUnlistedStart(services_.scope.host(), services_.KeysOf(id_), editor_.root()),
      lifetime_.Bind(listed));
}

// The bucket may have objects that the metadata does not know.
bool PartitionUploader::IsRecovered() const {
  const era::Era era = std::min(era::Of(epoch_), era::Of(services_.env.image().index));
  return era::Of(editor_.root().floor.epoch) < era;
}

void PartitionUploader::WriteToBucket(const LocalLog& log, const ExpiryPlan& expiry) {
  if (has_gap_ && pipeline_.next() < log.start) {
    UploadGap(log.start);
  } else if (std::max(log.start, expiry.start) <= pipeline_.next()) {
    // Records that are about to expire are not worth an upload.
    StartUpload(log);
  }
  StartDraft(expiry);
}

void PartitionUploader::DateInheritedRecords() {
  if (std::exchange(has_dated_inherited_, true)) return;
  const Offset first = editor_.remote().end;
  if (first >= backlog_.inherited_end()) return;
  auto date = [this, root = editor_.root()](WallTime timestamp) {
    const WallTime now = services_.env.host.clock.WallNow();
    backlog_.DateInherited(services_.Now() - InheritedAge(root, timestamp, now));
    Wake();
  };
  host::Spawn<WallTime>(ReadTimestamp(services_, id_, epoch_, first), lifetime_.Bind(date));
}

void PartitionUploader::DropUploads() {
  const Refusal refusal{ErrorCode::kKafkaStorageError, "uploads have been stopped"};
  // Retention, compaction and repairs go on while copying is disabled.
  const bool drops_all = services_.ban || MustDeactivate();
  const auto is_repair = [](const auto& pending) { return pending.replacement.is_repair; };
  if (drops_all || !(policy_->is_enabled || std::ranges::all_of(replacements_, is_repair))) {
    RefuseReplacements(refusal);
  }
  const bool drops_draft = editor_.has_draft() && drops_all;
  if (!pipeline_.is_idle() || drops_draft) editor_.Discard(refusal);
  pipeline_.backoff().Clear();
}

void PartitionUploader::UploadGap(Offset end) {
  if (!pipeline_.can_cut() || WaitsFor(pipeline_.backoff())) return;
  LOG_EVERY_T(WARNING, 10) << "offsets " << pipeline_.next() << " to " << end - 1 << " of "
                           << services_.NameOf(id_)
                           << " are neither on disk nor in the remote log, as after a recovery of "
                           << "older metadata; looking for them in the bucket";
  pipeline_.Cut(end, policy_->object_bytes, policy_->object_bytes, editor_.remote());
}

void PartitionUploader::StartUpload(LocalLog log) {
  if (!upload_limits_.empty()) log.stable_end = std::min(log.stable_end, *upload_limits_.begin());
  const metadata::Partition* record = services_.env.image().partitions.Find(id_);
  is_moving_ = record != nullptr && !record->adding.empty();
  planner_.SetMoving(is_moving_, log.high_watermark);
  if (!pipeline_.can_cut()) return;
  const Instant now = services_.Now();
  const UploadPlan plan = planner_.Plan(*policy_, log, backlog_, pipeline_.next(),
                                        {now, services_.env.host.clock.WallNow()});
  if (!plan.limit) {
    pipeline_.backoff().Clear();
    if (plan.review_at != Instant::Never()) WakeAt(std::min(plan.review_at, now + kReviewInterval));
    return;
  }
  if (WaitsFor(pipeline_.backoff())) return;
  pipeline_.Cut(*plan.limit, plan.bytes, policy_->object_bytes, editor_.remote());
}

void PartitionUploader::StartDraft(const ExpiryPlan& expiry) {
  if (editor_.has_draft()) return;
  if (!pipeline_.has_uploaded() && !expiry.drops_objects && replacements_.empty()) {
    return editor_.draft_backoff().Clear();
  }
  if (WaitsFor(editor_.draft_backoff())) return;
  const bool is_awaited = !replacements_.empty() || is_moving_ || !upload_limits_.empty();
  if (!is_awaited && !IsDue(next_draft_at_)) return;
  next_draft_at_ = services_.Now() + kDraftInterval;
  std::optional<PendingReplacement> replacement;
  if (!replacements_.empty()) {
    replacement.emplace(std::move(replacements_.front()));
    replacements_.erase(replacements_.begin());
  }
  editor_.BeginDraft(expiry.expiry, std::move(replacement));
  // It has refused the replacement.
  if (!editor_.has_draft()) Wake();
}

bool PartitionUploader::MustDeactivate() const {
  const metadata::RemoteLog& remote = editor_.remote();
  if (policy_->is_enabled || !remote.is_active || has_gap_) return false;
  return editor_.root().is_draining ? drained_generation_ == remote.generation : remote.is_empty();
}

Marks PartitionUploader::WantedMarks(const LocalLog& log) const {
  const metadata::RemoteLog& remote = editor_.remote();
  OffsetRanges damaged = damaged_.value_or(editor_.root().damaged);
  // The mark keeps the local copies until a repair has verified their objects.
  if (IsRecovered() && log.start < remote.end) AddRange(damaged, {log.start, remote.end});
  return {Overlapping(std::move(damaged), {remote.start, remote.end}),
          !policy_->is_enabled && !has_gap_};
}

void PartitionUploader::StartCommit(const LocalLog& log, Offset start) {
  if (editor_.has_proposal()) return WakeAt(editor_.RepeatProposal());
  const metadata::RemoteLog& remote = editor_.remote();
  const bool is_off = !policy_->is_enabled && !remote.is_active;
  if ((MustDeactivate() && start <= remote.start) || (is_off && names_->CanReportGarbage())) {
    // The local log's start is about to count, and must not bring deleted records back.
    if (log.start < remote.start) return WakeAt(services_.Now() + kPollInterval);
    if (!WaitsFor(editor_.commit_backoff())) editor_.ProposeDeactivation();
    return;
  }
  const bool has_new_marks =
      WantedMarks(log) != Marks{editor_.root().damaged, editor_.root().is_draining};
  // A floor of this era spares the next leaders their search of the bucket.
  const bool ends_recovery = remote.end >= log.start && !services_.ban &&
                             era::Of(editor_.root().floor.epoch) < era::Of(epoch_);
  const bool is_due = remote.is_active ? start > remote.start || has_new_marks || ends_recovery ||
                                             editor_.is_draft_written() || MustReportGarbage()
                                       : policy_->is_enabled && !services_.ban;
  if (!is_due) return editor_.commit_backoff().Clear();
  if (WaitsFor(editor_.commit_backoff())) return;
  if (start > remote.start) next_expiry_at_ = services_.Now() + kExpiryInterval;
  // The floor of an earlier era tells the next leader too that the bucket has more.
  const bool keeps_floor = IsRecovered() && std::max(start, editor_.next_end()) < log.start;
  editor_.Propose(start, keeps_floor ? kNoTime : CompleteUntil(std::max(start, editor_.next_end())),
                  WantedMarks(log), keeps_floor);
}

// Otherwise the next commit reports it.
bool PartitionUploader::MustReportGarbage() const {
  return names_->CanReportGarbage() && !services_.ban && !has_gap_ && pipeline_.is_idle() &&
         !pipeline_.backoff().error() && !editor_.has_draft() && !editor_.draft_backoff().error();
}

WallTime PartitionUploader::CompleteUntil(Offset end) const {
  const Instant now = services_.Now();
  const std::optional<Instant> until = backlog_.CompleteUntil(end, now);
  if (!until) return kNoTime;
  const auto age = std::chrono::ceil<std::chrono::milliseconds>(now - *until);
  return {services_.env.host.clock.WallNow().ms - age.count()};
}

bool PartitionUploader::IsDue(Instant at) {
  if (at <= services_.Now()) return true;
  WakeAt(at);
  return false;
}

bool PartitionUploader::WaitsFor(const Backoff<Error>& backoff) {
  return backoff.error() && !IsDue(backoff.retry_at());
}

void PartitionUploader::ReleaseMemoryWhenIdle() {
  if (!pipeline_.is_idle() || editor_.has_draft()) {
    idle_at_ = services_.Now() + kIdleAfter;
  } else if (IsDue(idle_at_)) {
    idle_at_ = Instant::Never();
    pipeline_.ReleaseMemory();
    editor_.ReleaseMemory();
  }
}

void PartitionUploader::AnswerStartRequests() {
  const metadata::RemoteLog& remote = editor_.remote();
  while (!start_requests_.empty()) {
    const auto first = start_requests_.begin();
    if (remote.is_active && first->first > remote.start) return;
    partition::AnswerLater(services_.env.host.strand, std::move(first->second),
                           remote.is_active ? Answer<void>() : std::unexpected(LeadershipLost()));
    start_requests_.erase(first);
  }
  if (!remote.is_active) RefuseReplacements(LeadershipLost());
}

void PartitionUploader::RefuseReplacements(const Refusal& refusal) {
  for (PendingReplacement& pending : std::exchange(replacements_, {})) {
    partition::AnswerLater<Answer<void>>(services_.env.host.strand, std::move(pending.done),
                                         std::unexpected(refusal));
  }
}

void PartitionUploader::RefuseRequests(const Refusal& refusal) {
  editor_.Discard(refusal);
  RefuseReplacements(refusal);
  for (auto& [start, done] : std::exchange(start_requests_, {})) {
    partition::AnswerLater<Answer<void>>(services_.env.host.strand, std::move(done),
                                         std::unexpected(refusal));
  }
}

void PartitionUploader::UpdateStatus(const LocalLog& log) {
  const metadata::RemoteLog& remote = editor_.remote();
  if (!policy_->is_enabled && !remote.is_active) {
    services_.env.status.uploads.erase(id_);
    return;
  }
  UploadStatus& status = services_.env.status.uploads[id_];
  const Offset first = std::max(log.start, pipeline_.first());
  status.pending_bytes = static_cast<int64_t>(log.tail_from(first).bytes);
  status.pending_since.reset();
  if (policy_->uploads && first < log.stable_end)
    status.pending_since = backlog_.CommittedAt(first);
  status.error = pipeline_.backoff().error() ? pipeline_.backoff().error() : editor_.error();
  // It may be waiting for memory behind partitions whose uploads fail.
  if (!status.error && !pipeline_.is_idle()) status.error = services_.bucket_error();
  if (services_.ban) status.error = services_.ban;
}

}  // namespace weir::tier
