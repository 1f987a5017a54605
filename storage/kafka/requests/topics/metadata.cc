// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/schema/metadata.h"

#include <set>
#include <utility>

#include "common/metadata/internal_topics.h"
#include "storage/kafka/requests/broker.h"
#include "storage/kafka/requests/call.h"
#include "storage/kafka/requests/cluster_view.h"
#include "storage/kafka/requests/request_access.h"
#include "storage/kafka/requests/topics/first_use.h"

namespace weir::kafka {
namespace {

using Topic = MetadataResponse::Topic;

// What no answer can be without; clients ask for all by it in version 0.
bool AsksForAll(const Call<MetadataApi>& call) {
  const auto& topics = call.request().topics;
  return !topics || (call.version() == 0 && topics->empty());
}

// Older answers have no word for none.
std::optional<std::string_view> NameOf(const MetadataRequest::Topic& asked, int version) {
  constexpr int kKnowsNone = 12;
  return version < kKnowsNone ? asked.name.value_or("") : asked.name;
}

Topic Describe(const ClusterView& view, const metadata::Topic& topic) {
  Topic out{.name = topic.name,
            .topic_id = topic.id,
            .is_internal = metadata::IsInternalTopic(topic.name)};
  view.image().ForEachPartition(
      topic.id, [&](const PartitionId& id, const metadata::Partition& partition) {
        out.partitions.push_back({.error_code = static_cast<int16_t>(view.HealthOf(partition)),
                                  .partition_index = id.index.value(),
                                  .leader_id = view.LeaderOf(partition),
                                  .leader_epoch = partition.leader_epoch.value(),
                                  .replica_nodes = ReplicasOf(partition),
                                  .isr_nodes = NumbersOf(partition.isr),
                                  .offline_replicas = OfflineReplicasOf(view.image(), partition)});
      });
  return out;
}

void Respond(Broker& broker, Call<MetadataApi>& call, const NotMade& not_made) {
  const metadata::Image& image = broker.catalog->image();
  const ClusterView view(image, call.caller().listener);
  const MetadataRequest& request = call.request();
  const RequestAccess access(broker, call);
  const std::string cluster_id = image.cluster_id.ToString();
  MetadataResponse response{.cluster_id = cluster_id};
  // Whoever asks for the controller gets a node that passes on what controllers decide.
  response.controller_id = broker.self.value();
  if (request.include_cluster_authorized_operations) {
    response.cluster_authorized_operations = access.OperationsOnCluster();
  }
  view.ForEachNode([&](const metadata::Node& node, const metadata::Listener& listener) {
    response.brokers.push_back(
        {.node_id = node.id.value(),
         .host = listener.host,
         .port = listener.port,
         .rack = node.rack.empty() ? std::nullopt : std::optional<std::string_view>(node.rack)});
  });
  const auto add = [&](const metadata::Topic& topic) {
    Topic& out = response.topics.emplace_back(Describe(view, topic));
    if (!request.include_topic_authorized_operations) return;
    out.topic_authorized_operations = access.OperationsOn(AclResource::Topic(topic.name));
  };
  if (AsksForAll(call)) {
    auto filter = access.FilterOf(security::ResourceType::kTopic);
    for (const auto& [id, topic] : image.topics) {
      if (filter.Shows(topic.name)) add(topic);
    }
    return call.Answer(response);
  }
  // However long the request is, the answer has no more partitions than there are.
  std::set<TopicId> told;
  std::set<std::pair<Uuid, std::optional<std::string_view>>> denied;
  for (const MetadataRequest::Topic& asked : *request.topics) {
    const auto allowed =
        access.Topic(AclOperation::kDescribe, asked.name.value_or(""), asked.topic_id);
    if (!allowed && !denied.emplace(asked.topic_id, asked.name).second) continue;
    auto topic =
        allowed ? FindTopic(image, asked.name, asked.topic_id) : std::unexpected(allowed.error());
    if (topic) {
      if (told.insert((*topic)->id).second) add(**topic);
    } else {
      const ErrorCode code = WhyMissing(not_made, asked.name.value_or(""), topic.error().code);
      response.topics.push_back({.error_code = static_cast<int16_t>(code),
                                 .name = NameOf(asked, call.version()),
                                 .topic_id = asked.topic_id});
    }
  }
  call.Answer(response);
}

}  // namespace

// Before its first image a node knows nothing, not even that a topic is missing.
void MetadataApi::Serve(Broker& broker, std::shared_ptr<Call<MetadataApi>> call) {
  broker.catalog->Await(LogIndex(1), [&broker, call = std::move(call)](weir::Answer<void> known) {
    if (!known) return call->HangUp(known.error());
    MakeMissingTopics(broker, call, [&broker, call](const NotMade& not_made) {
      Respond(broker, *call, not_made);
    });
  });
}

}  // namespace weir::kafka
