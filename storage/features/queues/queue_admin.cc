// SPDX-License-Identifier: Apache-2.0
#include "storage/features/queues/queue_admin.h"

#include <algorithm>
#include <chrono>
#include <iterator>

#include "common/access/grpc/rules/requirement.h"
#include "common/api/caveats.h"
#include "common/base/concat.h"
#include "common/base/excerpt.h"
#include "common/consent/plan.h"
#include "common/edge/serve.h"
#include "common/metadata/group_config.h"
#include "common/metadata/internal_topics.h"
#include "common/metadata/share_config.h"
#include "common/metadata/topic_name.h"
#include "proto/admin/queues.pb.h"
#include "storage/features/queues/calls.h"
#include "storage/features/queues/core/backlog.h"
#include "storage/features/queues/redriver.h"
#include "storage/features/queues/waiting_dead_letters.h"
#include "storage/internal_client/lookups.h"

namespace weir::queues {
namespace {

namespace v1 = admin::v1;
using node::v1::MeasureQueuesRequest;
using node::v1::MeasureQueuesResponse;
using security::Operation;
using security::Resource;

// The coordinator calls the leaders up to four times.
constexpr Duration kMeasureTimeout = 5 * coordinator::Peers::kPollPatience;
// A call's last read and write may both have to wait.
constexpr Duration kRedriveTimeout = std::chrono::seconds(30);
constexpr int64_t kRedriveBytesMax = 256 << 20;

std::unexpected<Refusal> NoSuchQueue(const std::string& group) {
  return Refuse(ErrorCode::kGroupIdNotFound,
                "there is no queue '" + Excerpt(group, metadata::kTopicNameMax) +
                    "'; a queue is a share group, which its first consumer creates");
}

std::unexpected<Refusal> CoordinatorFailure(const Refusal& refusal) {
  if (!IsTransient(refusal.code)) return std::unexpected(refusal);
  return Refuse(ErrorCode::kCoordinatorNotAvailable,
                "a queue's coordinator is unavailable: " + refusal.message);
}

void PutSettings(const metadata::Image& image, const std::string& group, v1::Queue& queue) {
  for (const metadata::GroupConfigDefinition& each : metadata::GroupConfigDefinitions()) {
    if (!each.key.contains("share.") && !each.key.starts_with("errors.deadletterqueue.")) continue;
    const metadata::EffectiveConfig effective = metadata::EffectiveGroupConfig(image, group, each);
    v1::Queue::Setting& setting = *queue.add_settings();
    setting.set_key(std::string(each.key));
    setting.set_value(api::AsText(effective.value));
    setting.set_is_default(effective.is_default);
  }
}

Answer<void> CheckRedrive(const v1::RedriveQueueRequest& request, int32_t partition_count) {
  if (request.max_records() < 0) {
    return Refuse(ErrorCode::kInvalidRequest, "max_records must not be negative");
  }
  for (const v1::RedriveRange& range : request.remaining()) {
    if (range.partition() >= 0 && range.partition() < partition_count) continue;
    return Refuse(ErrorCode::kInvalidRequest,
                  "remaining must be empty, or as the previous call returned it");
  }
  return {};
}

v1::PurgeQueueResponse::Partition PurgedOf(const v1::Queue::Partition& partition) {
  v1::PurgeQueueResponse::Partition purged;
  purged.set_topic(partition.topic());
  purged.set_partition(partition.partition());
  purged.set_purged_count(partition.backlog().depth());
  return purged;
}

// Records that arrive after the preview stay.
std::map<NodeId, node::v1::LeaderPurgeRequest> BindPurge(const storage::ShardCore& core,
                                                         const std::string& group,
                                                         const QueuePartitions& partitions,
                                                         consent::Plan& plan) {
  std::map<NodeId, node::v1::LeaderPurgeRequest> requests;
  std::map<std::string, int64_t> depths;
  for (const v1::Queue::Partition& each : partitions) {
    const auto id = coordinator::TopicPartition{each.topic(), each.partition()}.IdIn(core.image());
    const std::string place = PlaceOf(each.topic(), each.partition());
    plan.Bind("topic " + each.topic(), id.value_or(PartitionId()).topic.ToBytes());
    // A seek since the preview would have brought finished records back.
    plan.BindAtMost("start " + place, -each.start_offset());
    node::v1::LeaderPurgeRequest& at_leader = requests[id ? core.peers->LeaderOf(*id) : kNoNode];
    at_leader.set_group_id(group);
    at_leader.add_end_offsets(plan.Pin("end " + place, each.high_watermark()));
    *at_leader.add_partitions() = PurgedOf(each);
    depths[each.topic()] += each.backlog().depth();
  }
  for (const auto& [topic, depth] : depths) {
    const int64_t count = plan.Pin("depth " + topic, depth);
    if (count == 0) continue;
    plan.Add(consent::Loss{
        .kind = consent::kSkippedRecords,
        .resource = "topics/" + topic,
        .count = count,
        .description = Concat("discards up to ", consent::Counted(count, "unfinished record"),
                              " of ", topic, " from queue ", api::AsText(group))});
  }
  return requests;
}

}  // namespace

host::Methods QueueAdmin::Methods() {
  return {edge::Serve(v1::Queues::kListQueues, this, &QueueAdmin::List),
          edge::Serve(v1::Queues::kGetQueue, this, &QueueAdmin::Get),
          edge::Serve(v1::Queues::kPurgeQueue, this, &QueueAdmin::Purge),
          edge::Serve(v1::Queues::kRedriveQueue, this, &QueueAdmin::Redrive)};
}

NodeId QueueAdmin::CoordinatorOf(const std::string& group) const {
  const auto partition = metadata::HomeOf(core_.image(), metadata::kOffsetsTopic, group);
  return partition ? core_.peers->LeaderOf(*partition) : kNoNode;
}

void QueueAdmin::Summarize(const host::Caller& caller, v1::Queue& queue) const {
  std::set<std::string> hidden;
  v1::Backlog& total = *queue.mutable_backlog();
  for (const v1::Queue::Topic& each : queue.topics()) {
    if (access::MayDescribe(*core_.access, caller, security::Resource::Topic(each.topic()))) {
      AddBacklog(each.backlog(), total);
    } else {
      hidden.insert(each.topic());
      api::AddCaveat(total, "", api::kPartial, api::kHiddenTopicsReason);
    }
  }
  auto hide = [&](auto& items) {
    auto is_hidden = [&](const auto& each) { return hidden.contains(each.topic()); };
    items.erase(std::remove_if(items.begin(), items.end(), is_hidden), items.end());
  };
  hide(*queue.mutable_topics());
  hide(*queue.mutable_partitions());
}

Answer<void> QueueAdmin::AuthorizeTopic(const host::Caller& caller, rpc::MethodName method,
                                        Operation operation, const std::string& topic) const {
  auto allowed = core_.access->Authorize(caller, method, operation, Resource::Topic(topic));
  if (allowed || access::MayDescribe(*core_.access, caller, security::Resource::Topic(topic)))
    return allowed;
  return Refuse(allowed.error().code, std::string("this user is not allowed to ") +
                                          (operation == Operation::kWrite ? "WRITE" : "READ") +
                                          " a topic that the queue uses");
}

host::Task<QueueAdmin::Listed> QueueAdmin::ListGroups(const host::Caller& caller) {
  Listed listed;
  std::map<NodeId, node::v1::ListShareGroupsRequest> requests;
  for (const auto& [partition, leader] : storage::CoordinatorsIn(core_.image())) {
    listed.unavailable.insert(partition.index.value());
    requests.try_emplace(leader);
  }
  const auto responses = co_await core_.peers->AskEach(node::v1::NodeQueues::kListShareGroups,
                                                       requests, coordinator::Peers::kPollPatience);
  // As in Kafka, DESCRIBE on the cluster shows all groups.
  const bool shows_all = core_.access->TryAuthorize(caller, v1::Queues::kListQueues,
                                                    Operation::kDescribe, Resource::Cluster());
  access::ListingFilter filter(*core_.access, caller, v1::Queues::kListQueues, Operation::kDescribe,
                               security::ResourceType::kGroup);
  if (!shows_all) listed.why_partial = filter.WhyPartial();
  for (const auto& [node, response] : responses) {
    if (!response) continue;
    for (const int32_t index : response->partitions()) listed.unavailable.erase(index);
    for (const std::string& id : response->group_ids()) {
      if (!shows_all && !filter.Shows(id)) continue;
      listed.groups[std::string(kQueuePrefix) + api::AsText(id)] = id;
    }
  }
  co_return listed;
}

host::Task<Answer<v1::ListQueuesResponse>> QueueAdmin::List(host::Caller caller,
                                                            v1::ListQueuesRequest request) {
  CO_RETURN_IF_ERROR(storage::CheckHasMetadata(core_.image()));
  v1::ListQueuesResponse page;
  const Listed listed = co_await ListGroups(caller);
  page.set_unavailable_coordinator_count(static_cast<int32_t>(listed.unavailable.size()));
  if (listed.why_partial) api::AddCaveat(page, "queues", api::kPartial, *listed.why_partial);
  std::map<NodeId, MeasureQueuesRequest> requests;
  auto next = listed.groups.upper_bound(request.page_token());
  for (int left = api::PageSizeOf(request); left > 0 && next != listed.groups.end(); --left) {
    requests[CoordinatorOf(next->second)].add_group_ids(next->second);
    ++next;
  }
  if (next != listed.groups.end()) page.set_next_page_token(std::prev(next)->first);
  auto responses = co_await core_.peers->AskEach(node::v1::NodeQueues::kMeasureQueues, requests,
                                                 kMeasureTimeout);
  for (auto& [node, response] : responses) {
    if (!response) co_return CoordinatorFailure(response.error());
    for (v1::Queue& queue : *response->mutable_queues()) {
      Summarize(caller, queue);
      *page.add_queues() = std::move(queue);
    }
  }
  std::ranges::sort(*page.mutable_queues(), {}, &v1::Queue::name);
  co_return page;
}

host::Task<Answer<v1::Queue>> QueueAdmin::Describe(const std::string& group) {
  if (!core_.image().topic_ids.Contains(metadata::kOffsetsTopic)) co_return NoSuchQueue(group);
  MeasureQueuesRequest request;
  request.add_group_ids(group);
  request.set_wants_details(true);
  auto response = co_await core_.peers->Ask(
      CoordinatorOf(group), node::v1::NodeQueues::kMeasureQueues, request, kMeasureTimeout);
  if (!response) co_return CoordinatorFailure(response.error());
  if (response->queues().empty()) co_return NoSuchQueue(group);
  co_return std::move(*response->mutable_queues(0));
}

host::Task<Answer<v1::Queue>> QueueAdmin::Get(host::Caller caller, v1::GetQueueRequest request) {
  const auto group = GroupNamed(core_.image(), request.name());
  if (!group) co_return std::unexpected(group.error());
  auto queue = co_await Describe(*group);
  if (!queue) co_return queue;
  Summarize(caller, *queue);
  if (core_.access->Allows(caller, Operation::kDescribeConfigs, Resource::Group(*group))) {
    PutSettings(core_.image(), *group, *queue);
  }
  const std::string dead_letters =
      metadata::ShareGroupConfigOf(core_.image(), *group).dead_letter_topic;
  if (dead_letters.empty()) co_return queue;
  if (access::MayDescribe(*core_.access, caller, Resource::Topic(dead_letters))) {
    co_await AddWaitingDeadLetters(core_.peers, *group, dead_letters, &*queue);
  } else {
    MarkDeadLettersUnknown("You are not allowed to DESCRIBE the dead-letter topic.", *queue);
  }
  co_return queue;
}

Answer<QueuePartitions> QueueAdmin::PartitionsToPurge(const host::Caller& caller,
                                                      const v1::PurgeQueueRequest& request,
                                                      const v1::Queue& queue) const {
  std::set<std::string> topics;
  for (const std::string& name : request.topics()) {
    if (std::ranges::count(queue.topics(), name, &v1::Queue::Topic::topic) == 0) {
      return Refuse(ErrorCode::kUnknownTopicOrPartition,
                    "the queue does not read a topic '" + Excerpt(name, metadata::kTopicNameMax) +
                        "'; see its topics with weir queue describe");
    }
    topics.insert(name);
  }
  for (const v1::Queue::Topic& each : queue.topics()) {
    if (!request.topics().empty()) break;
    const auto allowed =
        AuthorizeTopic(caller, v1::Queues::kPurgeQueue, Operation::kRead, each.topic());
    if (!allowed) return std::unexpected(allowed.error());
    topics.insert(each.topic());
  }
  QueuePartitions partitions;
  for (const v1::Queue::Partition& each : queue.partitions()) {
    if (!topics.contains(each.topic())) continue;
    if (each.backlog().depth() == kUnknown) {
      return Refuse(ErrorCode::kLeaderNotAvailable, "the leader of " +
                                                        PlaceOf(each.topic(), each.partition()) +
                                                        " is unavailable. Nothing was purged.");
    }
    partitions.push_back(each);
  }
  return partitions;
}

host::Task<Answer<v1::PurgeQueueResponse>> QueueAdmin::Purge(host::Caller caller,
                                                             v1::PurgeQueueRequest request) {
  const auto group = GroupNamed(core_.image(), request.name());
  if (!group) co_return std::unexpected(group.error());
  const auto queue = co_await Describe(*group);
  if (!queue) co_return std::unexpected(queue.error());
  const auto partitions = PartitionsToPurge(caller, request, *queue);
  if (!partitions) co_return std::unexpected(partitions.error());
  auto plan = consent::Plan::For(request, consent::Destroys::kByName);
  if (!plan) co_return std::unexpected(plan.error());
  const auto requests = BindPurge(core_, *group, *partitions, *plan);
  const auto effect = plan->Settle();
  if (!effect) co_return std::unexpected(effect.error());
  v1::PurgeQueueResponse purged;
  *purged.mutable_effect() = *effect;
  if (request.validate_only()) {
    for (const auto& each : *partitions) *purged.add_partitions() = PurgedOf(each);
    co_return purged;
  }
  const auto responses = co_await client_.AskEach(node::v1::NodeQueues::kPurge, requests);
  for (const auto& [leader, response] : responses) {
    if (!response) {
      co_return PartitionFailure("some partitions may have been purged, but not all",
                                 response.error());
    }
    purged.MergeFrom(*response);
  }
  std::ranges::sort(*purged.mutable_partitions(), {}, [](const auto& each) {
    return std::pair<std::string_view, int32_t>(each.topic(), each.partition());
  });
  co_return purged;
}

Answer<node::v1::NodeRedriveRequest> QueueAdmin::PlanRedriveCall(
    const host::Caller& caller, const std::string& group, const v1::RedriveQueueRequest& request,
    const v1::Queue& queue) const {
  const metadata::Image& image = core_.image();
  const std::string name = metadata::ShareGroupConfigOf(image, group).dead_letter_topic;
  if (name.empty()) {
    return Refuse(ErrorCode::kInvalidConfig,
                  "the queue has no dead-letter topic: its errors.deadletterqueue.topic.name is "
                  "empty");
  }
  RETURN_IF_ERROR(AuthorizeTopic(caller, v1::Queues::kRedriveQueue, Operation::kRead, name));
  const auto topic = storage::FindTopic(image, name);
  if (!topic) return std::unexpected(topic.error());
  RETURN_IF_ERROR(CheckRedrive(request, image.PartitionCount(topic->id)));
  node::v1::NodeRedriveRequest call;
  call.set_group_id(group);
  call.set_dead_letter_topic_id(topic->id.ToBytes());
  *call.mutable_redrive() = request;
  for (const v1::Queue::Topic& each : queue.topics()) {
    // Only coordinators write to an internal topic.
    if (metadata::IsInternalTopic(each.topic())) continue;
    const auto allowed =
        AuthorizeTopic(caller, v1::Queues::kRedriveQueue, Operation::kWrite, each.topic());
    if (!allowed) return std::unexpected(allowed.error());
    call.add_topics(each.topic());
  }
  return call;
}

host::Task<Answer<v1::RedriveQueueResponse>> QueueAdmin::Redrive(host::Caller caller,
                                                                 v1::RedriveQueueRequest request) {
  const auto group = GroupNamed(core_.image(), request.name());
  if (!group) co_return std::unexpected(group.error());
  const auto queue = co_await Describe(*group);
  if (!queue) co_return std::unexpected(queue.error());
  auto call = PlanRedriveCall(caller, *group, request, *queue);
  if (!call) co_return std::unexpected(call.error());
  const auto reading = co_await client_.As({caller}).AwaitQuota(security::QuotaType::kFetch);
  if (!reading) co_return std::unexpected(reading.error());
  const auto writing = co_await client_.As({caller}).AwaitQuota(security::QuotaType::kProduce);
  if (!writing) co_return std::unexpected(writing.error());
  call->set_max_bytes(BytesWithinQuota(*reading, BytesWithinQuota(*writing, kRedriveBytesMax)));
  auto response = co_await core_.peers->Ask(CoordinatorOf(RedriveGroupOf(*group)),
                                            node::v1::NodeQueues::kRedrive, *call, kRedriveTimeout);
  if (!response) co_return std::unexpected(response.error());
  client_.Charge(*reading, static_cast<size_t>(response->read_bytes()));
  client_.Charge(*writing, static_cast<size_t>(response->written_bytes()));
  co_return std::move(*response->mutable_redrive());
}

}  // namespace weir::queues
