// SPDX-License-Identifier: Apache-2.0
// A leader that may have lost its last records, or that has a corrupt range, reports the replicas'
// logs to the controller, which decides who leads. This collects the facts and says when. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "common/base/ids.h"
#include "common/base/time.h"
#include "common/metadata/log_report.h"
#include "storage/replica/fingerprint.h"
#include "storage/replica/follow_request.h"
#include "storage/replica/followers.h"
#include "storage/replica/replica_state.h"

namespace weir::replica {

// What the local log knows to be wrong with it.
struct LogFaults {
  bool may_lack_end = false;
  std::vector<Offset> corrupt_starts = {};
};

class LogReporter {
 public:
  explicit LogReporter(Instant now) : elected_at_(now), waits_since_(now) {}

  // Returns whether the follower has more than the leader, and may be elected for it.
  bool Hear(const ReplicaState& state, const FollowRequest& follower);
  void RecordChanged() { next_report_at_ = {}; }
  // Adds a ReportLogs effect if one is due.
  void Review(ReplicaState& state, const LogFaults& faults, const Followers& followers);
  void HearVerdict(ReplicaState& state, int64_t report_id, bool is_confirmed);
  // The verdict on the last report will not come.
  void SessionRenewed();

  // The leader must not serve, because the controller may elect a log that is not in sync.
  bool AwaitsConfirmation(const ReplicaState& state) const {
    return state.unverified_end && (!state.is_sure() || is_challenged_);
  }
  bool IsWaitLong(const ReplicaState& state) const;
  Instant NextDeadline(const ReplicaState& state) const;

 private:
  struct Heard {
    metadata::ReplicaLog log;
    TailComparison comparison;
    bool operator==(const Heard&) const = default;
  };

  // A log counts only up to its first batch that is in conflict, and that neither an identifier nor
  // a third replica confirms.
  metadata::ReplicaLog CountedOwnLog(const ReplicaState& state) const;
  metadata::ReplicaLog CountedLogOf(const Heard& follower) const;
  metadata::LogReport EndReport(const ReplicaState& state, const LogFaults& faults) const;
  void Send(ReplicaState& state, metadata::LogReport report, Instant since, Duration period);

  Instant elected_at_;
  // Since the election, or since a follower was heard for the first time.
  Instant waits_since_;
  std::map<NodeId, Heard> heard_;
  // The leader is sure, but an in-sync or eligible follower has more than it.
  bool is_challenged_ = false;
  // A follower has said something new since the last report.
  bool has_news_ = false;
  std::optional<Instant> corrupt_since_;
  // Only one report is under way, so no later one can replace a leader that was confirmed.
  std::optional<int64_t> unanswered_id_;
  Instant next_report_at_;
};

}  // namespace weir::replica
