// SPDX-License-Identifier: Apache-2.0
// One partition on this node: owns its log and its replica::Replica, and carries out what the
// replica decides. It has no rules of its own. What clients, followers and other replicas ask of it
// is its parts' work.
//
// One strand. Callbacks and hooks, but for Closing, never come within the call that started them.
// Answers that a caller waits for come exactly once, unless the Partition is destroyed without
// Close.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "common/base/bytes.h"
#include "common/base/callback.h"
#include "common/base/error.h"
#include "common/base/error_code.h"
#include "common/base/ids.h"
#include "common/base/time.h"
#include "common/host/host.h"
#include "common/host/once_per_turn.h"
#include "storage/partition/appends.h"
#include "storage/partition/deletions.h"
#include "storage/partition/feeds.h"
#include "storage/partition/fetches.h"
#include "storage/partition/following.h"
#include "storage/partition/handover.h"
#include "storage/partition/leader_offsets.h"
#include "storage/partition/local_replica.h"
#include "storage/partition/lost_markers.h"
#include "storage/partition/outcomes.h"
#include "storage/partition/remote_restart.h"
#include "storage/partition/shared_log.h"
#include "storage/partition/watches.h"

namespace weir::partition {

class Partition : private log::LogEvents {
 public:
  using WaitId = Fetches::WaitId;

  // Opens nothing until the first Apply. `hooks`, `streams` and all of `home` outlive it.
  // `known_high_watermark`: as an earlier process wrote it down.
  Partition(host::Host host, PartitionId id, NodeId self, std::string folder, PartitionHooks* hooks,
            FollowerStreams* streams, replica::ReplicaConfig config = {},
            Offset known_high_watermark = Offset(0), Home home = {});
  ~Partition() override;
  Partition(const Partition&) = delete;
  Partition& operator=(const Partition&) = delete;

  // The image says something else of this partition, or of a node that replicates it. Takes effect
  // at once, or when the log is open and no cut is under way.
  void Apply(PartitionState state);

  // To be asked before Apply, and before a replica that was reassigned is closed.
  Handover& handover() { return handover_; }

  // The disk under it failed, as others have found: it neither leads nor follows from here on.
  void Fail(const Error& error);

  // The answer to an AskIsr.
  void IsrRefused(PartitionEpoch partition_epoch, ErrorCode code);
  // The answer to a ReportLogs.
  void HearVerdict(int64_t report_id, bool is_confirmed);
  // A new session with the controller stands: call it on every partition.
  void SessionRenewed();

  // `acks`: -1 when the high watermark is past the batch, 1 when it is safe here, 0 at once.
  // NOT_ENOUGH_REPLICAS before anything is appended; NOT_ENOUGH_REPLICAS_AFTER_APPEND or
  // REQUEST_TIMED_OUT when `timeout` is over; NOT_LEADER_OR_FOLLOWER when leadership is lost: in
  // all three the batch may be in the log, and may yet be committed. `hold` is kept until the batch
  // is safe on this node's disk, or written and answered.
  void Append(Bytes batch, int acks, Duration timeout, Callback<void(AppendAnswer)> done,
              log::Origin origin = log::Origin::kClient, std::shared_ptr<const void> hold = {}) {
    appends_.Append(std::move(batch), acks, timeout, std::move(done), origin, std::move(hold));
  }
  // The same without an answer to wait for: in the log at once, committed when the high watermark
  // has passed it, lost if leadership is lost before.
  Answer<AppendOutcome> AppendNow(Bytes batch, log::Origin origin,
                                  std::shared_ptr<const void> hold = {}) {
    return appends_.AppendNow(std::move(batch), origin, std::move(hold));
  }

  // For the leader of a mirrored partition: appends whole batches with the offsets and epochs that
  // they have. `hold` is kept until they are written.
  Answer<void> AppendMirrored(Bytes batches, std::shared_ptr<const void> hold = {}) {
    return appends_.AppendMirrored(std::move(batches), std::move(hold));
  }
  // Retention applies below this offset. A mirrored partition keeps everything until its leader is
  // given a limit, because its settings may be older than the source's.
  Offset retention_limit() const;
  void LimitRetention(Offset limit);
  // The routes that have stored a checkpoint in this leader epoch, by the entry that created them.
  void NoteCheckpoint(LogIndex route) { checkpointed_routes_.insert(route); }
  bool HasCheckpoint(LogIndex route) const { return checkpointed_routes_.contains(route); }
  // Of the leader: every replica has followed it in this epoch, so none has a record that it lacks.
  bool IsFollowedByAll() const { return leads() && replica_.rules->IsFollowedByAll(); }

