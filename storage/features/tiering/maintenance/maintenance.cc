// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/maintenance/maintenance.h"

#include <glog/logging.h>

#include <algorithm>
#include <iterator>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/planted_bug.h"
#include "common/host/deadline_timer.h"
#include "common/metadata/tiering.h"
#include "storage/features/tiering/core/root.h"
#include "storage/features/tiering/maintenance/backup_guard.h"
#include "storage/features/tiering/maintenance/backup_retention.h"
#include "storage/features/tiering/maintenance/core/schedule.h"
#include "storage/features/tiering/maintenance/standby_backups.h"
#include "storage/features/tiering/maintenance/sweeper.h"
#include "storage/features/tiering/stored_backup/backup_objects.h"
#include "storage/features/tiering/stored_backup/topic_restore_marker.h"

namespace weir::tier {
namespace {

// Logs a failure once, however often it is retried.
void RecordOutcome(std::optional<Error>& last, const Result<void>& outcome, std::string_view what) {
  if (!outcome && !last) LOG(WARNING) << what << ": " << outcome.error();
  last = outcome ? std::nullopt : std::optional(outcome.error());
}

OffsetRanges DamageOf(const metadata::RemoteLog& log) {
  return DecodeRoot(log.root).value_or(Root()).damaged;
}

}  // namespace

class Maintenance::Rounds {
 public:
  explicit Rounds(const Parts& parts);
  ~Rounds() { parts_.status.maintenance.reset(); }

  void FollowSettings();
  void BackUpAfterRepairs();
  void BackUpNow(BackupCallback done);
  // Fails the requests that wait for a backup.
  void Resign();
  RemoteScrubber& scrubber() { return scrubber_; }

 private:
  void WakeSoon() { timer_.Set(parts_.host.clock.Now()); }
  void RequestBackup();
  void Wake();
  void Respond(const Result<WrittenBackup>& outcome);
  // Returns the time of the backup from which the next one is scheduled.
  host::Task<Result<WallTime>> BackUpIfDue(bool is_requested);
  host::Task<Result<SweepRound>> PrepareSweep(std::vector<BackupName> backups);
  host::Task<void> SweepAfterGrace(SweepRound round, BackupName written);
  MaintenanceStatus& status() { return *parts_.status.maintenance; }

