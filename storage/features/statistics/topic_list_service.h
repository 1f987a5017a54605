// SPDX-License-Identifier: Apache-2.0
// Lists topics with their sizes and rates. The topics come from the current metadata, and their
// figures from a cached survey of the nodes. One strand.
#pragma once

#include <cstddef>
#include <set>

#include "storage/features/statistics/core/topic_table.h"
#include "storage/features/statistics/last_listing.h"
#include "storage/features/statistics/shared_snapshot.h"
#include "storage/shard/shard_core.h"

namespace weir::statistics {

class TopicListService {
 public:
  // `core` outlives it.
  explicit TopicListService(const storage::ShardCore& core);

  host::Task<Answer<admin::v1::ListTopicStatisticsResponse>> List(
      host::Caller caller, admin::v1::ListTopicStatisticsRequest request);

 private:
  struct Survey {
    PartitionLoads loads;
    std::set<NodeId> unavailable_nodes;

    size_t size() const { return loads.size(); }
  };

  struct Listing {
    // The rows point into this copy.
    metadata::Image image;
    SortedTopics topics;
  };

  host::Task<Survey> SurveyNodes();

  const storage::ShardCore& core_;
  SharedSnapshot<Survey> survey_;
  LastListing<Listing> last_listing_;
};

}  // namespace weir::statistics
