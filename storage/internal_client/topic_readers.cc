// SPDX-License-Identifier: Apache-2.0
#include "storage/internal_client/topic_readers.h"

#include <utility>
#include <vector>

#include "proto/node/statistics.pb.h"
#include "storage/internal_client/lookups.h"

namespace weir::storage {

host::Task<TopicReaders> FindReaders(coordinator::Peers* peers, std::string topic) {
  TopicReaders readers;
  std::set<NodeId> leaders;
  for (const auto& [partition, leader] : CoordinatorsIn(peers->image())) {
    readers.unavailable_partitions.insert(partition.index.value());
    leaders.insert(leader);
  }
  node::v1::FindConsumerGroupsRequest request;
  request.set_topic(std::move(topic));
  std::vector<host::Task<Answer<node::v1::FindConsumerGroupsResponse>>> calls;
  calls.reserve(leaders.size());
  for (const NodeId leader : leaders) {
    calls.push_back(peers->Ask(leader, node::v1::NodeStatistics::kFindConsumerGroups, request,
                               coordinator::Peers::kPollPatience));
  }
  const auto results = co_await host::All(std::move(calls));
  for (const auto& found : results) {
    if (!found) continue;
    readers.ids.insert(found->group_ids().begin(), found->group_ids().end());
    for (const int32_t searched : found->partitions()) {
      readers.unavailable_partitions.erase(searched);
    }
  }
  co_return readers;
}

}  // namespace weir::storage
