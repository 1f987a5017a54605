// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/schema/offset_delete.h"

#include <memory>
#include <string>
#include <utility>

#include "storage/kafka/requests/coordinating.h"
#include "storage/kafka/requests/groups/offset_lists.h"

namespace weir::kafka {

void OffsetDeleteApi::Serve(Broker& broker, std::shared_ptr<Call<OffsetDeleteApi>> call) {
  const OffsetDeleteRequest& request = call->request();
  const RequestAccess access(broker, *call);
  const auto allowed = access.Group(AclOperation::kDelete, request.group_id);
  if (!allowed) return call->Answer({.error_code = CodeOf(allowed)});
  auto topics =
      AuthorizeTopics(access, AclOperation::kRead, broker.catalog->image(), request.topics);
  group::DeleteOffsets erase;
  auto authorized = topics.begin();
  for (const auto& topic : request.topics) {
    const std::string& name = (authorized++)->name;
    for (const auto& [index] : topic.partitions) erase.partitions.push_back({name, index});
  }
  broker.coordinators->Ask(request.group_id, std::move(erase),
                           [&broker, call, topics = std::move(topics)](const auto& verdicts) {
                             if (!verdicts) return call->Answer({.error_code = CodeOf(verdicts)});
                             AnswerEachPartition(broker.catalog->image(), *call, topics, verdicts);
                           });
}

}  // namespace weir::kafka
