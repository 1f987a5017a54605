// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/schema/offset_commit.h"

#include <memory>
#include <utility>

#include "storage/kafka/requests/coordinating.h"
#include "storage/kafka/requests/groups/offset_lists.h"

namespace weir::kafka {
namespace {

constexpr int kKnowsConsumerProtocol = 9;

void Respond(Broker& broker, Call<OffsetCommitApi>& call, const AuthorizedTopics& topics,
             Answer<group::Verdicts> verdicts) {
  // A commit without a generation gets this error only from a share group.
  const bool has_generation = call.request().generation_id_or_member_epoch >= 0;
  if (call.version() < kKnowsConsumerProtocol && has_generation) {
    Downgrade(verdicts, ErrorCode::kGroupIdNotFound, ErrorCode::kIllegalGeneration);
  }
  AnswerEachPartition(broker.catalog->image(), call, topics, verdicts);
}

}  // namespace

void OffsetCommitApi::Serve(Broker& broker, std::shared_ptr<Call<OffsetCommitApi>> call) {
  const OffsetCommitRequest& request = call->request();
  const RequestAccess access(broker, *call);
  if (const auto allowed = access.Group(AclOperation::kRead, request.group_id); !allowed) {
    return Respond(broker, *call, DenyTopics(request, allowed.error()),
                   std::unexpected(allowed.error()));
  }
  auto topics =
      AuthorizeTopics(access, AclOperation::kRead, broker.catalog->image(), request.topics);
  group::Commit commit = CommitOf(topics, request);
  commit.knows_member_epochs = call->version() >= kKnowsConsumerProtocol;
  if (request.retention_time_ms != -1) commit.retention_ms = request.retention_time_ms;
  broker.coordinators->Ask(request.group_id, std::move(commit),
                           [&broker, call, topics = std::move(topics)](auto verdicts) {
                             Respond(broker, *call, topics, std::move(verdicts));
                           });
}

}  // namespace weir::kafka