  // What is below the high watermark, from `offset`; waits up to `max_wait` for the first record.
  // A stream that follows the log calls it again with `next`. Returns an id for CancelFetch.
  // With `room`, that says instead how many bytes may be read: whoever waits for it waits no longer
  // than `max_wait` either. A follower refuses with OFFSET_NOT_AVAILABLE what it cannot show (yet).
  WaitId Fetch(Offset offset, size_t max_bytes, Duration max_wait,
               Callback<void(Answer<FetchOutcome>)> done, std::shared_ptr<FetchRoom> room = nullptr,
               ReadFrom from = ReadFrom::kLeader, Isolation isolation = Isolation::kUncommitted) {
    return fetches_.Fetch(offset, max_bytes, max_wait, std::move(done), std::move(room), from,
                          isolation);
  }
  // Forgets a Fetch that waits, without an answer. One that does not wait is ignored.
  void CancelFetch(WaitId id) { fetches_.Cancel(id); }
  // For whoever waits by itself, over many partitions, and then fetches without a wait.
  Watches& watches() { return watches_; }
  // Whether such a fetch is answered, and how far.
  Readable readable() const { return Readable(replica_); }

  // Of the leader: who else is in sync and holds `offset`, and how far its log goes.
  std::map<NodeId, Offset> InSyncWith(Offset offset) const;
  // As in replica::Replica.
  std::set<NodeId> AwaitedReplicas() const {
    return leads() ? replica_.rules->AwaitedReplicas() : std::set<NodeId>();
  }

  LeaderOffsets& offsets() { return offsets_; }

  // Of the leader: the log begins at `before` from now on; nothing: at the high watermark. The
  // answer comes when all in sync have done it, and is where their logs begin. OFFSET_OUT_OF_RANGE:
  // above the high watermark. REQUEST_TIMED_OUT: it is done here, and will be done by the others.
  // With a remote log, the controller commits the new start first.
  void DeleteRecords(std::optional<Offset> before, Duration timeout,
                     Callback<void(Answer<Offset>)> done) {
    deletions_.Delete(before, timeout, std::move(done));
  }

  // Whole batches below the high watermark, whoever leads; empty where there are none from
  // `offset`. The log must be open, and must not begin after `offset`.
  void ReadCommitted(Offset offset, size_t max_bytes, Callback<void(Result<Bytes>)> done);

  const PartitionId& id() const { return replica_.id; }
  bool leads() const { return replica_.leading.has_value(); }
  // The epoch in which it leads.
  std::optional<LeaderEpoch> leading() const { return replica_.leading; }
  // The state applied last, or waiting to be.
  const PartitionState& state() const { return replica_.wanted; }
  // The log is open: its replica can serve.
  bool is_open() const { return replica_.log != nullptr; }
  // The last epoch in which it led, if ever. Followers may have more of that than a log that
  // failed: whoever opens it again must not let it lead in this epoch any more.
  LeaderEpoch last_led() const { return last_led_; }
  // Why it neither leads nor follows any more, if so.
  const std::optional<Error>& failure() const { return replica_.failure; }
  // What lies in its folder is no log that can be opened, now or later.
  bool is_lost() const {
    return !is_open() && failure() && failure()->kind == Error::Kind::kCorrupt;
  }
  const log::Log* log() const { return replica_.log.get(); }
  // The log start offset that clients see. With tiered storage, log()->start() is only where the
  // local part begins. The log must be open.
  Offset log_start() const { return replica_.log_start(); }
  // Null unless it is active.
  const metadata::RemoteLog* remote_log() const { return replica_.remote_log(); }
  // For compaction. Null while the log is being opened, cut or closed, and once it failed.
  log::Log* settled_log() const;
  // The log is compacted up to there. To be called now and then, for others want to know.
  void CleanedTo(Offset end);
  // So are the logs of all replicas up to there: what a tombstone below it deleted is gone from all
  // of them, and none that comes back ever needs it.
  Offset clean_everywhere() const { return replica_.clean_everywhere; }
  // Of the leader: the local logs of all replicas are compacted or deleted up to there. Unlike
  // clean_everywhere(), it does not wait for the bucket.
  Offset CleanOnReplicas() const;
  // Where the log lies on the host's disk.
  const std::string& folder() const { return folder_; }
  Offset high_watermark() const;
  // As in replica::Replica.
  Offset high_watermark_to_save() const;
  bool is_sure() const;
  // The end of its log, if it is elected and has waited for seconds to be confirmed.
  std::optional<Offset> suspected_loss() const;

