// SPDX-License-Identifier: Apache-2.0
// What a replica wants done. Its driver carries it out, in this order.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <variant>

#include "common/base/ids.h"
#include "common/metadata/log_report.h"
#include "storage/replica/follow_request.h"

namespace weir::replica {

struct RaiseHighWatermark {
  Offset to;
  bool operator==(const RaiseHighWatermark&) const = default;
};
struct AskIsr {
  LeaderEpoch leader_epoch;
  PartitionEpoch partition_epoch;
  std::map<NodeId, NodeEpoch> isr;
  // Marked members that `isr` leaves out early. The controller keeps them unless their disks hang.
  std::set<NodeId> stalled = {};
  bool operator==(const AskIsr&) const = default;
};
// For the controller, whose verdict repeats the id.
struct ReportLogs {
  int64_t report_id;
  metadata::LogReport report;
};
// Be connected to this node, and say StreamOpened when that is so; Disconnect ends it.
struct Connect {
  NodeId leader;
  bool operator==(const Connect&) const = default;
};
struct Disconnect {
  NodeId leader;
  bool operator==(const Disconnect&) const = default;
};
struct FollowFrom {
  NodeId leader;
  int64_t follow_id;
  FollowRequest request;
};
struct Acknowledge {
  NodeId leader;
  LeaderEpoch leader_epoch;
  Offset appended;
  Offset flushed;
};
// Cut the local log; then say Cut. No other input but LocalMoved comes in between.
struct TruncateTo {
  Offset end;
  bool operator==(const TruncateTo&) const = default;
};
struct RestartAt {
  Offset start;
  bool operator==(const RestartAt&) const = default;
};
using Effect = std::variant<RaiseHighWatermark, AskIsr, ReportLogs, Connect, Disconnect, FollowFrom,
                            Acknowledge, TruncateTo, RestartAt>;

}  // namespace weir::replica
