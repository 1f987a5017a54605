// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/schema/metadata.h"

#include <algorithm>
#include <set>
#include <utility>

#include "common/metadata/internal_topics.h"
#include "storage/kafka/requests/broker.h"
#include "storage/kafka/requests/call.h"
#include "storage/kafka/requests/cluster_view.h"
#include "storage/kafka/requests/request_access.h"
#include "storage/kafka/requests/topics/first_use.h"
#include "storage/kafka/unfenced_nodes.h"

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

// The leaders that the response would name.
std::set<NodeId> LeadersFor(const Broker& broker, const Call<MetadataApi>& call) {
  const metadata::Image& image = broker.catalog->image();
  std::set<NodeId> leaders;
  if (AsksForAll(call)) {
    for (const auto& [id, partition] : image.partitions) leaders.insert(partition.leader);
    return leaders;
  }
  const RequestAccess access(broker, call);
  std::set<TopicId> seen;
  for (const MetadataRequest::Topic& asked : *call.request().topics) {
    const auto topic = FindTopic(image, asked.name, asked.topic_id);
    if (!topic || !seen.insert((*topic)->id).second) continue;
    // The wait must not reveal that a hidden topic exists.
    if (!access.Allows(AclOperation::kDescribe, AclResource::Topic((*topic)->name))) continue;
    image.ForEachPartition((*topic)->id, [&](const PartitionId&, const auto& partition) {
      leaders.insert(partition.leader);
    });
  }
  return leaders;
}

MetadataResponse::Broker DescribeBroker(const metadata::Node& node,
                                        const metadata::Listener& listener) {
  return {.node_id = node.id.value(),
          .host = listener.host,
          .port = listener.port,
          .rack = node.rack.empty() ? std::nullopt : std::optional<std::string_view>(node.rack)};
}

bool NamesReplicaOn(const MetadataResponse& response, NodeId node) {
  return std::ranges::any_of(response.topics, [node](const Topic& topic) {
    return std::ranges::any_of(topic.partitions, [node](const auto& partition) {
      return std::ranges::count(partition.replica_nodes, node.value()) > 0;
    });
  });
}

// librdkafka loses a second if a broker vanishes in the response that moves its partitions. Admin
// clients, which call every listed broker, ask for no topics or for all, and do not get these.
void AddCrashedBrokers(const metadata::Image& image, std::string_view listener_name,
                       const std::set<NodeId>& recently_crashed, MetadataResponse& response) {
  for (const NodeId id : recently_crashed) {
    const metadata::Node* node = image.nodes.Find(id);
    if (node == nullptr || node->state != metadata::NodeState::kFenced) continue;
    const metadata::Listener* listener = node->ListenerNamed(listener_name);
    if (listener == nullptr || !NamesReplicaOn(response, id)) continue;
    response.brokers.push_back(DescribeBroker(*node, *listener));
  }
}

void Respond(Broker& broker, Call<MetadataApi>& call, const NotMade& not_made,
             const std::set<NodeId>& recently_crashed) {
  const metadata::Image& image = broker.catalog->image();
  const ClusterView view(image, call.caller().listener);
  const MetadataRequest& request = call.request();
  const RequestAccess access(broker, call);
  const std::string cluster_id = image.cluster_id.ToString();
  MetadataResponse response{.cluster_id = cluster_id};
  // Whoever asks for the controller gets a node that passes on what controllers decide.
  response.controller_id = UnfencedNode(image, broker.self).value_or(broker.self).value();
  if (request.include_cluster_authorized_operations) {
    response.cluster_authorized_operations = access.OperationsOnCluster();
  }
  view.ForEachNode([&](const metadata::Node& node, const metadata::Listener& listener) {
    response.brokers.push_back(DescribeBroker(node, listener));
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
  AddCrashedBrokers(image, call.caller().listener, recently_crashed, response);
  call.Answer(response);
}

// A client that is sent to a crashed leader waits for up to a second before it asks again.
void RespondAfterFailover(Broker& broker, const std::shared_ptr<Call<MetadataApi>>& call,
                          NotMade not_made) {
  broker.await_leaders(LeadersFor(broker, *call), [&broker, call, not_made = std::move(not_made)](
                                                      const std::set<NodeId>& recently_crashed) {
    if (call->throttle()) call->throttle()->StartTiming();
    Respond(broker, *call, not_made, recently_crashed);
  });
}

}  // namespace

// Before its first image a node knows nothing, not even that a topic is missing.
void MetadataApi::Serve(Broker& broker, std::shared_ptr<Call<MetadataApi>> call) {
  AwaitUnfencedNode(*broker.catalog, [&broker, call = std::move(call)](weir::Answer<void> known) {
    if (!known) return call->HangUp(known.error());
    MakeMissingTopics(broker, call, [&broker, call](NotMade not_made) {
      RespondAfterFailover(broker, call, std::move(not_made));
    });
  });
}

}  // namespace weir::kafka
