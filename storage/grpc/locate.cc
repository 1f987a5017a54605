// SPDX-License-Identifier: Apache-2.0
#include "storage/grpc/locate.h"

#include <algorithm>

#include "common/access/grpc/rules/requirement.h"
#include "common/base/error_code.h"
#include "common/metadata/topic_config.h"
#include "common/records/limits.h"

namespace weir::grpc_edge {
namespace {

void DescribeTopic(const metadata::Image& image, const metadata::Topic& topic,
                   log::v1::LocateResponse::Topic* out) {
  out->set_topic_id(topic.id.ToBytes());
  const metadata::TopicConfig config = metadata::TopicConfigOf(image, topic.id);
  out->set_max_batch_bytes(static_cast<int32_t>(std::min(
      {config.max_message_bytes, config.segment_bytes, int64_t{records::kBatchBytesMax}})));
  image.ForEachPartition(topic.id, [&](const PartitionId& id, const metadata::Partition& record) {
    auto* partition = out->add_partitions();
    partition->set_partition(id.index.value());
    partition->set_leader(record.leader.value());
    partition->set_leader_epoch(record.leader_epoch.value());
    for (const auto& replica : record.replicas) partition->add_replicas(replica.node.value());
    for (NodeId node : record.isr) partition->add_isr(node.value());
  });
}

}  // namespace

log::v1::LocateResponse DescribeCluster(const metadata::Image& image,
                                        const std::vector<std::string>& topics,
                                        access::AccessControl& access, const host::Caller& caller) {
  constexpr auto kDescribe = security::Operation::kDescribe;
  log::v1::LocateResponse response;
  response.set_cluster_id(image.cluster_id.ToBytes());
  response.set_metadata_index(image.index.value());
  for (const auto& [id, known] : image.nodes) {
    const metadata::Listener* listener = known.ListenerNamed("client");
    if (!listener) continue;
    auto* node = response.add_nodes();
    node->set_node_id(id.value());
    node->set_endpoint(listener->host + ":" + std::to_string(listener->port));
    node->set_rack(known.rack);
  }
  if (topics.empty()) {
    access::ListingFilter filter(access, caller, log::v1::Log::kLocate, kDescribe,
                                 security::ResourceType::kTopic);
    for (const auto& [id, topic] : image.topics) {
      if (!filter.Shows(topic.name)) continue;
      auto* out = response.add_topics();
      out->set_name(topic.name);
      DescribeTopic(image, topic, out);
    }
  }
  for (const std::string& name : topics) {
    auto* out = response.add_topics();
    out->set_name(name);
    const auto needed = access::Requirement::On(security::Resource::Topic(name), kDescribe);
    if (!access::Authorize(access, image, caller, log::v1::Log::kLocate, needed).ok()) {
      out->set_error_code(static_cast<int32_t>(ErrorCode::kTopicAuthorizationFailed));
    } else if (const metadata::Topic* topic = image.TopicNamed(name)) {
      DescribeTopic(image, *topic, out);
    } else {
      out->set_error_code(static_cast<int32_t>(ErrorCode::kUnknownTopicOrPartition));
    }
  }
  return response;
}

}  // namespace weir::grpc_edge
