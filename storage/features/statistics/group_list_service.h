// SPDX-License-Identifier: Apache-2.0
// Lists consumer groups. It searches and sorts a cached list of all groups, and asks the
// coordinators for the current state and lag of only those on the page. One strand.
#pragma once

#include <cstddef>
#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "proto/node/statistics.pb.h"
#include "storage/features/statistics/core/group_table.h"
#include "storage/features/statistics/last_listing.h"
#include "storage/features/statistics/shared_snapshot.h"
#include "storage/shard/shard_core.h"

namespace weir::statistics {

class GroupListService {
 public:
  // `core` outlives it.
  explicit GroupListService(const storage::ShardCore& core);

  host::Task<Answer<admin::v1::ListGroupStatisticsResponse>> List(
      host::Caller caller, admin::v1::ListGroupStatisticsRequest request);
  host::Task<Answer<node::v1::FindConsumerGroupsResponse>> FindConsumerGroups(
      host::Caller caller, node::v1::FindConsumerGroupsRequest request);

 private:
  struct AllGroups {
    std::vector<GroupRow> rows;
    // Of __consumer_offsets.
    std::set<int32_t> unavailable_partitions;

    size_t size() const { return rows.size(); }
  };

  host::Task<AllGroups> ListAllGroups();
  // Adds the groups of one page to `response`, and takes deleted ones off its total.
  host::Task<void> DescribePage(std::vector<const GroupRow*> page, std::string topic,
                                TopicFilter shows,
                                admin::v1::ListGroupStatisticsResponse* response);

  const storage::ShardCore& core_;
  SharedSnapshot<AllGroups> all_groups_;
  LastListing<std::vector<const GroupRow*>> last_listing_;
};

}  // namespace weir::statistics
