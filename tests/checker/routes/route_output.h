// SPDX-License-Identifier: Apache-2.0
// Checks that one target of a route equals a plain filter of the route's source: each committed
// record that passes it is there once, unchanged, in order, and in the partition for its key. Pure.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "client/core/record.h"
#include "tests/checker/findings.h"

namespace weir::checker {

// The records of a topic, by partition and offset.
using TopicRecords = std::map<std::pair<PartitionIndex, Offset>, client::ReadRecord>;

struct RouteTarget {
  std::string topic;
  std::function<bool(const client::ReadRecord&)> passes;
  // Each number of partitions that it has had.
  std::set<int32_t> partition_counts;
  // All that any consumer has read. Retention and compaction may have removed others unread.
  TopicRecords seen;
  // The sum of its high watermarks, which counts those too.
  int64_t appended = 0;
};

// The first header of a source record is unique. `source` has all that is committed.
void CheckRouteOutput(const TopicRecords& source, const RouteTarget& target, Findings& findings);

}  // namespace weir::checker
