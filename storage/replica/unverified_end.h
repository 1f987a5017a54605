// SPDX-License-Identifier: Apache-2.0
// A log that has just been opened may have lost committed batches from its end without a trace. If
// its replica is elected before it has caught up, it compares that end with its followers', and
// gives way to a log that has more instead of truncating it. Pure.
#pragma once

#include <algorithm>
#include <map>
#include <optional>
#include <set>

#include "common/base/ids.h"
#include "common/base/time.h"
#include "storage/replica/assignment.h"
#include "storage/replica/follow_request.h"
#include "storage/replica/positions.h"

namespace weir::replica {

// The leader has waited for other replicas for seconds, or committed records are missing.
struct SuspectedLoss {
  // The end of the log that leads.
  Offset from;
  // When the partition went on without them. Nothing while the leader waits.
  std::optional<Instant> given_up_at = {};
};

class UnverifiedEnd {
 public:
  UnverifiedEnd(bool is_sure, Offset saved_high_watermark)
      : is_sure_(is_sure), saved_high_watermark_(saved_high_watermark) {}

  // A leader that is sure waits for nobody, but still gives way to an eligible log that has more.
  bool is_sure() const { return is_sure_; }
  void BecomeSure() { is_sure_ = true; }
  Offset saved_high_watermark() const { return saved_high_watermark_; }
  // A leader has accepted this replica as its follower.
  void NoteFollowed() { has_followed_ = true; }
  // Committed records were truncated on purpose.
  void NoteTruncated(Offset end) { saved_high_watermark_ = std::min(saved_high_watermark_, end); }

  // The rest is for a leader, which passes each new record of its partition here first.
  void Lead(const Assignment& record, Instant now);
  void Hear(const Assignment& record, const FollowRequest& follower, Instant now);
  // The follower counts again once it has repeated its request.
  void Forget(NodeId node) { heard_.erase(node); }

  // The follower is known to have every committed record, and has no more than `log`.
  bool IsConfirmedBy(const Assignment& record, const Positions& log,
                     const FollowRequest& follower) const;
  // The follower has more than `log`, and must keep it.
  bool MayReplace(const Assignment& record, const Positions& log,
                  const FollowRequest& follower) const;
  // It is unsure, and has not heard enough replicas to choose.
  bool MustWait(const Assignment& record, const Positions& log, Instant now) const;
  // The best follower on an active node that may replace the leader, or null.
  const FollowRequest* Best(const Assignment& record, const Positions& log) const;
  // A successor first adopts the leader's log start offset, so that deleted records stay deleted.
  bool IsReady(const Assignment& record, const Positions& log, NodeId successor, Instant now) const;
  bool IsWaitLong(Instant now) const;
  Instant NextDeadline(Instant now) const;

 private:
  struct Heard {
    FollowRequest request;
    Instant first_at;
  };

  bool IsEligible(const Assignment& record, NodeId node) const {
    return record.IsElectable(node) || forgotten_eligible_.contains(node);
  }
  bool Continues(const Positions& log, const FollowRequest& follower) const;

  bool is_sure_;
  Offset saved_high_watermark_;
  bool has_followed_ = false;
  Instant elected_at_;
  // Of the last record in which this replica led.
  LeaderEpoch leader_epoch_ = kNoLeaderEpoch;
  int min_isr_ = 0;
  std::set<NodeId> eligible_;
  // The controller forgets eligible replicas at any change of min.insync.replicas. They still have
  // every committed record, because an unsure leader commits nothing.
  std::set<NodeId> forgotten_eligible_;
  std::map<NodeId, Heard> heard_;
};

}  // namespace weir::replica