  // To be called now and then: lets the log delete what it need not keep, up to the high watermark.
  void Upkeep(std::optional<WallTime> now);
  // Deletes the closed segments that are in the bucket, ahead of the local retention.
  void DeleteUploaded();

  // Tiering is being turned off, and the local log lacks the front of the remote log.
  bool must_download() const;
  // Tiering is being turned off, the local log begins where the remote log does, and nothing that
  // this replica has heard would make it delete more.
  bool has_downloaded() const;
  // As log::Log::Prepend, while it must download.
  void Prepend(log::Prefix prefix, Callback<void(Result<void>)> done);

  // Answers all who wait, syncs the log and marks it clean. Nothing else may be called after.
  void Close(Callback<void(Result<void>)> done);

  // For LeaderFeeds.
  Feeds& feeds() { return feeds_; }

  // For Healer.
  SharedLog& shared_log() { return shared_log_; }

 private:
  void OnWritten(Offset end) override;
  void OnDurable(Offset end) override;
  void OnFailed(const Error& error) override;
  void OnStartMoved(Offset start) override;
  void OnDamaged(const log::Damage& damage) override;

  void ApplyWanted();
  void AppendLost(const records::Marker& marker);
  void Reopen();
  void OpenLog();
  void Opened(Result<std::unique_ptr<log::Log>> opened);
  void CloseLog();
  log::LogOptions WantedOptions() const;
  replica::Assignment WantedAssignment() const;

  void Moved();
  void Settle();
  void ReviewLogs();
  void CarryOut(const replica::RaiseHighWatermark& effect);
  void CarryOut(const replica::AskIsr& effect);
  void CarryOut(const replica::ReportLogs& effect);
  void CarryOut(const replica::TruncateTo& effect);
  void CarryOut(const replica::RestartAt& effect);
  // What concerns the stream from the leader.
  template <class Effect>
  void CarryOut(const Effect& effect) {
    following_.CarryOut(effect);
  }
  void CutDone(Result<void> cut);
  void LeadershipMayHaveChanged();
  // Neither leads nor follows from here on.
  void StepDown(const Refusal& refusal);
  void RefuseAll(const Refusal& refusal);
  void ArmTimer(Instant at);
  void OnTimer();

  const std::string folder_;
  PartitionHooks* const hooks_;
  const replica::ReplicaConfig config_;
  Offset known_high_watermark_;

  LocalReplica replica_;
  Feeds feeds_;
  Following following_;
  Appends appends_;
  Handover handover_;
  Watches watches_;
  Fetches fetches_;
  Deletions deletions_;
  LeaderOffsets offsets_;
  SharedLog shared_log_;
  RemoteRestart remote_restart_;
  LostMarkers lost_markers_;
  // They are appended as soon as the replica serves as leader.
  std::vector<records::Marker> missing_markers_;

  bool has_wanted_ = false;
  // With which the log was opened.
  log::LogOptions options_;
  Offset retention_limit_;
  std::set<LogIndex> checkpointed_routes_;
  Callback<void(Result<void>)> close_done_;
  // On its way to the node: the last ask is the one that counts.
  std::optional<node::v1::ChangeIsr> isr_ask_;
  LeaderEpoch last_led_ = kNoLeaderEpoch;
  host::OncePerTurn tell_raised_soon_;

  host::Strand::TimerId timer_ = 0;
  Instant timer_at_ = Instant::Never();
  Lifetime lifetime_;
};

}  // namespace weir::partition
