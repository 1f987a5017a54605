// SPDX-License-Identifier: Apache-2.0
// A queue's figures, from the progress that its coordinator stores and what its leaders report.
// Pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "common/metadata/image.h"
#include "proto/admin/queues.pb.h"
#include "storage/coordinator/group/state.h"
#include "storage/metrics/lag.h"

namespace weir::queues {

inline constexpr int64_t kUnknown = -1;

struct StoredPartition {
  std::string topic;
  PartitionId id;
  // Nothing: the group has not begun it.
  std::optional<coordinator::share::Progress> progress;
  // The group will begin it at its start, whatever share.auto.offset.reset says.
  bool is_added = false;
};

struct StoredQueue {
  std::string group;
  coordinator::share::GroupState state;
  // All partitions of the topics that it has read or subscribes to, by topic name and index.
  std::vector<StoredPartition> partitions;
  // Where it would begin a partition: at the log end, or (at the earliest) at the log start.
  bool begins_at_end = true;
  bool gets_aborted_records = true;
};
StoredQueue StoredQueueOf(const metadata::Image& image, const std::string& group,
                          const coordinator::share::GroupState& state);

// Each lacks what no leader has reported.
struct LeaderReports {
  metrics::LagSurvey lags;
  // The partitions whose leader has sent `views`. A group that has none there is not loaded.
  std::set<PartitionId> viewed;
  std::map<std::pair<std::string, PartitionId>, admin::v1::Backlog> views;
  // Of the first record at or after an offset. Nothing: only transaction markers follow.
  std::map<std::pair<PartitionId, Offset>, std::optional<WallTime>> timestamps;
};

// Where the queue goes on reading. Its offset is 0 if it has not begun the partition.
metrics::Reader ReaderOf(const StoredQueue& queue, const StoredPartition& partition);

// Nothing if the partition has no unfinished record, or its range is unknown.
std::optional<Offset> OldestOffsetOf(const StoredQueue& queue, const StoredPartition& partition,
                                     const LeaderReports& reports);

admin::v1::Backlog BacklogOf(const StoredQueue& queue, const StoredPartition& partition,
                             const LeaderReports& reports, WallTime now);

// A figure is unknown if one of its parts is, because a partial sum would look like progress.
void AddBacklog(const admin::v1::Backlog& part, admin::v1::Backlog& total);

}  // namespace weir::queues
