// SPDX-License-Identifier: Apache-2.0
// One partition's replica on this node, with its log: what the parts of a Partition share. A part
// holds what only it needs; all live on one strand.
#pragma once

#include <algorithm>
#include <functional>
#include <memory>
#include <optional>

#include "common/base/error.h"
#include "common/base/error_code.h"
#include "common/base/ids.h"
#include "common/host/host.h"
#include "common/metadata/remote_log.h"
#include "proto/node/session.pb.h"
#include "storage/log/log.h"
#include "storage/partition/fingerprint_cache.h"
#include "storage/partition/home.h"
#include "storage/partition/unwritten.h"
#include "storage/replica/replica.h"

namespace weir::partition {

// What the cluster's image says of this partition, as its node needs it.
struct PartitionState {
  replica::Assignment assignment;
  // `flush` is the assignment's, and `topic` the partition's own.
  log::LogOptions log;
  // How long a response for acks=1 waits for the slower of the in-sync followers. 0: for none.
  Duration follower_wait{};
  // A replica outside the ISR may be elected without the leader hearing of it.
  bool may_be_replaced = false;
  // While it is not in sync, a follower gets what this node's rate for throttled replicas allows,
  // and this node as a follower takes as much.
  bool throttled_as_leader = false;
  bool throttled_as_follower = false;
  // Where the leader's replica lies on its node.
  DirectoryId leader_directory;
  // Where this node's replica is stored.
  DirectoryId local_directory;
  // The topic's remote.storage.enable.
  bool is_tiered = false;
  // The topic's remote.log.copy.disable.
  bool is_copy_disabled = false;
  // Replaces `log.retention` while the remote log is active.
  log::RetentionRules local_retention = {};
  // Null until the first commit. The pointer changes only when the value does.
  std::shared_ptr<const metadata::RemoteLog> remote_log;
  // The objects of the remote log that are reported missing or corrupt lie in these offsets.
  Offset damaged_start = {};
  Offset damaged_end = {};
  // The leader has committed that the replicas download the remote log, to turn tiering off.
  bool is_draining = false;
  // The remote log is from before a quorum recovery, so the bucket may have records that it lacks.
  bool is_remote_log_recovered = false;
  // What the log had when tiering was turned on is in the bucket.
  bool has_upload_caught_up = false;
  // Only a mirror appends to it.
  bool is_mirrored = false;
  // A mirror appends to it, or once did.
  bool was_mirrored = false;
  // As in metadata::MirroredPartition.
  std::optional<Offset> truncate_to = {};
  bool operator==(const PartitionState&) const = default;
};

// What a partition tells its node.
class PartitionHooks {
 public:
  virtual ~PartitionHooks() = default;
  // To be sent on the present session with the controller, once; dropped where there is none, for
  // SessionRenewed asks again. The grant is a new PartitionState; a refusal goes to IsrRefused.
  virtual void AskIsr(const node::v1::ChangeIsr& ask) = 0;
  // Sent or dropped like that. The verdict goes to Partition::HearVerdict.
  virtual void ReportLogs(const PartitionId&, const replica::ReportLogs&) {}
  // It comes repeatedly while Partition::suspected_loss() has a value.
  virtual void SuspectsLoss(const PartitionId&) {}
  // Its log is open: it can serve.
  virtual void Opened(const PartitionId&) {}
  virtual void HighWatermarkRaised(const PartitionId& partition, Offset high_watermark) = 0;
  // The log was cut below it: an election had been unclean.
  virtual void HighWatermarkFell(const PartitionId&) {}
  // Leads since now, in this epoch; or does not any more.
  virtual void LeadershipChanged(const PartitionId& partition,
                                 std::optional<LeaderEpoch> leads) = 0;
  // Something of its log is damaged: as it was opened, or as it was found since.
  virtual void Damaged(const PartitionId&) {}
  // Told within Close: whoever points to it lets go.
  virtual void Closing(const PartitionId&) {}
  // The disk failed. The partition neither leads nor follows from here on.
  virtual void Failed(const PartitionId& partition, const Error& error) = 0;
};

struct LocalReplica {
  host::Host host;
  const PartitionId id;
  const NodeId self;
  const Home home;

