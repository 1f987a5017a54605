// SPDX-License-Identifier: Apache-2.0
#include "storage/internal_client/lookups.h"

#include "common/base/excerpt.h"
#include "common/metadata/internal_topics.h"
#include "common/metadata/topic_name.h"

namespace weir::storage {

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

}  // namespace weir::storage
