// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/schema/streams_group_describe.h"

#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "storage/coordinator/streams/messages.h"
#include "storage/kafka/requests/coordinating.h"
#include "storage/kafka/requests/streams/topology_access.h"

namespace weir::kafka {
namespace {

using Described = StreamsGroupDescribeResponse;
using coordinator::At;

// The status of a topology's description (KIP-1331) that was asked for.
constexpr int8_t kDescriptionNotStored = 1;

// The lists point into `tasks`.
template <class Tasks>
Described::Assignment AssignmentOf(const Tasks& tasks) {
  using streams::Role;
  return {streams::ListTasks<Described::TaskIds>(tasks, Role::kActive),
          streams::ListTasks<Described::TaskIds>(tasks, Role::kStandby),
          streams::ListTasks<Described::TaskIds>(tasks, Role::kWarmup)};
}

std::vector<Described::TaskOffset> ListOffsets(const streams::TaskOffsets& offsets) {
  std::vector<Described::TaskOffset> list;
  for (const auto& [task, offset] : offsets) {
    list.push_back({task.subtopology, task.partition, offset});
  }
  return list;
}

Described::Topology TopologyOf(const streams::Description& description) {
  const streams::Topology& topology = *description.group.topology.value;
  Described::Topology out{.epoch = topology.epoch};
  out.subtopologies.emplace();
  for (const auto& [id, subtopology] : topology.subtopologies) {
    auto listed = streams::ListSubtopology<Described::Subtopology>(id, subtopology);
    for (auto* topics : {&listed.repartition_source_topics, &listed.state_changelog_topics}) {
      for (Described::TopicInfo& topic : *topics) {
        if (!description.partition_counts) continue;
        topic.partitions = description.partition_counts->at(std::string(topic.name));
      }
    }
    out.subtopologies->push_back(std::move(listed));
  }
  return out;
}

Described::Member MemberOf(const streams::Description& description, const streams::MemberId& id,
                           const streams::Member& member) {
  const streams::Assignment& assignment = At(description.group.assignments, id);
  Described::Member out{.member_id = id,
                        .member_epoch = assignment.epoch,
                        .instance_id = member.instance,
                        .rack_id = member.rack,
                        .client_id = member.client.id,
                        .client_host = member.client.host,
                        .topology_epoch = member.topology_epoch,
                        .process_id = member.process,
                        .client_tags = streams::ListPairs<Described::KeyValue>(member.tags),
                        .task_offsets = ListOffsets(At(description.reported, id).offsets),
                        .task_end_offsets = ListOffsets(At(description.reported, id).end_offsets),
                        .assignment = AssignmentOf(assignment.assigned),
                        .target_assignment = AssignmentOf(At(description.group.targets, id))};
  if (member.endpoint) out.user_endpoint = {member.endpoint->host, member.endpoint->port};
  return out;
}

void PutDescription(const streams::Description& description, Described::Group& out) {
  out.group_state = description.state;
  out.group_epoch = description.group.epoch;
  out.assignment_epoch = description.group.target_epoch;
  out.assignor_name = streams::kAssignorName;
  if (description.group.topology.value) out.topology = TopologyOf(description);
  for (const auto& [id, member] : description.group.members) {
    out.members.push_back(MemberOf(description, id, member));
  }
}

Answer<void> CheckDescribed(const RequestAccess& access, std::string_view id,
                            const Answer<streams::Description>& described) {
  if (id.empty() && (described || !IsDenial(described.error().code))) {
    return Refuse(ErrorCode::kInvalidGroupId, "the group id must not be empty");
  }
  if (!described) return std::unexpected(described.error());
  const auto& topology = described->group.topology.value;
  return topology ? AuthorizeTopology(access, *topology) : Answer<void>();
}

}  // namespace

void StreamsGroupDescribeApi::Serve(Broker& broker,
                                    std::shared_ptr<Call<StreamsGroupDescribeApi>> call) {
  const RequestAccess access(broker, *call);
  auto respond = [call, access](std::vector<Answer<streams::Description>> answers) {
    const Request& request = call->request();
    Response response;
    for (const std::string_view id : request.group_ids) {
      Answer<streams::Description>& described = answers[response.groups.size()];
      if (auto shown = CheckDescribed(access, id, described); !shown) {
        described = std::unexpected(std::move(shown.error()));
      }
      auto& out = response.groups.emplace_back(Response::Group{.group_id = id});
      Tell(described, out);
      if (!described) continue;
      PutDescription(*described, out);
      if (request.include_topology_description) {
        out.topology_description_status = kDescriptionNotStored;
      }
      if (request.include_authorized_operations) {
        out.authorized_operations = access.OperationsOn(AclResource::Group(id));
      }
    }
    call->Answer(response);
  };
  AskEach<streams::Describe>(broker, access, AclOperation::kDescribe, call->request().group_ids,
                             std::move(respond));
}

}  // namespace weir::kafka
