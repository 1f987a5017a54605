// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/schema/offset_commit.h"

#include <memory>
#include <utility>

#include "storage/kafka/requests/coordinating.h"
#include "storage/kafka/requests/groups/offset_lists.h"

namespace weir::kafka {
namespace {

constexpr int kKnowsConsumerProtocol = 9;

void Respond(Broker& broker, Call<OffsetCommitApi>& call, Answer<group::Verdicts> verdicts) {
  if (call.version() < kKnowsConsumerProtocol) {
    Downgrade(verdicts, ErrorCode::kGroupIdNotFound, ErrorCode::kIllegalGeneration);
  }
  AnswerEachPartition(broker.catalog->image(), call, verdicts);
}

}  // namespace

void OffsetCommitApi::Serve(Broker& broker, std::shared_ptr<Call<OffsetCommitApi>> call) {
  const OffsetCommitRequest& request = call->request();
  group::Commit commit = CommitOf(broker.catalog->image(), request);
  commit.knows_member_epochs = call->version() >= kKnowsConsumerProtocol;
  if (request.retention_time_ms != -1) commit.retention_ms = request.retention_time_ms;
  broker.coordinators->Ask(request.group_id, std::move(commit), [&broker, call](auto verdicts) {
    Respond(broker, *call, std::move(verdicts));
  });
}

}  // namespace weir::kafka
