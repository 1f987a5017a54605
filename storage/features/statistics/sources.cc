// SPDX-License-Identifier: Apache-2.0
#include "storage/features/statistics/sources.h"

#include "common/base/excerpt.h"
#include "common/host/sleep.h"
#include "common/metadata/internal_topics.h"
#include "common/metadata/topic_name.h"
#include "storage/features/statistics/core/group_table.h"

namespace weir::statistics {

Answer<void> CheckHasMetadata(const metadata::Image& image) {
  if (image.index > LogIndex(0)) return {};
  return Refuse(ErrorCode::kBrokerNotAvailable,
                "this node has not received the cluster's metadata yet; try again");
}

Answer<metadata::Topic> FindTopic(const metadata::Image& image, const std::string& name) {
  if (const metadata::Topic* topic = image.TopicNamed(name)) return *topic;
  return Refuse(ErrorCode::kUnknownTopicOrPartition,
                "there is no topic '" + Excerpt(name, metadata::kTopicNameMax) + "'");
}

std::map<PartitionId, NodeId> CoordinatorsIn(const metadata::Image& image) {
  std::map<PartitionId, NodeId> leaders;
  if (const TopicId* topic = image.topic_ids.Find(metadata::kOffsetsTopic)) {
    image.ForEachPartition(*topic, [&](const PartitionId& id, const metadata::Partition& each) {
      leaders.emplace(id, each.leader);
    });
  }
  return leaders;
}

host::Task<Answer<admin::v1::Group>> DescribeGroup(coordinator::Peers* peers, std::string id,
                                                   Duration timeout) {
  const auto partition = metadata::HomeOf(peers->image(), metadata::kOffsetsTopic, id);
  if (!partition) {
    // host::All needs each of its tasks to suspend.
    co_await host::Yield(peers->host().strand);
    co_return Refuse(ErrorCode::kGroupIdNotFound, "the cluster has no groups");
  }
  admin::v1::GetGroupRequest request;
  request.set_name(std::string(kGroupPrefix) + id);
  co_return co_await peers->Ask(peers->LeaderOf(*partition), admin::v1::Groups::kGetGroup,
                                std::move(request), timeout);
}

}  // namespace weir::statistics
