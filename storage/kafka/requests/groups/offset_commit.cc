// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/schema/offset_commit.h"

#include <memory>

#include "storage/kafka/requests/coordinating.h"
#include "storage/kafka/requests/groups/offset_lists.h"

namespace weir::kafka {

void OffsetCommitApi::Serve(Broker& broker, std::shared_ptr<Call<OffsetCommitApi>> call) {
  const OffsetCommitRequest& request = call->request();
  broker.coordinators->Ask(request.group_id, CommitOf(broker.catalog->image(), request),
                           [call](const auto& verdicts) { AnswerEachPartition(*call, verdicts); });
}

}  // namespace weir::kafka
