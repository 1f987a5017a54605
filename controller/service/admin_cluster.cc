// SPDX-License-Identifier: Apache-2.0
// The cluster as a whole, and the quorum that decides for it.
#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/api/caveats.h"
#include "controller/decide/leaderless.h"
#include "controller/service/admin_methods.h"
#include "controller/service/quorum_changes.h"

namespace weir::service {
namespace {

using metadata::Image;

admin::v1::GetClusterResponse DescribeCluster(const Image& image) {
  admin::v1::GetClusterResponse response;
  response.set_cluster_id(image.cluster_id.ToBytes());
  response.set_active_controller(image.opened_by.value());
  response.set_node_count(static_cast<int32_t>(image.nodes.size()));
  int32_t active = 0;
  for (const auto& [id, node] : image.nodes) active += node.is_active() ? 1 : 0;
  response.set_active_node_count(active);
  response.set_topic_count(static_cast<int32_t>(image.topics.size()));
  response.set_partition_count(static_cast<int32_t>(image.partitions.size()));
  int32_t leaderless = 0;
  int32_t consents = 0;
  int32_t under_replicated = 0;
  for (const auto& [id, partition] : image.partitions) {
    leaderless += partition.leader == kNoNode ? 1 : 0;
    consents += decide::WaitsForConsent(partition) ? 1 : 0;
    under_replicated += partition.is_under_replicated() ? 1 : 0;
  }
  response.set_leaderless_partition_count(leaderless);
  response.set_consent_partition_count(consents);
  response.set_under_replicated_partition_count(under_replicated);
  response.set_metadata_index(image.index.value());
  response.set_created_at_ms(image.created_at.ms);
  return response;
}

void GetHealth(const Image& image, const quorum::Quorum& quorum, Health* health,
               edge::Respond<admin::v1::GetHealthResponse> respond) {
  admin::v1::GetHealthResponse response;
  *response.mutable_cluster() = DescribeCluster(image);
  response.set_metadata_index(image.index.value());
  health->Find(image, quorum,
               [response = std::move(response),
                respond = std::move(respond)](const Findings& findings) mutable {
                 response.set_healthy(std::ranges::none_of(findings, [](const auto& finding) {
                   return finding.severity() == admin::v1::Finding::SEVERITY_UNHEALTHY;
                 }));
                 response.mutable_findings()->Assign(findings.begin(), findings.end());
                 respond(host::CallStatus::Ok(), std::move(response));
               });
}

void PutControllerDisk(const ControllerDisks::ById& disks,
                       admin::v1::DescribeQuorumResponse::Voter& voter) {
  const auto found = disks.find(ControllerId(voter.controller_id()));
  const std::string name = "controller " + std::to_string(voter.controller_id());
  const auto mark_unknown = [&](const char* field) {
    api::AddCaveat(voter, field, api::kUnknown,
                   found == disks.end()
                       ? "The disk of " + name + " is unknown: it does not respond, or is older."
                       : "The file system of " + name + " does not report its free space.");
  };
  if (found == disks.end()) {
    mark_unknown("disk_full");
  } else {
    voter.set_disk_full(found->second.is_full());
  }
  if (found == disks.end() || found->second.total_bytes() <= 0) {
    mark_unknown("disk_total_bytes");
    return mark_unknown("disk_free_bytes");
  }
  voter.set_disk_total_bytes(found->second.total_bytes());
  voter.set_disk_free_bytes(found->second.free_bytes());
}

admin::v1::DescribeQuorumResponse ToProto(const quorum::Quorum::Description& described,
                                          const ControllerDisks::ById& disks) {
  admin::v1::DescribeQuorumResponse response;
  response.set_leader(described.leader ? described.leader->id.value() : kNoController.value());
  response.set_term(described.term.value());
  response.set_commit_index(described.commit.value());
  response.set_last_index(described.last.value());
  response.set_snapshot_index(described.snapshot.value());
  response.set_log_begin_index(described.begin.value());
  response.set_uncommitted_age_ms(described.uncommitted_age / std::chrono::milliseconds(1));
  for (const auto& known : described.voters) {
    auto* voter = response.add_voters();
    voter->set_learner(known.voter.is_learner);
    voter->set_controller_id(known.voter.id.controller.value());
    voter->set_directory_id(known.voter.id.directory.ToBytes());
    voter->set_endpoint(known.voter.endpoint);
    voter->set_match_index(known.match.value());
    voter->set_silent_ms(
        std::chrono::duration_cast<std::chrono::milliseconds>(known.silence).count());
    PutControllerDisk(disks, *voter);
  }
  return response;
}

void DescribeQuorum(quorum::Quorum::Description described, ControllerDisks& disks,
                    edge::Respond<admin::v1::DescribeQuorumResponse> respond) {
  // A silent controller would make the caller wait.
  auto asked = described.voters;
  std::erase_if(asked, [](const auto& each) { return !each.answers(); });
  host::Spawn<ControllerDisks::ById>(
      disks.Read(std::move(asked)),
      [described = std::move(described),
       respond = std::move(respond)](const ControllerDisks::ById& read) mutable {
        respond(host::CallStatus::Ok(), ToProto(described, read));
      });
}

void TransferLeadership(const ActiveController& active, quorum::Quorum& quorum,
                        const admin::v1::TransferLeadershipRequest& request,
                        edge::Respond<admin::v1::TransferLeadershipResponse> respond) {
  using Response = admin::v1::TransferLeadershipResponse;
  auto described = quorum.Describe();
  std::optional<raft::VoterId> successor;
  for (const auto& known : described.voters) {
    if (known.voter.id.controller.value() != request.controller_id()) continue;
    if (!known.voter.is_learner) successor = known.voter.id;
  }
  if (request.controller_id() >= 0 && !successor) {
    return respond(edge::ToStatus({ErrorCode::kVoterNotFound,
                                   "controller " + std::to_string(request.controller_id()) +
                                       " is no voter of the quorum"}),
                   {});
  }
  const ControllerId leader = described.leader ? described.leader->id : kNoController;
  const bool already_leads = successor && successor->controller == leader;
  if (request.validate_only() && !already_leads) {
    const auto possible = CheckSuccessor(described, leader, request);
    if (!possible) return respond(edge::ToStatus(possible.error()), {});
  }
  if (request.validate_only() || already_leads) {
    Response leads;
    leads.set_leader(leader.value());
    return respond(host::CallStatus::Ok(), leads);
  }
  quorum.TransferLeadership(
      [&active, respond = std::move(respond)](bool handed_over) mutable {
        if (!handed_over) {
          return respond(edge::ToStatus({ErrorCode::kRequestTimedOut,
                                         "nobody took over in time: the successor is dead, or too "
                                         "far behind; this controller leads on"}),
                         {});
        }
        Response response;
        auto now = active.known();
        response.set_leader(now ? now->id.value() : -1);
        respond(host::CallStatus::Ok(), response);
      },
      successor);
}

// Whether it can go along, only the new one itself can say.
void AddController(const AdminCalls& calls, const quorum::Quorum& quorum,
                   const admin::v1::AddControllerRequest& request, AdminCalls::Commanded then) {
  auto command = AddTo(quorum.Describe(), request);
  if (!command) return then(std::unexpected(command.error()));
  std::vector<metadata::Voter> asked = {command->voter};
  calls.Inquire(std::move(asked), [command = *std::move(command),
                                   then = std::move(then)](AdminCalls::Said said) mutable {
    command.supported = std::move(said.front().supported);
    then(std::move(command));
  });
}

}  // namespace

host::Methods ClusterMethods(const AdminCalls* calls, std::function<quorum::Quorum*()> quorum,
                             Health* health, QuorumPages* pages) {
  host::Methods methods;
  methods[admin::v1::Cluster::kGetCluster] =
      calls->Read([](const Image& image, const admin::v1::GetClusterRequest&) {
        return Answer<admin::v1::GetClusterResponse>(DescribeCluster(image));
      });
  methods[admin::v1::Cluster::kGetHealth] =
      calls->Ask<admin::v1::GetHealthRequest, admin::v1::GetHealthResponse>(
          [calls, quorum, health](const auto&, auto respond) {
            GetHealth(calls->image(), *quorum(), health, std::move(respond));
          });
  methods[admin::v1::Cluster::kDescribeQuorum] =
      calls->Ask<admin::v1::DescribeQuorumRequest, admin::v1::DescribeQuorumResponse>(
          [quorum, health](const auto&, auto respond) {
            DescribeQuorum(quorum()->Describe(), health->controller_disks(), std::move(respond));
          });
  methods[admin::v1::Cluster::kAddController] = calls->Change<admin::v1::AddControllerResponse>(
      [calls, quorum](const admin::v1::AddControllerRequest& request, AdminCalls::Commanded then) {
        AddController(*calls, *quorum(), request, std::move(then));
      });
  methods[admin::v1::Cluster::kRemoveController] =
      calls->Change<admin::v1::RemoveControllerResponse>(
          [quorum](const admin::v1::RemoveControllerRequest& request) -> Answer<decide::Command> {
            return RemoveFrom(quorum()->Describe(), request);
          });
  methods[admin::v1::Cluster::kTransferLeadership] =
      calls->AtOnce<admin::v1::TransferLeadershipRequest, admin::v1::TransferLeadershipResponse>(
          [calls, quorum](const auto& request, auto respond) {
            TransferLeadership(calls->active(), *quorum(), request, std::move(respond));
          });
  auto print = [pages, quorum](auto request, auto respond) {
    pages->Give(*quorum(), std::move(request), std::move(respond));
  };
  methods[admin::v1::Cluster::kInspectLog] =
      calls->Ask<admin::v1::InspectLogRequest, admin::v1::InspectLogResponse>(print);
  methods[admin::v1::Cluster::kInspectSnapshot] =
      calls->Ask<admin::v1::InspectSnapshotRequest, admin::v1::InspectSnapshotResponse>(print);
  return methods;
}

}  // namespace weir::service
