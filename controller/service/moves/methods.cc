// SPDX-License-Identifier: Apache-2.0
#include "controller/service/moves/methods.h"

#include <functional>
#include <utility>

#include "proto/node/replica_moves.pb.h"

namespace weir::service {
namespace {

using node::v1::SwitchDirectoryRequest;
using node::v1::SwitchDirectoryResponse;

void SubmitSwitch(const AdminCalls* calls, const SwitchDirectoryRequest& request,
                  edge::Respond<SwitchDirectoryResponse> respond) {
  const auto topic = TopicId::FromBytes(request.topic_id());
  const auto directory = DirectoryId::FromBytes(request.directory_id());
  if (!topic || !directory) {
    respond(edge::ToStatus({ErrorCode::kInvalidRequest, "topic_id and directory_id have 16 bytes"}),
            {});
    return;
  }
  const decide::SwitchDirectory command{
      .node = NodeId(request.node_id()),
      .node_epoch = NodeEpoch(request.node_epoch()),
      .partition = {*topic, PartitionIndex(request.partition())},
      .partition_epoch = PartitionEpoch(request.partition_epoch()),
      .directory = *directory,
      .validate_only = request.validate_only()};
  calls->Submit(
      command, [calls, respond = std::move(respond)](const MetadataDriver::Told& told) mutable {
        respond(told.answer ? host::CallStatus::Ok() : calls->WhyNot(told.answer.error()), {});
      });
}

}  // namespace

host::Methods ReplicaMoveMethods(const AdminCalls* calls) {
  host::Methods methods;
  methods[node::v1::ReplicaMoves::kSwitchDirectory] =
      calls->Ask<SwitchDirectoryRequest, SwitchDirectoryResponse>(
          std::bind_front(SubmitSwitch, calls));
  return methods;
}

}  // namespace weir::service
