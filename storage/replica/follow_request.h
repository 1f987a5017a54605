// SPDX-License-Identifier: Apache-2.0
// A follower's wish, as the leader hears it, and the leader's answer.
#pragma once

#include <utility>
#include <variant>
#include <vector>

#include "common/base/error_code.h"
#include "common/base/ids.h"
#include "storage/replica/fingerprint.h"

namespace weir::replica {

struct FollowRequest {
  NodeId node = kNoNode;
  NodeEpoch node_epoch = kNoNodeEpoch;
  LeaderEpoch leader_epoch = kNoLeaderEpoch;
  Offset offset;
  LeaderEpoch last_epoch = kNoLeaderEpoch;
  Offset flushed;
  // Where its log begins.
  Offset start{0};
  // Up to where it is compacted.
  Offset clean_end{0};
  // Where its last corrupt range ends.
  Offset corrupt_end{0};
  // The epochs before `last_epoch` in its log, the latest first, and where each ends.
  std::vector<std::pair<LeaderEpoch, Offset>> earlier_epochs = {};
  // It may have lost its last records itself.
  bool is_unsure = false;
  // Its recovery found evidence of that.
  bool may_lack_end = false;
  // As in node::v1::Follow.
  Offset unconfirmed_from = Offset::Max();
  Offset described_from{0};
  std::vector<Fingerprint> fingerprints = {};
  // The leader's driver adds how those compare with its log.
  TailComparison comparison = {};
};

// What a follower says when it stops following. Neither holds for a stream that breaks.
struct UnfollowReason {
  // It may have newer metadata, and be taking another role.
  bool has_left = false;
  // It follows again once its log is reopened or moved.
  bool will_return = false;
};

struct Accepted {
  bool operator==(const Accepted&) const = default;
};
struct Diverging {
  LeaderEpoch epoch;
  Offset end;
  bool operator==(const Diverging&) const = default;
};
struct Refused {
  ErrorCode code;
  bool operator==(const Refused&) const = default;
};
using FollowAnswer = std::variant<Accepted, Diverging, Refused>;

}  // namespace weir::replica
