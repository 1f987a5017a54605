// SPDX-License-Identifier: Apache-2.0
// A replica on its way to its leader's log: from where it follows, where it cuts, what it
// acknowledges. One that has reconciled holds a prefix of the leader's log.
#pragma once

#include <cstdint>
#include <optional>

#include "common/base/error_code.h"
#include "common/base/ids.h"
#include "common/base/time.h"
#include "storage/replica/follow_request.h"
#include "storage/replica/replica_state.h"

namespace weir::replica {

// A leader asks for acknowledgements at least this often while acks=1 waits for them.
inline constexpr Duration kAcksWantedEvery = std::chrono::milliseconds(500);

class Following {
 public:
  // Follows the leader of the partition's record, at once if there is a stream to it already.
  Following(ReplicaState& state, bool stream_open);

  // The record has changed from `before`, but not the leader epoch.
  void Apply(ReplicaState& state, const Assignment& before);
  void LocalMoved(ReplicaState& state);
  void Tick(ReplicaState& state) { FollowIfReady(state); }

  void StreamOpened(ReplicaState& state);
  void StreamEnded();

  // Whether what answers this Follow still counts. Only that comes to the functions below.
  bool Hears(int64_t follow_id) const;
  // Whether records that begin at `offset` are to be appended.
  bool TakesData(const ReplicaState& state, Offset offset);
  void LeaderHighWatermark(ReplicaState& state, Offset high_watermark);
  // No record from there on was committed when the leader accepted the Follow.
  void LeaderCommittedEnd(ReplicaState& state, Offset end);
  // For a while, it also acknowledges records that are written and not yet synced.
  void AcksWanted(const ReplicaState& state);
  void LeaderDiverges(ReplicaState& state, Diverging where, const LeaderEpochs& own);
  void LeaderRefuses(ReplicaState& state, ErrorCode code, Offset leader_start);

  // As soon as it can, whatever was under way.
  void FollowAnew(ReplicaState& state);
  // After a back-off, which doubles.
  void FollowLater(const ReplicaState& state);

  bool is_stream_open() const { return stream_open_; }
  bool is_reconciled() const { return phase_ == Phase::kReconciled; }
  bool is_cutting() const { return phase_ == Phase::kCutting; }
  Instant NextDeadline(const ReplicaState& state) const;
  // Until when it expects more records from its leader. That may be in the past.
  Instant FedUntil() const;

 private:
  enum class Phase {
    kWaiting,     // For the stream, for the local log to be written, for the back-off.
    kAsked,       // A Follow is under way.
    kReconciled,  // The leader took the Follow: our log is a prefix of its log.
    kCutting,     // The local log is being cut.
  };

  bool IsReady(const ReplicaState& state) const;
  void FollowIfReady(ReplicaState& state);
  void AcknowledgeIfMoved(ReplicaState& state);
  void RaiseHighWatermark(ReplicaState& state) const;
  void BecomeSureIfCaughtUp(ReplicaState& state) const;
  void CutTo(ReplicaState& state, Offset target);

  Phase phase_ = Phase::kWaiting;
  bool stream_open_;
  bool was_accepted_ = false;
  std::optional<Offset> committed_end_;
  // Of the last Follow sent.
  int64_t follow_id_ = 0;
  Instant follow_not_before_;
  Duration backoff_;
  Offset leader_high_watermark_;
  // What the leader was told last.
  Offset acked_appended_;
  Offset acked_flushed_;
  Instant acks_writes_until_;
  Instant leader_expected_until_;
  Instant asked_at_;
};

}  // namespace weir::replica