  // The image's, applied last or waiting to be.
  PartitionState wanted = {};
  std::unique_ptr<log::Log> log = {};
  // There as soon as the log was open once.
  std::optional<replica::Replica> rules = {};
  // The epoch in which this node leads, as feeds and hooks were told.
  std::optional<LeaderEpoch> leading = {};
  bool is_opening = false;
  bool is_closing = false;
  bool is_cut_under_way = false;
  // Another leader is elected, and this replica keeps its role only for the Handover.
  bool is_handing_over = false;
  std::optional<Error> failure = {};

  Unwritten unwritten = {};
  FingerprintCache fingerprints = {};
  // The log is compacted up to there, and so are those of all replicas up to the other. Invariant:
  // the latter never falls, but by a cut of the log below it.
  Offset clean_end = {};
  Offset clean_everywhere = {};
  // The leader's local start as a follower heard it last, and in which epoch.
  Offset leader_start = {};
  LeaderEpoch leader_start_epoch = kNoLeaderEpoch;

  // Carries out what the rules have decided, and answers who need wait no longer.
  std::function<void()> settle = [] {};
  // Something is due then: it is looked at by that time.
  std::function<void(Instant)> look_at = [](Instant) {};
  // Other offsets of the remote log may be readable than before.
  std::function<void()> remote_changed = [] {};
  // Opened by the first read of the remote log.
  mutable std::unique_ptr<RemoteReader> opened_reader = {};

  // The epoch for which the bucket was searched after a quorum recovery, and what the log lacked.
  LeaderEpoch searched_in = kNoLeaderEpoch;
  std::unique_ptr<const LaterUploads> found_uploads = {};

  // Null unless the bucket is known to have records beyond the remote log.
  const LaterUploads* later_uploads() const;
  // Where the bucket's records end. The remote log is active.
  replica::RemoteEnd remote_end() const;
  // Null unless it is active.
  const metadata::RemoteLog* remote_log() const {
    return wanted.remote_log && wanted.remote_log->is_active ? wanted.remote_log.get() : nullptr;
  }
  // Compaction waits for uploads, but may have gone further before they began or resumed.
  bool may_be_compacted_beyond_bucket() const {
    return remote_log() == nullptr || wanted.is_copy_disabled || !wanted.has_upload_caught_up ||
           clean_end > remote_log()->end;
  }
  // The log start offset that clients see. `log->start()` is where the local part begins.
  Offset log_start() const;
  // As in log::Log, and never outside the log.
  Offset unconfirmed_from() const {
    return std::clamp(log->unconfirmed_from(), log->start(), log->end());
  }
  // Tiering is being turned off, so the local log must hold all of the remote log.
  bool is_draining() const { return remote_log() && (wanted.is_draining || !wanted.is_tiered); }
  // Whether the local log has records whose object is missing or corrupt.
  bool HoldsDamaged() const;
  // Local records from here on stay, although the remote log covers them.
  Offset KeptFrom() const;
  // Null without an active remote log, or on a node without a bucket.
  RemoteReader* remote_reader() const;

  Instant Now() const { return host.clock.Now(); }
  // No role can be taken now: the log is being opened, closed to be opened again, or cut.
  bool is_busy() const { return is_opening || (rules && rules->is_cutting()); }
  // It has a log and a role, and keeps them for now.
  bool stands() const { return log && rules && !is_busy() && !is_closing && !failure; }
  // The epoch in which the log is the leader's, or is known to be the front of it.
  std::optional<LeaderEpoch> shared_epoch() const;

  replica::Positions positions() const;
  // The rules hear where the log stands.
  void LocalMoved() { rules->LocalMoved(positions(), Now()); }
  Refusal NotLeader() const;
  // Retriable. Without `error`, for a node that has no bucket.
  Refusal BucketUnavailable(const Error* error = nullptr) const;
};

}  // namespace weir::partition
