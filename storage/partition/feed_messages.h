// SPDX-License-Identifier: Apache-2.0
// What a leader's node says to a follower's, as messages. Pure.
#pragma once

#include "common/base/error_code.h"
#include "common/base/ids.h"
#include "proto/node/replication.pb.h"
#include "storage/partition/frames/feed_frame.h"

namespace weir::partition {

// Its records begin at `offset`, and go behind it.
node::v1::FromLeader DataMessage(const FollowName& follow, Offset offset, const LeaderNews& news);
node::v1::FromLeader NewsMessage(const FollowName& follow, const LeaderNews& news);
// The logs part where the leader's `epoch` ends.
node::v1::FromLeader DivergingMessage(const FollowName& follow, LeaderEpoch epoch, Offset end);
node::v1::FromLeader RefusedMessage(const FollowName& follow, ErrorCode code, Offset log_start);

}  // namespace weir::partition
