// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/schema/remove_raft_voter.h"

#include "storage/kafka/requests/cluster/quorum_change.h"
#include "storage/kafka/requests/request_access.h"

namespace weir::kafka {

void RemoveRaftVoterApi::Serve(Broker& broker, std::shared_ptr<Call<RemoveRaftVoterApi>> call) {
  if (AnswerIfDenied(broker, *call, AclOperation::kAlter)) return;
  const RemoveRaftVoterRequest& request = call->request();
  if (auto cluster = CheckCluster(broker, request.cluster_id); !cluster) {
    return AnswerOutcome(*call, cluster);
  }
  if (request.voter_directory_id.is_nil()) {
    return AnswerOutcome(*call,
                         Refuse(ErrorCode::kInvalidRequest,
                                "give the voter's directory id, as DescribeQuorum shows it"));
  }
  admin::v1::RemoveControllerRequest remove;
  remove.set_controller_id(request.voter_id);
  remove.set_directory_id(request.voter_directory_id.ToBytes());
  host::Spawn(ChangeQuorum<admin::v1::RemoveControllerResponse>(
      broker, std::move(call), admin::v1::Cluster::kRemoveController, std::move(remove)));
}

}  // namespace weir::kafka
