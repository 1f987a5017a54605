// SPDX-License-Identifier: Apache-2.0
#include "storage/partition/partition.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

#include "storage/partition/words.h"

namespace weir::partition {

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

replica::Assignment Partition::WantedAssignment() const {
  replica::Assignment assignment = state().assignment;
  if (remote_log()) assignment.remote = replica_.remote_end();
  if (replica_.is_draining()) assignment.remote->download_start = remote_log()->start;
  return assignment;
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

void Partition::RefuseAll(const Refusal& refusal) {
  appends_.RefuseAll(refusal);
  deletions_.RefuseAll(refusal);
  fetches_.RefuseAll(refusal);
  watches_.WakeAll();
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
