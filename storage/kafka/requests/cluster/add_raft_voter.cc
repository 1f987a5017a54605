// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/schema/add_raft_voter.h"

#include "storage/kafka/requests/cluster/quorum_change.h"
#include "storage/kafka/requests/request_access.h"

namespace weir::kafka {
namespace {

// "host:port"; a host with colons is an IPv6 address, and stands in brackets.
std::string EndpointOf(const AddRaftVoterRequest::Listener& listener) {
  std::string host(listener.host);
  if (host.contains(':') && !host.starts_with('[')) host = "[" + host + "]";
  return host + ":" + std::to_string(listener.port);
}

}  // namespace

void AddRaftVoterApi::Serve(Broker& broker, std::shared_ptr<Call<AddRaftVoterApi>> call) {
  if (AnswerIfDenied(broker, *call, AclOperation::kAlter)) return;
  const AddRaftVoterRequest& request = call->request();
  if (auto cluster = CheckCluster(broker, request.cluster_id); !cluster) {
    return AnswerOutcome(*call, cluster);
  }
  if (request.listeners.empty()) {
    return AnswerOutcome(*call, Refuse(ErrorCode::kInvalidRequest,
                                       "name a listener: where the controller answers its peers"));
  }
  admin::v1::AddControllerRequest add;
  add.set_controller_id(request.voter_id);
  add.set_directory_id(request.voter_directory_id.ToBytes());
  add.set_endpoint(EndpointOf(request.listeners.front()));
  host::Spawn(ChangeQuorum<admin::v1::AddControllerResponse>(
      broker, std::move(call), admin::v1::Cluster::kAddController, std::move(add)));
}

}  // namespace weir::kafka
