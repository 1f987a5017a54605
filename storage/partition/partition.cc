// SPDX-License-Identifier: Apache-2.0
#include "storage/partition/partition.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

#include "common/base/planted_bug.h"
#include "storage/partition/proto_ids.h"
#include "storage/partition/words.h"

namespace weir::partition {
namespace {

// The healer has such a log reopened, so that its clients need not wait for the next upkeep.
bool AwaitsRebuild(const log::Log& log) {
  return log.transactions().has_missed() && log.damages().empty();
}

}  // namespace

Partition::Partition(host::Host host, PartitionId id, NodeId self, std::string folder,
                     PartitionHooks* hooks, FollowerStreams* streams, replica::ReplicaConfig config,
                     Offset known_high_watermark, Home home)
    : folder_(std::move(folder)),
      hooks_(hooks),
      config_(config),
      known_high_watermark_(known_high_watermark),
      replica_{.host = host, .id = id, .self = self, .home = home},
      feeds_(replica_),
      following_(replica_, streams),
      appends_(replica_, feeds_),
      handover_(replica_, feeds_, following_),
      watches_(replica_),
      fetches_(replica_, watches_),
      deletions_(replica_),
      offsets_(replica_),
      shared_log_(replica_),
      remote_restart_(replica_, [this] { ApplyWanted(); }),
      lost_markers_(replica_, [this] { ApplyWanted(); }),
      tell_raised_soon_(host.strand, [this] {
        if (!replica_.is_closing) hooks_->HighWatermarkRaised(replica_.id, high_watermark());
      }) {
  replica_.settle = [this] { Settle(); };
  replica_.look_at = [this](Instant at) { ArmTimer(at); };
  replica_.remote_changed = [this] { watches_.ReviewAll(); };
}

Partition::~Partition() {
  replica_.host.strand.Cancel(timer_);
  feeds_.Stop();
  following_.Leave();
}

void Partition::Apply(PartitionState state) {
  CHECK(!replica_.is_closing);
  if (replica_.failure) return;
  const bool has_new_root = state.remote_log != replica_.wanted.remote_log;
  if (state.assignment.leader_epoch != replica_.wanted.assignment.leader_epoch) {
    retention_limit_ = Offset(0);
    checkpointed_routes_.clear();
  }
  replica_.wanted = std::move(state);
  has_wanted_ = true;
  if (has_new_root && replica_.opened_reader) {
    replica_.opened_reader->SetRemoteLog(replica_.wanted.remote_log);
  }
  ApplyWanted();
  if (has_new_root) watches_.ReviewAll();
}

void Partition::ApplyWanted() {
  if (!has_wanted_ || replica_.is_busy() || replica_.is_closing || replica_.failure) return;
  const log::LogOptions options = WantedOptions();
  const bool is_kept =
      is_open() && options.flush == options_.flush && options.compacted == options_.compacted;
  // A log whose options change is closed, which syncs it, and opened again: so `flush` begins with
  // all that `cache` left behind on stable storage.
  if (!is_kept) return Reopen();
  if (options != options_) replica_.log->SetOptions(options);
  options_ = options;
  const bool must_restart = remote_restart_.IsNeeded();
  const Offset kept_end = state().truncate_to.value_or(Offset::Max());
  const bool must_truncate = !must_restart && kept_end < log()->end();
  const auto markers = must_restart || must_truncate ? std::nullopt : lost_markers_.Take();
  has_wanted_ = !markers;
  replica::Assignment assignment = WantedAssignment();
  if (has_wanted_) assignment.leader = kNoNode;
  replica_.rules->Apply(assignment, replica_.Now());
  if (must_restart && remote_restart_.Prepare()) replica_.rules->RestartAtRemoteEnd();
  if (must_truncate) replica_.rules->Truncate(kept_end);
  missing_markers_ = markers.value_or(std::vector<records::Marker>());
  Settle();
  following_.FollowPlace();
  following_.FollowStart();
  deletions_.Advance();
}

void Partition::AppendLost(const records::Marker& marker) {
  const auto appended =
      AppendNow(records::BatchOf(marker, replica_.host.clock.WallNow()), log::Origin::kCoordinator);
  LOG(WARNING) << id() << " lacks the marker of a transaction of producer " << marker.producer.id
               << " that the bucket has as " << (marker.commits ? "committed" : "aborted") << "; "
               << (appended ? "it is appended again" : appended.error().message);
}

replica::Assignment Partition::WantedAssignment() const {
  replica::Assignment assignment = state().assignment;
  if (remote_log()) assignment.remote = replica_.remote_end();
  if (replica_.is_draining()) assignment.remote->download_start = remote_log()->start;
  return assignment;
}

void Partition::Reopen() {
  replica_.is_opening = true;
  if (!is_open()) return OpenLog();
  replica::Assignment nobody = replica_.rules->assignment();
  nobody.leader = kNoNode;
  replica_.rules->Apply(nobody, replica_.Now());
  Settle();
  replica_.log->Close(lifetime_.Bind([this](Result<void> closed) {
    if (!closed) return Fail(closed.error().While("closing the log to change its options"));
    replica_.log.reset();
    OpenLog();
  }));
}

void Partition::OpenLog() {
  options_ = WantedOptions();
  const Home& home = replica_.home;
  log::OpenLog(replica_.host, folder_, options_, this,
               {home.journal, id(), home.recoveries, home.recent, home.index_budget, !is_sure()},
               lifetime_.Bind([this](Result<std::unique_ptr<log::Log>> opened) {
                 Opened(std::move(opened));
               }));
}

void Partition::Opened(Result<std::unique_ptr<log::Log>> opened) {
  replica_.is_opening = false;
  if (!opened) {
    Fail(opened.error().While("opening the log"));
  } else {
    replica_.log = std::move(*opened);
    if (!replica_.rules) {
      replica_.rules.emplace(replica_.self, config_, replica_.positions(), replica_.Now(),
                             known_high_watermark_, log()->is_end_unverified());
    }
    replica_.LocalMoved();
  }
  if (close_done_) return CloseLog();
  ApplyWanted();
  if (is_open()) hooks_->Opened(id());
  if (is_open() && !log()->damages().empty()) OnDamaged(log()->damages().front());
  if (is_open() && AwaitsRebuild(*log())) OnDamaged({});
}

Offset Partition::retention_limit() const {
  return state().is_mirrored ? retention_limit_ : Offset::Max();
}

void Partition::LimitRetention(Offset limit) {
  if (std::exchange(retention_limit_, limit) == limit) return;
  has_wanted_ = true;
  ApplyWanted();
}

log::LogOptions Partition::WantedOptions() const {
  log::LogOptions options = state().log;
  options.flush = state().assignment.flush;
  options.is_background = !state().assignment.isr.contains(replica_.self);
  options.has_other_replicas = state().assignment.replicas.size() > 1;
  options.topic = id().topic;
  options.retention.end = retention_limit();
  if (remote_log()) {
    // A follower only removes the files below the start that its leader has chosen. Its records may
    // differ from the bucket's, and nobody could tell once they are deleted.
    const bool is_leader =
        state().assignment.leader == replica_.self && is_open() && !remote_restart_.IsNeeded();
    options.retention = state().local_retention;
    options.retention.is_local = true;
    options.retention.end =
        is_leader ? std::min(remote_log()->end, replica_.KeptFrom()) : Offset(0);
  }
  return options;
}

void Partition::IsrRefused(PartitionEpoch partition_epoch, ErrorCode code) {
  if (!replica_.rules || replica_.is_closing || replica_.failure) return;
  replica_.rules->IsrRefused(partition_epoch, code, replica_.Now());
  Settle();
}

void Partition::HearVerdict(int64_t report_id, bool is_confirmed) {
  if (!replica_.stands()) return;
  const bool is_short = high_watermark_to_save() > log()->end();
  replica_.rules->HearVerdict(report_id, is_confirmed, replica_.Now());
  LOG_IF(ERROR, is_short && is_sure())
      << id() << " has lost committed records from offset " << log()->end()
      << " on, and no replica that responded has them";
  Settle();
}

void Partition::SessionRenewed() {
  if (!replica_.rules || replica_.is_closing || replica_.failure) return;
  replica_.rules->SessionRenewed();
  Settle();
}

void Partition::OnWritten(Offset end) {
  following_.Release(end);
  Moved();
}

void Partition::OnDurable(Offset) { Moved(); }

void Partition::OnFailed(const Error& error) { Fail(error); }

void Partition::OnStartMoved(Offset) {
  Moved();
  following_.AckAnew();
  if (is_open() && AwaitsRebuild(*log())) OnDamaged({});
}

void Partition::OnDamaged(const log::Damage&) {
  replica_.host.strand.Post(lifetime_.Bind([this] {
    if (!replica_.is_closing) hooks_->Damaged(id());
    if (!replica_.stands()) return;
    following_.ReportCorruption();
    replica_.rules->Tick(replica_.Now());
    Settle();
  }));
}

void Partition::Moved() {
  // While a cut is under way the positions are told by its end.
  if (!replica_.stands()) return;
  replica_.LocalMoved();
  Settle();
  feeds_.Tell();
}

void Partition::Settle() {
  ReviewLogs();
  // Effects may lead to more of them, each within its own Settle.
  for (const replica::Effect& effect : replica_.rules->TakeEffects()) {
    std::visit([this](const auto& e) { CarryOut(e); }, effect);
  }
  LeadershipMayHaveChanged();
  if (leads()) {
    for (const records::Marker& marker : std::exchange(missing_markers_, {})) AppendLost(marker);
  }
  if (replica_.stands() && is_sure() && log()->is_end_unverified()) replica_.log->ConfirmEnd();
  appends_.AnswerSafe();
  handover_.Review();
  deletions_.AnswerDone();
  fetches_.Review();
  watches_.Review();
  ArmTimer(replica_.rules->NextDeadline());
}

void Partition::ReviewLogs() {
  if (!replica_.stands() || !replica_.rules->leads()) return;
  replica::LogFaults faults{.may_lack_end = log()->may_lack_end()};
  for (const log::Damage& damage : log()->damages()) faults.corrupt_starts.push_back(damage.from);
  replica_.rules->ReviewLogs(faults);
  if (!suspected_loss()) return;
  hooks_->SuspectsLoss(id());
  LOG_EVERY_T(WARNING, 10) << id()
                           << " waits for the controller to compare its log with another replica's";
}

void Partition::CarryOut(const replica::RaiseHighWatermark&) {
  feeds_.Tell();
  tell_raised_soon_.Ask();
}

void Partition::CarryOut(const replica::AskIsr& effect) {
  node::v1::ChangeIsr ask;
  PutId(id(), &ask);
  ask.set_leader_epoch(effect.leader_epoch.value());
  ask.set_partition_epoch(effect.partition_epoch.value());
  for (const auto& [node, epoch] : effect.isr) {
    auto* member = ask.add_isr();
    member->set_node_id(node.value());
    member->set_node_epoch(epoch.value());
  }
  for (const NodeId node : effect.stalled) ask.add_stalled_nodes(node.value());
  if (std::exchange(isr_ask_, std::move(ask))) return;
  replica_.host.strand.Post(lifetime_.Bind([this] {
    auto last = std::exchange(isr_ask_, std::nullopt);
    if (!replica_.is_closing) hooks_->AskIsr(*last);
  }));
}

void Partition::CarryOut(const replica::ReportLogs& effect) { hooks_->ReportLogs(id(), effect); }

void Partition::CarryOut(const replica::TruncateTo& effect) {
  LOG(INFO) << id() << " cuts its log from " << log()->end() << " to " << effect.end
            << (state().truncate_to ? ", for its mirror" : ", where it parts from the leader's");
  // Committed records are lost, and compaction may have removed earlier ones in their favour. The
  // leader still has those. After an unclean election, the bucket may have another replica's
  // records, so only the last good copy of a damaged object is a reason to keep the rest.
  const bool keeps_rest = state().truncate_to ? !replica_.may_be_compacted_beyond_bucket()
                                              : state().damaged_start < state().damaged_end;
  const bool copies_all = options_.compacted && !keeps_rest && effect.end < high_watermark();
  LOG_IF(WARNING, copies_all) << id() << " is compacted, so it copies its whole log again";
  replica_.is_cut_under_way = true;
  replica_.log->Truncate(copies_all ? log()->start() : effect.end,
                         lifetime_.Bind([this](Result<void> cut) { CutDone(std::move(cut)); }));
}

void Partition::CarryOut(const replica::RestartAt& effect) {
  LOG(INFO) << id() << " restarts its log at offset " << effect.start << "; it ended at "
            << log()->end();
  replica_.is_cut_under_way = true;
  const bool is_follower = replica_.rules->assignment().leader != kNoNode;
  log::Producers producers;
  if (is_follower) {
    producers = following_.TakeInherited(effect.start);
  } else if (state().truncate_to != effect.start) {
    producers = remote_restart_.TakeProducers();
  }
  replica_.log->Restart(effect.start, std::move(producers),
                        lifetime_.Bind([this](Result<void> cut) { CutDone(std::move(cut)); }));
}

void Partition::CutDone(Result<void> cut) {
  replica_.is_cut_under_way = false;
  if (!cut) Fail(cut.error().While("cutting the log"));
  if (replica_.failure && close_done_) return CloseLog();
  if (replica_.failure) return;
  // What was not written before the cut never will be.
  following_.Release(Offset::Max());
  following_.WasCut();
  // What follows there is other records.
  replica_.clean_end = std::min(replica_.clean_end, log()->end());
  replica_.clean_everywhere = std::min(replica_.clean_everywhere, log()->end());
  const Offset before = high_watermark();
  replica_.rules->Cut(replica_.positions(), replica_.Now());
  if (high_watermark() < before) {
    replica_.host.strand.Post(lifetime_.Bind([this] { hooks_->HighWatermarkFell(id()); }));
  }
  if (close_done_) return CloseLog();
  Settle();
  ApplyWanted();
}

void Partition::LeadershipMayHaveChanged() {
  std::optional<LeaderEpoch> leads;
  const replica::Replica& rules = *replica_.rules;
  if (rules.serves() && !replica_.failure && !replica_.is_closing) {
    leads = rules.assignment().leader_epoch;
  }
  if (leads == replica_.leading) return;
  const bool has_led = replica_.leading.has_value();
  replica_.leading = leads;
  last_led_ = leads.value_or(last_led_);
  if (has_led) {
    feeds_.Stop();
    RefuseAll(replica_.NotLeader());
  }
  replica_.host.strand.Post(
      lifetime_.Bind([this, leads] { hooks_->LeadershipChanged(id(), leads); }));
}

void Partition::StepDown(const Refusal& refusal) {
  replica_.leading.reset();
  feeds_.Stop();
  following_.Leave();
  RefuseAll(refusal);
  handover_.Review();
}

void Partition::Fail(const Error& error) {
  if (replica_.failure) return;
  LOG(ERROR) << id() << " fails: " << error;
  replica_.failure = error;
  replica_.is_opening = false;
  const bool has_led = leads();
  StepDown(replica_.NotLeader());
  host::Strand& strand = replica_.host.strand;
  if (has_led) {
    strand.Post(lifetime_.Bind([this] { hooks_->LeadershipChanged(id(), std::nullopt); }));
  }
  strand.Post(lifetime_.Bind([this, error] { hooks_->Failed(id(), error); }));
  if (close_done_ && !replica_.is_cut_under_way) CloseLog();
}

void Partition::Close(Callback<void(Result<void>)> done) {
  CHECK(!replica_.is_closing);
  replica_.is_closing = true;
  close_done_ = std::move(done);
  hooks_->Closing(id());
  handover_.Cancel();
  StepDown({ErrorCode::kNotLeaderOrFollower, "this replica is being closed"});
  // What failed is not waited for, but a cut goes on in its files.
  const bool has_failed = replica_.failure && !replica_.is_cut_under_way;
  if (!replica_.is_busy() || has_failed) CloseLog();
}

void Partition::CloseLog() {
  auto done = std::exchange(close_done_, nullptr);
  if (is_open() && !replica_.failure) return replica_.log->Close(std::move(done));
  Result<void> closed;
  if (replica_.failure) closed = std::unexpected(*replica_.failure);
  AnswerLater<Result<void>>(replica_.host.strand, std::move(done), std::move(closed));
}

void Partition::RefuseAll(const Refusal& refusal) {
  appends_.RefuseAll(refusal);
  deletions_.RefuseAll(refusal);
  fetches_.RefuseAll(refusal);
  watches_.WakeAll();
}

// One timer for all that is due; it may fire early, never late.
void Partition::ArmTimer(Instant at) {
  if (at >= timer_at_ || replica_.is_closing || replica_.failure) return;
  host::Strand& strand = replica_.host.strand;
  strand.Cancel(timer_);
  timer_at_ = at;
  timer_ = strand.RunAt(at, lifetime_.Bind([this] { OnTimer(); }));
}

void Partition::OnTimer() {
  timer_ = 0;
  timer_at_ = Instant::Never();
  if (replica_.is_closing || replica_.failure) return;
  const Instant now = replica_.Now();
  if (replica_.rules && !replica_.is_busy()) {
    replica_.rules->Tick(now);
    Settle();
  }
  following_.SendHeld();
  deletions_.Advance();
  const Instant appends = appends_.Expire(now);
  const Instant deletions = deletions_.Expire(now);
  ArmTimer(std::min({appends, deletions, fetches_.Expire(now)}));
}

void Partition::Upkeep(std::optional<WallTime> now) {
  if (!replica_.stands()) return;
  deletions_.Advance();
  following_.ReportCorruption();
  replica_.log->Upkeep(high_watermark(), now);
}

void Partition::DeleteUploaded() {
  if (!remote_log() || !replica_.shared_epoch()) return;
  Offset start;
  for (const log::ClosedSegment& segment : log()->ClosedSegments()) {
    if (segment.end <= std::min(remote_log()->end, replica_.KeptFrom())) start = segment.end;
  }
  deletions_.DeleteLocally(start);
}

bool Partition::must_download() const {
  return remote_log() && state().is_draining && !state().is_tiered && is_open() &&
         log()->start() > remote_log()->start && !remote_log()->is_empty() &&
         !PLANTED_BUG("tier: turning off does not download");
}

bool Partition::has_downloaded() const {
  const std::optional<LeaderEpoch> epoch = replica_.shared_epoch();
  if (!remote_log() || !state().is_draining || !epoch) return false;
  const Offset start = remote_log()->start;
  if (PLANTED_BUG("tier: turning off does not download")) return log()->start() >= start;
  // A follower deletes up to its leader's start again as soon as the remote log is inactive.
  const bool keeps_it =
      leads() || (replica_.leader_start_epoch == *epoch && replica_.leader_start <= start);
  const bool is_intact = log()->damages().empty() || remote_log()->is_empty() ||
                         log()->damages().front().from >= remote_log()->end;
  return log()->start() == start && keeps_it && is_intact;
}

void Partition::Prepend(log::Prefix prefix, Callback<void(Result<void>)> done) {
  if (!must_download() || !replica_.shared_epoch() || prefix.start < remote_log()->start) {
    return AnswerLater<Result<void>>(
        replica_.host.strand, std::move(done),
        weir::Fail(Error::Kind::kInvalid, "the partition has changed during the download"));
  }
  replica_.clean_end = Offset(0);
  replica_.log->Prepend(std::move(prefix),
                        lifetime_.Bind([this, done = std::move(done)](Result<void> result) mutable {
                          following_.WasCut();
                          following_.FollowStart();
                          done(std::move(result));
                        }));
}

Offset Partition::high_watermark() const {
  return replica_.rules ? replica_.rules->high_watermark() : known_high_watermark_;
}

Offset Partition::high_watermark_to_save() const {
  return replica_.rules ? replica_.rules->high_watermark_to_save() : known_high_watermark_;
}

bool Partition::is_sure() const {
  return replica_.rules ? replica_.rules->is_sure() : !replica_.home.has_crashed;
}

std::optional<Offset> Partition::suspected_loss() const {
  if (!replica_.stands() || !replica_.rules->IsWaitLong()) return std::nullopt;
  return log()->end();
}

log::Log* Partition::settled_log() const {
  const LocalReplica& r = replica_;
  return r.is_busy() || r.is_cut_under_way || r.is_closing || r.failure ? nullptr : r.log.get();
}

void Partition::CleanedTo(Offset end) {
  if (!replica_.stands()) return;
  // What is beyond the log was cut, and whoever compacts it has yet to hear of it.
  if (end > log()->end()) return;
  // What it has deleted is as good as compacted, and the cleaner may never get there.
  const bool counts_deleted = remote_log() && !replica_.is_draining();
  replica_.clean_end = counts_deleted ? std::max(end, log()->start()) : end;
  if (!leads()) {
    if (following_.OwesCleanEnd()) following_.AckAnew();
    return;
  }
  // Records are about to be copied between the bucket and a replica, and may be dirty there.
  if (replica_.is_draining() || state().damaged_start < state().damaged_end) return;
  Offset everywhere = CleanOnReplicas();
  // The bucket counts as one more replica.
  if (remote_log() && !PLANTED_BUG("tier: tombstones go before the bucket is compacted")) {
    everywhere = std::min(everywhere, remote_log()->clean_end);
  }
  if (everywhere <= replica_.clean_everywhere) return;
  replica_.clean_everywhere = everywhere;
  feeds_.Tell();
}

Offset Partition::CleanOnReplicas() const {
  return leads() ? replica_.rules->CleanEverywhere(replica_.clean_end) : Offset(0);
}

std::map<NodeId, Offset> Partition::InSyncWith(Offset offset) const {
  return leads() ? replica_.rules->InSyncWith(offset) : std::map<NodeId, Offset>();
}

void Partition::ReadCommitted(Offset offset, size_t max_bytes, Callback<void(Result<Bytes>)> done) {
  CHECK(is_open());
  const Offset limit = std::max(offset, high_watermark());
  if (auto recent = log()->ReadRecent(offset, limit, max_bytes)) {
    return AnswerLater<Result<Bytes>>(replica_.host.strand, std::move(done), Join(recent->records));
  }
  replica_.log->Read(offset, limit, max_bytes, std::move(done));
}

}  // namespace weir::partition
