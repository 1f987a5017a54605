// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/link/cluster_calls.h"

#include <set>
#include <utility>

#include "common/metadata/mirror.h"
#include "storage/shard/ask_controller.h"

namespace weir::mirror {
namespace {

using node::v1::ChangeMirrorResponse;

std::set<NodeId> LeadersOf(const metadata::Image& image, const std::vector<TopicId>& topics) {
  std::set<NodeId> leaders;
  for (const TopicId& topic : topics) {
    if (!image.IsMirrored(topic)) continue;
    image.ForEachPartition(topic, [&](const PartitionId&, const metadata::Partition& partition) {
      if (partition.leader != kNoNode) leaders.insert(partition.leader);
    });
  }
  return leaders;
}

}  // namespace

host::Task<Answer<ChangeMirrorResponse>> ChangeMirror(const storage::ShardCore* core,
                                                      node::v1::ChangeMirrorRequest request) {
  return storage::AskControllerAndCatchUp(core, node::v1::MirrorChanges::kChangeMirror,
                                          std::move(request));
}

host::Task<std::map<PartitionId, node::v1::CopyStatus>> ReadCopies(const storage::ShardCore* core,
                                                                   std::string mirror,
                                                                   std::vector<TopicId> topics) {
  node::v1::ReadCopiesRequest request;
  request.set_mirror(mirror);
  for (const TopicId& topic : topics) request.add_topic_ids(topic.ToBytes());
  if (topics.empty()) topics = TopicsOf(core->image(), mirror);
  std::map<NodeId, node::v1::ReadCopiesRequest> requests;
  for (const NodeId leader : LeadersOf(core->image(), topics)) requests.emplace(leader, request);
  auto responses = co_await core->peers->AskEach(
      node::v1::MirrorStatus::kReadCopies, std::move(requests), coordinator::Peers::kPollPatience);
  std::map<PartitionId, node::v1::CopyStatus> copies;
  for (auto& [node, response] : responses) {
    if (!response) continue;
    for (node::v1::CopyStatus& copy : *response->mutable_copies()) {
      const auto topic = TopicId::FromBytes(copy.topic_id());
      if (!topic) continue;
      const PartitionId id{*topic, PartitionIndex(copy.partition().partition())};
      if (core->peers->LeaderOf(id) == node) copies[id] = std::move(copy);
    }
  }
  co_return copies;
}

std::vector<TopicId> TopicsOf(const metadata::Image& image, const std::string& mirror) {
  std::vector<TopicId> topics;
  for (const auto& [id, topic] : image.mirrored_topics) {
    if (topic.mirror == mirror) topics.push_back(id);
  }
  return topics;
}

}  // namespace weir::mirror
