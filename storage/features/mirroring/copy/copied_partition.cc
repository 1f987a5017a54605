// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/copy/copied_partition.h"

#include <glog/logging.h>

#include <algorithm>
#include <chrono>
#include <variant>
#include <vector>

#include "common/metadata/route.h"
#include "common/metadata/topic_config.h"
#include "common/records/batch.h"
#include "storage/features/mirroring/core/control_batches.h"
#include "storage/features/mirroring/core/filters.h"
#include "storage/features/mirroring/core/lag_caveats.h"
#include "storage/log/format/identifier.h"

namespace weir::mirror {
namespace {

constexpr Duration kControllerWait = std::chrono::seconds(1);
constexpr Duration kDeletionTimeout = std::chrono::seconds(10);

std::vector<records::ProducerLife> OpenTransactionsOf(const log::Log& log) {
  std::vector<records::ProducerLife> open;
  for (const auto& [producer, transaction] : log.transactions().facts().open) {
    open.push_back({producer, transaction.epoch});
  }
  return open;
}

LeaderEpoch LastEpochOf(const partition::Partition& led) {
  const metadata::RemoteLog* remote = led.remote_log();
  return led.log()->epochs().latest().value_or(remote != nullptr ? remote->last_epoch
                                                                 : kNoLeaderEpoch);
}

Offset CopiedEndOf(const log::Log& log, LeaderEpoch first_local_epoch) {
  const auto& runs = log.epochs().runs();
  const auto local =
      std::ranges::lower_bound(runs, first_local_epoch, {}, &log::LeaderEpochs::Run::epoch);
  return local == runs.end() ? log.end() : local->start;
}

}  // namespace

CopiedPartition::CopiedPartition(const Link& link, FindingQueue& findings, const PartitionId& id)
    : link_(link),
      core_(*link.core),
      findings_(findings),
      id_(id),
      name_{core_.image().topics.Find(id.topic)->name, id.index.value()},
      control_(core_.host.clock.Now()) {}

partition::Partition* CopiedPartition::Led() const {
  partition::Partition* held = core_.partitions->Find(id_);
  const metadata::Partition* record = core_.image().partitions.Find(id_);
  const bool leads = held != nullptr && record != nullptr && held->leading() == leader_epoch() &&
                     record->leader_epoch == leader_epoch() && held->settled_log() != nullptr;
  return leads && held->state().is_mirrored ? held : nullptr;
}

void CopiedPartition::Review(bool is_changed) {
  const metadata::Image& image = core_.image();
  const metadata::Mirror* mirror = link_.mirror();
  const metadata::MirroredTopic* topic = image.mirrored_topics.Find(id_.topic);
  const metadata::Partition* record = image.partitions.Find(id_);
  if (mirror == nullptr || topic == nullptr || record == nullptr) return control_.Unassign();
  const metadata::MirroredPartition* stored = image.mirrored_partitions.Find(id_);
  rules_.stored = stored != nullptr ? *stored : metadata::MirroredPartition();
  rules_.mirrored_since = topic->mirrored_since;
  rules_.never_caught_up = topic->caught_up_at == topic->mirrored_since;
  if (std::exchange(is_paused_, mirror->is_paused)) resumed_at_ = core_.host.clock.WallNow();
  control_.Assign({record->leader_epoch, *topic, rules_.stored, mirror->is_paused});
  copy_.recovery_point().RaiseTo(topic->caught_up_at);
  if (is_changed) {
    const metadata::TopicConfig config = metadata::TopicConfigOf(image, id_.topic);
    rules_.delete_retention_ms = config.delete_retention_ms;
    rules_.is_compacted = config.is_compacted;
    rules_.skips_expired = SkipsExpired(link_.spec, name_.topic);
    control_.RetryAt({});
  }
  if (!CurrentProblem()) control_.NoteUntroubled(core_.host.clock.Now());
  if (control_.must_report_divergence()) ReportDivergence();

  partition::Partition* led = Led();
  if (led == nullptr) return;
  if (rules_.stored.truncate_to) return ReviewTruncation(*led);
  if (control_.must_seal()) Seal(*led);
  HighWatermarkRaised(led->high_watermark());
  FollowLogStart(*led);
  led->LimitRetention(FollowsRetention(link_.spec, name_.topic) ? copy_.source_start()
                                                                : Offset::Max());
}

void CopiedPartition::ReviewTruncation(const partition::Partition& led) {
  if (led.state().truncate_to != rules_.stored.truncate_to || !led.IsFollowedByAll()) return;
  // Once the log has grown again, in the source's epochs, a route could not see the truncation.
  for (const auto& [name, route] : core_.image().routes) {
    if (route.source == name_.topic && !led.HasCheckpoint(route.created_in)) return;
  }
  Finding finding;
  finding.set_truncated(true);
  findings_.Add(id_, leader_epoch(), std::move(finding));
}

// No client writes until the topic is promoted, so a second reset forgets nothing that matters.
void CopiedPartition::Seal(partition::Partition& led) {
  const log::Log& log = *led.log();
  if (log.end() > Offset(0)) {
    const Bytes batches = SealingBatches(OpenTransactionsOf(log), log.end(), leader_epoch(),
                                         core_.host.clock.WallNow());
    if (const auto appended = led.AppendMirrored(batches); !appended) {
      return Fail({Causes::CAUSE_LOCAL, appended.error().message});
    }
  }
  control_.Sealed(log.end());
}

// The markers may be an earlier leader's, and in a closed segment.
void CopiedPartition::CountAborts(const partition::Partition& led) {
  log::Log& log = *led.settled_log();
  const Offset from = std::max(CopiedEndOf(log, rules_.stored.first_local_epoch), log.start());
  if (from >= log.end()) return control_.EndCount(leader_epoch(), 0);
  auto count = [this,
                epoch = leader_epoch()](const Result<std::vector<log::AbortedTransaction>>& found) {
    control_.EndCount(epoch,
                      found ? std::optional(static_cast<int32_t>(found->size())) : std::nullopt);
  };
  log.FindAborted(from, log.end(), lifetime_.Bind(count));
}

void CopiedPartition::FollowLogStart(partition::Partition& led) {
  if (led.log_start() >= first_start_) first_start_ = Offset(0);
  if (is_deleting_ || !is_copying()) return;
  Offset start = link_.spec.follow_deletions() ? copy_.source_start() : first_start_;
  // An earlier leader may have copied the first batch, and not moved the start.
  const auto& runs = led.log()->epochs().runs();
  if (led.log()->start() == Offset(0) && !runs.empty()) {
    start = std::max(start, std::min(runs.front().start, copy_.source_start()));
  }
  start = std::min(start, led.high_watermark());
  if (start <= led.log_start()) return;
  is_deleting_ = true;
  led.DeleteRecords(start, kDeletionTimeout,
                    lifetime_.Bind([this](const Answer<Offset>&) { is_deleting_ = false; }));
}

bool CopiedPartition::HighWatermarkRaised(Offset high_watermark) {
  const bool has_waited = awaits_followers();
  control_.Committed(high_watermark);
  if (is_copying()) AdvanceRecoveryPoint(high_watermark);
  if (const partition::Partition* led = is_copying() ? nullptr : Led()) {
    if (control_.BeginCount(high_watermark)) CountAborts(*led);
  }
  // A promotion may follow before the next tick.
  if (partition::Partition* led = first_start_ > Offset(0) ? Led() : nullptr) FollowLogStart(*led);
  return has_waited && !awaits_followers();
}

void CopiedPartition::AdvanceRecoveryPoint(Offset high_watermark) {
  if (!copy_.MustRecordEmptySource(rules_)) {
    return copy_.recovery_point().ObserveCommit(high_watermark);
  }
  const Instant now = core_.host.clock.Now();
  if (now < report_empty_at_) return;
  report_empty_at_ = now + kControllerWait;
  Finding finding;
  finding.mutable_skip();
  findings_.Add(id_, leader_epoch(), std::move(finding));
}

std::optional<CopiedPartition::Position> CopiedPartition::position() const {
  const partition::Partition* led = Led();
  if (led == nullptr) return std::nullopt;
  const Offset end = led->log()->end();
  return Position{leader_epoch(), end, LastEpochOf(*led), copy_.FetchOffset(end)};
}

void CopiedPartition::CompareLastBatch(const Position& from, std::string source_header,
                                       Callback<void()> agrees) {
  if (!IsAt(from)) return;
  log::Log& log = *Led()->settled_log();
  if (log.start() == log.end()) return agrees();
  if (log.written() < log.end())
    return Fail({Causes::CAUSE_LOCAL, "its last batch is not written yet"});
  auto compare = [this, from, there = std::move(source_header),
                  agrees = std::move(agrees)](const Result<Bytes>& here) mutable {
    if (!here) return Fail({Causes::CAUSE_LOCAL, here.error().message});
    if (!IsAnotherBatch(here->view(), there)) return agrees();
    Diverged(from, "the source has another batch than the copy before offset " +
                       std::to_string(from.log_end.value()));
  };
  log.ReadWithin(log.end() - int64_t{1}, log.end(), records::kHeaderBytes,
                 lifetime_.Bind(std::move(compare)));
}

bool CopiedPartition::IsAt(const Position& from) const {
  const std::optional<Position> now = position();
  return is_copying() && now && now->leader_epoch == from.leader_epoch &&
         now->log_end == from.log_end;
}

void CopiedPartition::Take(const Position& from, const Inspection& inspection,
                           const SourceLog& source, WallTime sent_at,
                           const std::shared_ptr<const void>& memory) {
  if (!IsAt(from)) return;
  // Another leader of the source may begin earlier. What the fetch has passed over is no gap.
  if (from.fetch_offset > std::max(from.log_end, source.start)) {
    return copy_.SetSourceStart(source.start);
  }
  partition::Partition& led = *Led();
  LocalLog log{from.log_end, leader_epoch(), from.last_epoch};
  if (source.start > log.end || inspection.has_gaps) {
    log.open_transactions = OpenTransactionsOf(*led.log());
    log.largest_timestamp = led.log()->SuffixFrom(log.end - int64_t{1}).first.largest;
  }
  const Step step = copy_.Decide(inspection, source, log, rules_, sent_at);
  Finding finding;
  if (const auto* append = std::get_if<Append>(&step)) {
    if (log.end == Offset(0)) first_start_ = source.start;
    AppendRuns(led, *append, memory);
  } else if (const auto* raise = std::get_if<RaiseEpoch>(&step)) {
    finding.set_source_epoch(raise->source_epoch.value());
    AwaitController(std::move(finding), "raise the partition's leader epoch");
  } else if (const auto* skip = std::get_if<Skip>(&step)) {
    RecordGap(led, *skip);
  } else if (const auto& problem = std::get<Problem>(step);
             problem.cause == Causes::CAUSE_DIVERGED) {
    Diverged(from, problem.message);
  } else {
    Fail(problem);
  }
}

// The source goes on deleting while the replicas truncate to a gap's start. If each wider gap
// needed another truncation, the copy might never catch the source's log start offset.
void CopiedPartition::RecordGap(const partition::Partition& led, const Skip& gap) {
  const bool is_extension =
      rules_.stored.gap_start == gap.start && rules_.stored.gap_end > gap.start;
  if (is_extension && !led.IsFollowedByAll()) {
    return Fail({Causes::CAUSE_LOCAL, "it waits until every replica follows its leader",
                 "start the nodes that have its replicas, or reassign it"});
  }
  LOG(WARNING) << "mirror " << link_.name << " skips the offsets from " << gap.start << " up to "
               << gap.end << " of " << name_.topic << '-' << name_.partition
               << ", which the source has deleted";
  Finding finding;
  finding.mutable_skip()->set_start(gap.start.value());
  finding.mutable_skip()->set_end(gap.end.value());
  finding.mutable_skip()->set_is_extension(is_extension);
  AwaitController(std::move(finding), "record the skipped offsets");
}

void CopiedPartition::Postpone(const SourceLog& source, WallTime sent_at, Problem problem) {
  if (is_copying()) {
    copy_.SetSourceStart(source.start);
    copy_.recovery_point().ObserveSource(source.high_watermark, source.leader_epoch, sent_at);
  }
  Fail(std::move(problem));
}

void CopiedPartition::AppendRuns(partition::Partition& led, const Append& append,
                                 const std::shared_ptr<const void>& memory) {
  for (const Bytes& run : append.runs) {
    Answer<void> appended = core_.partitions->AdmitAppend(id_, log::StoredSizeOf(run.view()));
    if (appended) appended = led.AppendMirrored(run, memory);
    if (!appended) return Fail({Causes::CAUSE_LOCAL, appended.error().message});
    control_.Appended(led.log()->end(), run.size(), core_.host.clock.Now());
  }
  control_.Succeed();
  HighWatermarkRaised(led.high_watermark());
}

void CopiedPartition::OutOfRange(const Position& from, Offset source_start, Offset source_end) {
  if (!IsAt(from)) return;
  if (source_end < from.log_end) {
    return Diverged(from, "the source's log ends at offset " + std::to_string(source_end.value()) +
                              ", and the copy at " + std::to_string(from.log_end.value()));
  }
  copy_.SetSourceStart(source_start);
  if (copy_.FetchOffset(from.log_end) != from.fetch_offset) return;
  Fail({Causes::CAUSE_SOURCE_UNAVAILABLE, "the source refuses offset " +
                                              std::to_string(from.fetch_offset.value()) +
                                              ", although it says that it has it"});
}

// It is stored, because a source without epochs may soon be long enough to look right again.
void CopiedPartition::Diverged(const Position& from, const std::string& message) {
  if (!IsAt(from)) return;
  LOG(ERROR) << "mirror " << link_.name << " stops copying " << name_.topic << '-'
             << name_.partition << ": " << message;
  control_.Diverge();
  ReportDivergence();
}

void CopiedPartition::ReportDivergence() {
  Finding finding;
  finding.set_diverged(true);
  findings_.Add(id_, leader_epoch(), std::move(finding));
}

void CopiedPartition::AwaitController(Finding finding, const std::string& purpose) {
  findings_.Add(id_, leader_epoch(), std::move(finding));
  const std::string& error = findings_.error();
  Fail({Causes::CAUSE_LOCAL,
        "it waits for the controller to " + purpose + (error.empty() ? "" : ": " + error)});
  control_.RetryAt(core_.host.clock.Now() + kControllerWait);
}

void CopiedPartition::Fail(Problem problem) {
  control_.Fail(std::move(problem), core_.host.clock.Now());
}

std::optional<Problem> CopiedPartition::CurrentProblem() const {
  const partition::Partition* led = Led();
  return control_.CurrentProblem(led != nullptr && led->state().assignment.IsUnderMinIsr());
}

std::optional<admin::v1::MirrorProblem> CopiedPartition::DescribeProblem() const {
  const std::optional<Problem> problem = CurrentProblem();
  if (!problem) return std::nullopt;
  const Instant since = control_.troubled_since();
  auto described = MessageOf(*problem, link_.name, name_.topic, core_.host.clock.Now() - since);
  described.set_partition(name_.partition);
  return described;
}

node::v1::CopyStatus CopiedPartition::Status() const {
  node::v1::CopyStatus status;
  status.set_topic_id(id_.topic.ToBytes());
  admin::v1::MirrorPartition& out = *status.mutable_partition();
  const partition::Partition* led = Led();
  const Offset high_watermark = led != nullptr ? led->high_watermark() : Offset(-1);
  const RecoveryPoint& point = copy_.recovery_point();
  out.set_partition(id_.index.value());
  out.set_high_watermark(high_watermark.value());
  out.set_source_high_watermark(point.source_end().value_or(Offset(-1)).value());
  out.set_lag(led != nullptr ? copy_.Lag(high_watermark).value_or(-1) : -1);
  out.set_lag_ms(std::max<int64_t>(0, core_.host.clock.WallNow().ms - point.confirmed_time().ms));
  out.set_skipped_offsets(rules_.stored.skipped_offsets);
  out.set_copied_end_offset(-1);
  status.set_caught_up_at_ms(point.confirmed_time().ms);
  status.set_log_end(led != nullptr ? led->log()->end().value() : -1);
  if (auto problem = DescribeProblem()) *out.mutable_problem() = *std::move(problem);
  if (led == nullptr) return status;
  if (point.source_end())
    status.set_deleted_offsets(std::max<int64_t>(led->log_start() - copy_.source_start(), 0));
  const log::Log& log = *led->log();
  out.set_open_transactions(static_cast<int32_t>(log.transactions().facts().open.size()));
  if (out.lag() >= 0) {
    AddLagCaveats(
        {.age_ms = std::max<int64_t>(core_.host.clock.WallNow().ms - point.observed_at().ms, 0),
         .is_paused = is_paused_,
         .is_interrupted = out.has_problem() || point.observed_at() < resumed_at_},
        out);
  }
  const std::optional<int32_t> aborted_count = control_.aborted_count();
  if (!aborted_count) return status;

  const Offset copied_end = CopiedEndOf(log, rules_.stored.first_local_epoch);
  status.set_is_sealed(true);
  out.set_copied_end_offset(copied_end.value());
  out.set_lag(copy_.Lag(copied_end).value_or(-1));
  out.set_open_transactions(*aborted_count);
  return status;
}

}  // namespace weir::mirror
