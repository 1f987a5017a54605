// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/schema/list_partition_reassignments.h"

#include "storage/kafka/requests/broker.h"
#include "storage/kafka/requests/call.h"
#include "storage/kafka/requests/cluster_view.h"
#include "storage/kafka/requests/request_access.h"

namespace weir::kafka {
namespace {

using Topic = ListPartitionReassignmentsResponse::Topic;

void AddIfMoving(PartitionIndex index, const metadata::Partition& partition, Topic& topic) {
  if (!partition.is_moving()) return;
  topic.partitions.push_back({.partition_index = index.value(),
                              .replicas = ReplicasOf(partition),
                              .adding_replicas = NumbersOf(partition.adding),
                              .removing_replicas = NumbersOf(partition.removing)});
}

std::vector<Topic> AllMoving(const metadata::Image& image) {
  std::vector<Topic> moving;
  for (const auto& [id, known] : image.topics) {
    Topic topic{.name = known.name};
    image.ForEachPartition(id, [&](const PartitionId& partition, const auto& record) {
      AddIfMoving(partition.index, record, topic);
    });
    if (!topic.partitions.empty()) moving.push_back(std::move(topic));
  }
  return moving;
}

// What is not there does not move.
std::vector<Topic> MovingOf(const metadata::Image& image,
                            const std::vector<ListPartitionReassignmentsRequest::Topic>& asked) {
  std::vector<Topic> moving;
  for (const auto& [name, partitions] : asked) {
    const metadata::Topic* known = image.TopicNamed(std::string(name));
    if (known == nullptr) continue;
    Topic topic{.name = name};
    for (int32_t index : partitions) {
      const auto* record = image.partitions.Find({known->id, PartitionIndex(index)});
      if (record != nullptr) AddIfMoving(PartitionIndex(index), *record, topic);
    }
    if (!topic.partitions.empty()) moving.push_back(std::move(topic));
  }
  return moving;
}

}  // namespace

void ListPartitionReassignmentsApi::Serve(
    Broker& broker, std::shared_ptr<Call<ListPartitionReassignmentsApi>> call) {
  broker.catalog->Await(LogIndex(1), [&broker, call = std::move(call)](Answer<void> known) {
    if (!known) return call->HangUp(known.error());
    if (AnswerIfDenied(broker, *call, AclOperation::kDescribe)) return;
    const metadata::Image& image = broker.catalog->image();
    const auto& asked = call->request().topics;
    ListPartitionReassignmentsResponse response{.error_message = std::nullopt};
    response.topics = asked ? MovingOf(image, *asked) : AllMoving(image);
    call->Answer(response);
  });
}

}  // namespace weir::kafka
