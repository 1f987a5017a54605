// SPDX-License-Identifier: Apache-2.0
// Measures the queues that this node coordinates, for the admin API and for metrics. Progress comes
// from the coordinator's committed state, so a queue is measured even if it has no consumers and no
// leader has loaded it. One strand.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "proto/node/node_queues.pb.h"
#include "storage/features/queues/core/backlog.h"
#include "storage/internal_client/timestamp_lookup.h"
#include "storage/shard/shard_core.h"

namespace weir::queues {

class QueueMeter {
 public:
  // `core` outlives it.
  explicit QueueMeter(const storage::ShardCore& core) : core_(core) {}

  host::Methods Methods();

  // All of them, with the backlog of each topic. Each leader has `timeout` to respond.
  host::Task<std::vector<admin::v1::Queue>> MeasureAll(Duration timeout);

 private:
  using Groups = std::map<std::string, coordinator::share::GroupState>;

  host::Task<Answer<node::v1::ListShareGroupsResponse>> ListShareGroups(
      host::Caller caller, node::v1::ListShareGroupsRequest request);
  host::Task<Answer<node::v1::MeasureQueuesResponse>> MeasureQueues(
      host::Caller caller, node::v1::MeasureQueuesRequest request);

  // Of the partitions of __consumer_offsets that this node coordinates, by index.
  host::Task<std::map<int32_t, coordinator::share::State>> CopyStates();
  host::Task<std::vector<admin::v1::Queue>> Measure(Groups groups, bool wants_details,
                                                    Duration timeout);
  host::Task<void> AddViews(const std::vector<StoredQueue>& queues, Duration timeout,
                            LeaderReports& reports);
  host::Task<void> AddTimestamps(const std::vector<StoredQueue>& queues, LeaderReports& reports);

  const storage::ShardCore& core_;
  storage::TimestampLookup timestamps_{core_.peers};
};

}  // namespace weir::queues
