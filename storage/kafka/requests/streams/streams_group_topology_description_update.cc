// SPDX-License-Identifier: Apache-2.0
// Kafka stores these descriptions (KIP-1331) only through a plug-in, and responds like this without
// one. A client sends the request only if a heartbeat's response asks for it.
#include "storage/kafka/schema/streams_group_topology_description_update.h"

#include <memory>

#include "storage/kafka/requests/request_access.h"

namespace weir::kafka {

void StreamsGroupTopologyDescriptionUpdateApi::Serve(
    Broker& broker, std::shared_ptr<Call<StreamsGroupTopologyDescriptionUpdateApi>> call) {
  Answer<void> stored =
      RequestAccess(broker, *call).Group(AclOperation::kRead, call->request().group_id);
  if (stored) {
    stored = Refuse(ErrorCode::kUnsupportedVersion,
                    "this cluster does not store descriptions of topologies");
  }
  Response response;
  Tell(stored, response);
  call->Answer(response);
}

}  // namespace weir::kafka
