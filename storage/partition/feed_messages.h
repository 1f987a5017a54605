// SPDX-License-Identifier: Apache-2.0
// What a leader's node says to a follower's, as messages. Pure.
#pragma once

#include <cstdint>

#include "common/base/error_code.h"
#include "common/base/ids.h"
#include "proto/node/replication.pb.h"

namespace weir::partition {

// Names one Follow in all that answers it.
struct FollowName {
  PartitionId partition;
  LeaderEpoch epoch = kNoLeaderEpoch;
  // The follower's number.
  int64_t follow_id = 0;
};

// What a follower is told beside records: with them, or alone where there are none.
struct LeaderNews {
  Offset high_watermark;
  Offset log_start;
  Offset clean_everywhere;

  // Who was told this has something to hear of `now`.
  bool IsOlderThan(const LeaderNews& now) const {
    return high_watermark < now.high_watermark || log_start != now.log_start ||
           clean_everywhere < now.clean_everywhere;
  }
};

// Its records begin at `offset`, and go behind it.
node::v1::FromLeader DataMessage(const FollowName& follow, Offset offset, const LeaderNews& news);
node::v1::FromLeader NewsMessage(const FollowName& follow, const LeaderNews& news);
// The logs part where the leader's `epoch` ends.
node::v1::FromLeader DivergingMessage(const FollowName& follow, LeaderEpoch epoch, Offset end);
node::v1::FromLeader RefusedMessage(const FollowName& follow, ErrorCode code, Offset log_start);

}  // namespace weir::partition