  const Parts& parts_;
  MaintenanceSchedule schedule_;
  RemoteScrubber scrubber_;
  BackupRetention retention_;
  Sweeper sweeper_;
  PersistentMap<PartitionId, metadata::RemoteLog> remote_logs_ =
      parts_.metadata.image().remote_logs;
  // Set while the newest backups are requested ones, which do not postpone the schedule.
  std::optional<WallTime> last_scheduled_at_;
  bool is_backup_requested_ = false;
  // Operators' requests for the running backup, and for the next one.
  std::vector<BackupCallback> running_requests_;
  std::vector<BackupCallback> next_requests_;
  bool is_backing_up_ = false;
  bool is_sweeping_ = false;
  host::DeadlineTimer timer_;
  // Of the sweep alone, so that a shorter loss window can cut its grace period short.
  std::unique_ptr<TaskScope> sweep_scope_;
  TaskScope scope_;
};

Maintenance::Rounds::Rounds(const Parts& parts)
    : parts_(parts),
      schedule_(metadata::LossWindowOf(parts.metadata.image())),
      scrubber_(parts.host, parts.metadata, parts.status, [this] { RequestBackup(); }),
      sweeper_(std::bind_front(&ClaimMonitor::Verify, &parts.claim),
               std::bind_front(&RemoteScrubber::Inspect, &scrubber_)),
      timer_(parts.host.strand, [this] { Wake(); }),
      scope_(parts.host) {
  parts_.status.maintenance.emplace().since = parts_.host.clock.Now();
  WakeSoon();
}

void Maintenance::Rounds::FollowSettings() {
  const MaintenanceSchedule schedule(metadata::LossWindowOf(parts_.metadata.image()));
  if (std::exchange(schedule_, schedule) == schedule) return;
  sweep_scope_.reset();
  is_sweeping_ = false;
  WakeSoon();
}

// A repair uploads under new keys, so earlier backups still refer to the damaged objects.
void Maintenance::Rounds::BackUpAfterRepairs() {
  const auto changed = [this](const PartitionId&, const metadata::RemoteLog* was,
                              const metadata::RemoteLog* is) {
    if (was == nullptr || is == nullptr) return;
    for (const OffsetRange& range : DamageOf(*was)) {
      if (!Covers(DamageOf(*is), range)) RequestBackup();
    }
  };
  const auto before = std::exchange(remote_logs_, parts_.metadata.image().remote_logs);
  decltype(remote_logs_)::Diff(before, remote_logs_, changed);
}

void Maintenance::Rounds::RequestBackup() {
  is_backup_requested_ = true;
  WakeSoon();
}

void Maintenance::Rounds::BackUpNow(BackupCallback done) {
  next_requests_.push_back(std::move(done));
  RequestBackup();
}

void Maintenance::Rounds::Resign() {
  std::ranges::move(std::exchange(next_requests_, {}), std::back_inserter(running_requests_));
  Respond(Fail(Error::Kind::kUnavailable, "this node has stopped maintaining the bucket"));
}

void Maintenance::Rounds::Respond(const Result<WrittenBackup>& outcome) {
  for (BackupCallback& done : std::exchange(running_requests_, {})) {
    parts_.host.strand.Post([done = std::move(done), outcome]() mutable { done(outcome); });
  }
}

void Maintenance::Rounds::Wake() {
  if (std::exchange(is_backing_up_, true)) return;
  const bool is_requested = std::exchange(is_backup_requested_, false);
  running_requests_ = std::exchange(next_requests_, {});
  host::Spawn<Result<WallTime>>(
      BackUpIfDue(is_requested), [this, is_requested](Result<WallTime> last) {
        is_backing_up_ = false;
        RecordOutcome(status().backup_error, last ? Result<void>() : std::unexpected(last.error()),
                      "cannot back up the metadata to the bucket");
        if (!last) Respond(std::unexpected(last.error()));
        if (!last && is_requested) is_backup_requested_ = true;
        if ((last && is_backup_requested_) || !next_requests_.empty()) return WakeSoon();
        const Duration delay = last ? schedule_.UntilBackup(*last, parts_.host.clock.WallNow())
                                    : schedule_.retry_delay;
        timer_.Set(parts_.host.clock.Now() + delay);
      });
}

// The schedule comes from the bucket, so it survives restarts and changes of the node.
host::Task<Result<WallTime>> Maintenance::Rounds::BackUpIfDue(bool is_requested) {
  const metadata::BucketClaim claim = parts_.metadata.image().bucket;
  auto backups = co_await ListBackups(scope_.store(), claim.origin);
  if (!backups) co_return std::unexpected(backups.error());
  retention_.NoteBackups(*backups);
  if (!backups->empty()) {
    const BackupName& newest = backups->back();
    status().backed_up_at = newest.taken_at;
    const WallTime last = last_scheduled_at_.value_or(newest.taken_at);
    const Duration wait = schedule_.UntilBackup(last, parts_.host.clock.WallNow());
    if (!is_requested && newest.IsOf(claim) && wait > Duration()) co_return last;
    if (is_requested) last_scheduled_at_ = last;
  }
  scrubber_.InspectDamaged();
  // A new scrub would replace the result that somebody is waiting for.
  if (!is_requested) scrubber_.StartIfDue(schedule_.listing_interval);
  auto owned = co_await parts_.claim.Verify(scope_.store());
  if (!owned) co_return std::unexpected(owned.error());
  // A backup is written even if no sweep can follow it.
  auto round = co_await PrepareSweep(*backups);
  if (!round) {
    RecordOutcome(status().sweep_error, std::unexpected(round.error()), "cannot sweep the bucket");
  }
  const auto written = co_await parts_.write_backup(scope_);
  if (!written) co_return std::unexpected(written.error());
  status().backed_up_at = written->name.taken_at;
  Respond(written);
  retention_.NoteRegistrations(RegisteredBackups(parts_.metadata.image()));
  if (round && !std::exchange(is_sweeping_, true)) {
    sweep_scope_ = std::make_unique<TaskScope>(parts_.host);
    host::Spawn(SweepAfterGrace(std::move(*round), written->name));
  }
  if (!is_requested) last_scheduled_at_.reset();
  co_return last_scheduled_at_.value_or(written->name.taken_at);
}

// All listings precede the barrier, so the image is at least as new as what they show.
host::Task<Result<SweepRound>> Maintenance::Rounds::PrepareSweep(std::vector<BackupName> backups) {
  const ClusterId origin = parts_.metadata.image().bucket.origin;
  auto topics = co_await ListTopicFolders(scope_.store(), origin);
  if (!topics) co_return std::unexpected(topics.error());
  // A restore writes its marker before it fills a folder, and deletes it after the topic exists.
  const auto restores = co_await ListTopicRestores(scope_.store(), origin);
  if (!restores) co_return std::unexpected(restores.error());
  for (const TopicRestoreMarker& marker : *restores) std::erase(*topics, marker.copy);
  const auto caught_up = co_await scope_.Await<Result<void>>(
      [&](auto done) { parts_.metadata.catch_up(std::move(done)); });
  if (!caught_up) co_return std::unexpected(caught_up.error());
  const metadata::Image& image = parts_.metadata.image();
  const auto allowed =
      CheckSweepAllowed(backups, image, parts_.host.clock.WallNow(), schedule_.listing_interval);
  if (!allowed) co_return std::unexpected(allowed.error());
  co_return SweepRound{
      .image = image, .topics = std::move(*topics), .listing_interval = schedule_.listing_interval};
}

// Backups go on meanwhile, however long it takes.
host::Task<void> Maintenance::Rounds::SweepAfterGrace(SweepRound round, BackupName written) {
  co_await sweep_scope_->Sleep(schedule_.grace);
  Result<void> swept = co_await retention_.Plan(*sweep_scope_, written, round);
  if (PLANTED_BUG("tiering: the sweep uses a newer image than the backup")) {
    round.kept = round.image = parts_.metadata.image();
  }
  if (swept) swept = co_await sweeper_.Sweep(*sweep_scope_, std::move(round));
  is_sweeping_ = false;
  RecordOutcome(status().sweep_error, swept, "cannot sweep the bucket");
  if (swept) status().swept_at = parts_.host.clock.WallNow();
}

Maintenance::Maintenance(Parts parts) : parts_(std::move(parts)) {}

Maintenance::~Maintenance() = default;

void Maintenance::Reconsider() {
  const bool is_responsible =
      parts_.claim.is_owned() && MaintenanceNode(parts_.metadata.image()) == parts_.self;
  if (is_responsible || !parts_.claim.is_owned()) {
    standby_.reset();
  } else if (standby_) {
    standby_->FollowSettings();
  } else {
    standby_ = std::make_unique<StandbyBackups>(parts_);
  }
  if (!is_responsible && rounds_) rounds_->Resign();
  if (!is_responsible) return rounds_.reset();
  if (!rounds_) rounds_ = std::make_unique<Rounds>(parts_);
  rounds_->FollowSettings();
  rounds_->BackUpAfterRepairs();
}

Result<void> Maintenance::CheckResponsible() const {
  if (!parts_.claim.is_owned()) return std::unexpected(parts_.claim.WhyNotOwned());
  if (!rounds_) return Fail(Error::Kind::kUnavailable, "another node maintains the bucket");
  return {};
}

void Maintenance::BackUpNow(BackupCallback done) {
  CHECK(rounds_ != nullptr);
  rounds_->BackUpNow(std::move(done));
}

Result<void> Maintenance::StartScrub(std::optional<TopicId> topic) {
  RETURN_IF_ERROR(CheckResponsible());
  rounds_->scrubber().StartOnDemand(topic);
  return {};
}

}  // namespace weir::tier
