// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/schema/txn_offset_commit.h"

#include <algorithm>
#include <memory>
#include <string>
#include <utility>

#include "storage/kafka/requests/coordinating.h"
#include "storage/kafka/requests/groups/offset_lists.h"

namespace weir::kafka {
namespace {

constexpr int kKnowsAbortable = 4;
constexpr int kKnowsConsumerGroupErrors = 6;

void Respond(Broker& broker, Call<TxnOffsetCommitApi>& call, const AuthorizedTopics& topics,
             Answer<group::Verdicts> verdicts) {
  if (call.version() < kKnowsAbortable) {
    Downgrade(verdicts, ErrorCode::kTransactionAbortable, ErrorCode::kInvalidTxnState);
  }
  if (call.version() < kKnowsConsumerGroupErrors) {
    Downgrade(verdicts, ErrorCode::kGroupIdNotFound, ErrorCode::kIllegalGeneration);
    Downgrade(verdicts, ErrorCode::kStaleMemberEpoch, ErrorCode::kIllegalGeneration);
  }
  AnswerEachPartition(broker.catalog->image(), call, topics, verdicts);
}

}  // namespace

void TxnOffsetCommitApi::Serve(Broker& broker, std::shared_ptr<Call<TxnOffsetCommitApi>> call) {
  const TxnOffsetCommitRequest& request = call->request();
  const RequestAccess access(broker, *call);
  if (const auto allowed = AuthorizeOffsetsInTransaction(access, request); !allowed) {
    return Respond(broker, *call, DenyTopics(request, allowed.error()),
                   std::unexpected(allowed.error()));
  }
  const auto topics =
      AuthorizeTopics(access, AclOperation::kRead, broker.catalog->image(), request.topics);
  // With nothing to commit, the request must not begin a transaction.
  if (!topics.empty() && !std::ranges::count(topics, ErrorCode::kNone, &AuthorizedTopic::denial)) {
    return Respond(broker, *call, topics, Refuse(topics.front().denial, "every topic is denied"));
  }
  constexpr int kEnlists = 5;
  broker.coordinators->CommitWithin(
      {std::string(request.transactional_id), ProducerOf(request), call->version() >= kEnlists},
      std::string(request.group_id), CommitOf(topics, request),
      [&broker, call, topics](auto verdicts) {
        Respond(broker, *call, topics, std::move(verdicts));
      });
}

}  // namespace weir::kafka
