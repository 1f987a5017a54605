// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/schema/unregister_broker.h"

#include "proto/admin/admin.pb.h"
#include "storage/kafka/requests/broker.h"
#include "storage/kafka/requests/call.h"
#include "storage/kafka/requests/items.h"
#include "storage/kafka/requests/request_access.h"

namespace weir::kafka {

void UnregisterBrokerApi::Serve(Broker& broker, std::shared_ptr<Call<UnregisterBrokerApi>> call) {
  if (AnswerIfDenied(broker, *call, AclOperation::kAlter)) return;
  admin::v1::RemoveNodeRequest request;
  request.set_name("nodes/" + std::to_string(call->request().broker_id));
  using Removed = admin::v1::RemoveNodeResponse;
  Ask<Removed>(broker, call->caller(), admin::v1::Nodes::kRemoveNode, request,
               [call](Answer<Removed> removed) {
                 UnregisterBrokerResponse response;
                 Tell(removed, response);
                 call->Answer(response);
               });
}

}  // namespace weir::kafka
