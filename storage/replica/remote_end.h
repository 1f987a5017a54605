// SPDX-License-Identifier: Apache-2.0
// Where a tiered partition's records in the bucket end, and which logs must restart there
// (docs/design/tiered-storage.md). Pure.
#pragma once

#include <optional>

#include "common/base/ids.h"
#include "common/collections/epoch_history.h"
#include "storage/replica/follow_request.h"

namespace weir::replica {

using LeaderEpochs = EpochHistory<LeaderEpoch, Offset>;

// Everything below `end` is committed, whatever a replica has there.
struct RemoteEnd {
  Offset end;
  // Of the batch below `end`; kNoLeaderEpoch if the bucket does not have it.
  LeaderEpoch last_epoch = kNoLeaderEpoch;
  // While tiering is being turned off: the log start offset, from which each replica needs all.
  std::optional<Offset> download_start = {};
  bool operator==(const RemoteEnd&) const = default;
};

// Whether a log ends below the remote end, or has other records there. It must not lead.
bool LacksRemoteEnd(const RemoteEnd& remote, Offset log_end, const LeaderEpochs& epochs);

// The leader's log, which does not lack the remote end.
struct LeaderLog {
  Offset start;
  const LeaderEpochs& epochs;
};

// Whether a follower outside the ISR discards its log, and restarts it at the remote end.
bool ShouldRestart(const RemoteEnd& remote, const LeaderLog& leader, const FollowRequest& follower);

}  // namespace weir::replica
