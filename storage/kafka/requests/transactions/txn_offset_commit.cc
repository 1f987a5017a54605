// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/schema/txn_offset_commit.h"

#include <memory>
#include <string>

#include "storage/kafka/requests/coordinating.h"
#include "storage/kafka/requests/groups/offset_lists.h"

namespace weir::kafka {

void TxnOffsetCommitApi::Serve(Broker& broker, std::shared_ptr<Call<TxnOffsetCommitApi>> call) {
  const TxnOffsetCommitRequest& request = call->request();
  constexpr int kEnlists = 5;
  broker.coordinators->CommitWithin(
      {std::string(request.transactional_id), ProducerOf(request), call->version() >= kEnlists},
      std::string(request.group_id), CommitOf(broker.catalog->image(), request),
      [call](const auto& verdicts) { AnswerEachPartition(*call, verdicts); });
}

}  // namespace weir::kafka
