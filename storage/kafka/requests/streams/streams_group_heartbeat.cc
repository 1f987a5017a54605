// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/schema/streams_group_heartbeat.h"

#include <algorithm>
#include <chrono>
#include <memory>
#include <ranges>
#include <string>
#include <utility>
#include <vector>

#include "common/base/excerpt.h"
#include "proto/admin/admin.pb.h"
#include "storage/coordinator/streams/messages.h"
#include "storage/kafka/requests/changes.h"
#include "storage/kafka/requests/coordinating.h"
#include "storage/kafka/requests/quotas/mutation_quota.h"
#include "storage/kafka/requests/streams/topology_access.h"

namespace weir::kafka {
namespace {

using StreamsCall = Call<StreamsGroupHeartbeatApi>;
using Reported = StreamsGroupHeartbeatRequest;
using Assigned = StreamsGroupHeartbeatResponse;
using CreatedTopic = admin::v1::CreateTopicResponse;

// The rest are created by the next heartbeats.
constexpr size_t kTopicsPerHeartbeatMax = 100;
// No creation begins after this time, so that the member's session does not expire meanwhile.
constexpr int32_t kCreationTimeoutMs = 5000;
constexpr Duration kHeartbeatAfterCreation = std::chrono::milliseconds(200);
constexpr size_t kFailureBytesMax = 1000;

Answer<void> ReadOffsets(const std::optional<std::vector<Reported::TaskOffset>>& list,
                         std::optional<streams::TaskOffsets>& offsets) {
  if (!list) return {};
  offsets.emplace();
  for (const auto& [subtopology, partition, offset] : *list) {
    RETURN_IF_ERROR(streams::CheckTaskBounds(subtopology, list->size()));
    offsets->emplace(streams::TaskId{std::string(subtopology), partition}, offset);
  }
  return {};
}

Answer<void> ReadOwned(const Reported& request, std::optional<streams::Tasks>& owned) {
  if (!request.active_tasks && !request.standby_tasks && !request.warmup_tasks) return {};
  if (!request.active_tasks || !request.standby_tasks || !request.warmup_tasks) {
    return Refuse(ErrorCode::kInvalidRequest,
                  "a member reports its active, standby and warm-up tasks together, or none");
  }
  auto tasks =
      streams::ReadTasks(*request.active_tasks, *request.standby_tasks, *request.warmup_tasks);
  if (!tasks) return std::unexpected(std::move(tasks.error()));
  owned = std::move(*tasks);
  return {};
}

Answer<void> ReadAuthorizedTopology(const RequestAccess& access, const Reported& request,
                                    std::optional<streams::Topology>& topology) {
  if (!request.topology) return {};
  auto read = streams::ReadTopology(*request.topology);
  if (!read) return std::unexpected(std::move(read.error()));
  return AuthorizeTopology(access, topology.emplace(std::move(*read)));
}

Answer<streams::Heartbeat> ReadHeartbeat(const RequestAccess& access, const StreamsCall& call) {
  const Reported& request = call.request();
  streams::Heartbeat heartbeat{
      .claim = {std::string(request.member_id), Owned(request.instance_id), request.member_epoch},
      .client = ClientOf(call.caller()),
      .rack = Owned(request.rack_id),
      .process = Owned(request.process_id),
      .endpoints_epoch = request.endpoint_information_epoch,
      .shuts_down_application = request.shutdown_application};
  if (request.rebalance_timeout_ms >= 0) {
    heartbeat.rebalance_timeout = std::chrono::milliseconds(request.rebalance_timeout_ms);
  }
  if (const auto& at = request.user_endpoint)
    heartbeat.endpoint = {std::string(at->host), at->port};
  if (request.client_tags) heartbeat.tags = streams::ReadPairs(*request.client_tags);
  Answer<void> read = access.Group(AclOperation::kRead, request.group_id);
  if (read) read = ReadAuthorizedTopology(access, request, heartbeat.topology);
  if (read) read = ReadOwned(request, heartbeat.owned);
  if (read) read = ReadOffsets(request.task_offsets, heartbeat.offsets);
  if (read) read = ReadOffsets(request.task_end_offsets, heartbeat.end_offsets);
  if (!read) return std::unexpected(std::move(read.error()));
  return heartbeat;
}

std::vector<Assigned::EndpointToPartitions> ListEndpoints(const streams::Endpoints& endpoints) {
  const auto by_topic = [](const auto& topics) {
    std::vector<Assigned::TopicPartition> list;
    for (const auto& [topic, indexes] : topics) {
      list.push_back({topic, {indexes.begin(), indexes.end()}});
    }
    return list;
  };
  std::vector<Assigned::EndpointToPartitions> list;
  for (const auto& [at, hosted] : endpoints) {
    list.push_back({{at.host, at.port}, by_topic(hosted.active), by_topic(hosted.standby)});
  }
  return list;
}

void RespondToMember(StreamsCall& call, const Answer<streams::Reconciled>& reconciled) {
  Assigned response;
  Tell(reconciled, response);
  if (!reconciled) return call.Answer(response);
  response.member_id = call.request().member_id;
  response.member_epoch = reconciled->epoch;
  response.heartbeat_interval_ms = coordinator::MillisecondsOf(reconciled->next_heartbeat);
  response.task_offset_interval_ms = coordinator::MillisecondsOf(reconciled->task_offset_interval);
  response.acceptable_recovery_lag = reconciled->acceptable_recovery_lag;
  for (const auto& [code, detail] : reconciled->statuses) {
    response.status->push_back({static_cast<int8_t>(code), detail});
  }
  if (const auto& tasks = reconciled->tasks) {
    response.active_tasks = streams::ListTasks<Assigned::TaskIds>(*tasks, streams::Role::kActive);
    response.standby_tasks = streams::ListTasks<Assigned::TaskIds>(*tasks, streams::Role::kStandby);
    response.warmup_tasks = streams::ListTasks<Assigned::TaskIds>(*tasks, streams::Role::kWarmup);
  }
  response.endpoint_information_epoch = reconciled->endpoints_epoch;
  if (reconciled->endpoints) {
    response.partitions_by_user_endpoint = ListEndpoints(*reconciled->endpoints);
  }
  call.Answer(response);
}

std::vector<admin::v1::CreateTopicRequest> CreationsOf(const streams::InternalTopics& topics) {
  std::vector<admin::v1::CreateTopicRequest> creations;
  for (const auto& [name, topic] : topics | std::views::take(kTopicsPerHeartbeatMax)) {
    admin::v1::CreateTopicRequest& creation = creations.emplace_back();
    creation.set_topic(name);
    creation.set_partition_count(topic.partitions);
    creation.set_replication_factor(std::max<int32_t>(topic.replication_factor, 0));
    for (const auto& [key, value] : topic.configs) {
      admin::v1::Config* config = creation.add_configs();
      config->set_key(key);
      config->set_value(value);
    }
  }
  return creations;
}

// A failure is no error of the heartbeat: it goes into the status, which the application logs.
void ReportCreations(const std::vector<Answer<CreatedTopic>>& answers,
                     streams::Reconciled& reconciled) {
  auto topic = reconciled.missing_topics.begin();
  for (const Answer<CreatedTopic>& created : answers) {
    const std::string& name = (topic++)->first;
    // Another member was faster.
    if (created || created.error().code == ErrorCode::kTopicAlreadyExists) continue;
    for (streams::Status& status : reconciled.statuses) {
      if (status.code != streams::Status::Code::kMissingInternalTopics) continue;
      status.detail +=
          "; " + name + " cannot be created: " + Excerpt(created.error().message, kFailureBytesMax);
    }
    return;
  }
  reconciled.next_heartbeat = std::min(reconciled.next_heartbeat, kHeartbeatAfterCreation);
}

void CreateTopicsAndRespond(Broker& broker, const std::shared_ptr<StreamsCall>& call,
                            streams::Reconciled reconciled) {
  std::vector<admin::v1::CreateTopicRequest> creations = CreationsOf(reconciled.missing_topics);
  const size_t count = creations.size();
  auto create = [&broker, call, creations = std::move(creations)](
                    size_t place, Callback<void(Answer<CreatedTopic>)> done) {
    const auto allowed = RequestAccess(broker, *call).CreateTopic(creations[place].topic());
    if (!allowed) return done(std::unexpected(allowed.error()));
    AskWithinQuota<CreatedTopic>(broker, *call, /*can_be_refused=*/true,
                                 admin::v1::Topics::kCreateTopic, creations[place],
                                 std::move(done));
  };
  auto respond = [call, reconciled = std::move(reconciled)](
                     const std::vector<Answer<CreatedTopic>>& answers) mutable {
    ReportCreations(answers, reconciled);
    RespondToMember(*call, std::move(reconciled));
  };
  ChangeEach<CreatedTopic>(broker, count, kCreationTimeoutMs, std::move(create),
                           std::move(respond));
}

}  // namespace

void StreamsGroupHeartbeatApi::Serve(Broker& broker, std::shared_ptr<StreamsCall> call) {
  auto heartbeat = ReadHeartbeat(RequestAccess(broker, *call), *call);
  if (!heartbeat) return RespondToMember(*call, std::unexpected(std::move(heartbeat.error())));
  auto respond = [&broker, call](Answer<streams::Reconciled> reconciled) {
    if (!reconciled || reconciled->missing_topics.empty())
      return RespondToMember(*call, reconciled);
    CreateTopicsAndRespond(broker, call, std::move(*reconciled));
  };
  broker.coordinators->Ask(call->request().group_id, std::move(*heartbeat), std::move(respond));
}

}  // namespace weir::kafka
