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
  group::DeleteOffsets erase;
  for (const auto& topic : request.topics) {
    const std::string name = NameIn(broker.catalog->image(), topic);
    for (const auto& [index] : topic.partitions) erase.partitions.push_back({name, index});
  }
  broker.coordinators->Ask(request.group_id, std::move(erase),
                           [&broker, call](const auto& verdicts) {
                             if (!verdicts) return call->Answer({.error_code = CodeOf(verdicts)});
                             AnswerEachPartition(broker.catalog->image(), *call, verdicts);
                           });
}

}  // namespace weir::kafka
