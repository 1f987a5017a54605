// SPDX-License-Identifier: Apache-2.0
#include "storage/grpc/audit_service.h"

#include <utility>

#include "common/edge/methods.h"
#include "proto/node/audit.pb.h"

namespace weir::grpc_edge {
namespace {

using node::v1::AppendAuditRequest;
using node::v1::AppendAuditResponse;

Answer<PartitionId> AuditPartition(const metadata::Image& image, const std::string& audit_topic,
                                   const AppendAuditRequest& request) {
  if (audit_topic.empty() || request.topic() != audit_topic) {
    return Refuse(ErrorCode::kInvalidTopicException,
                  "the partition's leader has another --audit_topic; give all processes the same");
  }
  const metadata::Topic* topic = image.TopicNamed(audit_topic);
  if (topic == nullptr) {
    return Refuse(ErrorCode::kUnknownTopicOrPartition, "the leader does not know the topic yet");
  }
  return PartitionId{topic->id, PartitionIndex(request.partition())};
}

}  // namespace

host::Methods AuditMethods(broker::Records* records, const broker::Catalog* catalog,
                           std::string topic) {
  auto append = [records, catalog, topic = std::move(topic)](
                    const host::Caller& caller, const AppendAuditRequest& request,
                    edge::Respond<AppendAuditResponse> respond) {
    const auto partition = AuditPartition(catalog->image(), topic, request);
    if (!partition) return respond(edge::ToStatus(partition.error()), {});
    records->Append(caller, {.partition = *partition, .batch = Bytes::FromString(request.batch())},
                    [respond = std::move(respond)](const auto& appended) mutable {
                      respond(appended ? host::CallStatus::Ok() : edge::ToStatus(appended.error()),
                              {});
                    });
  };
  return {{node::v1::Audit::kAppend,
           edge::Unary<AppendAuditRequest, AppendAuditResponse>(std::move(append))}};
}

}  // namespace weir::grpc_edge
