// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/schema/describe_transactions.h"

#include <memory>
#include <string_view>
#include <utility>

#include "storage/kafka/requests/coordinating.h"

namespace weir::kafka {
namespace {

using Response = DescribeTransactionsResponse;

Response::Transaction Described(std::string_view id, const Answer<txn::Transaction>& its) {
  if (!its) return {.error_code = CodeOf(its), .transactional_id = id};
  return {.transactional_id = id,
          .transaction_state = NameOf(its->status),
          .transaction_timeout_ms = coordinator::MillisecondsOf(its->timeout),
          .transaction_start_time_ms = its->began_at.ms,
          .producer_id = its->producer.id.value(),
          .producer_epoch = its->producer.epoch.value(),
          .topics = coordinator::ByTopic<Response::Topic>(its->partitions)};
}

}  // namespace

void DescribeTransactionsApi::Serve(Broker& broker,
                                    std::shared_ptr<Call<DescribeTransactionsApi>> call) {
  const RequestAccess access(broker, *call);
  auto respond = [call, access](const auto& answers) {
    auto filter = access.FilterOf(security::ResourceType::kTopic);
    Response response;
    auto answer = answers.begin();
    for (std::string_view id : call->request().transactional_ids) {
      response.transaction_states.push_back(Described(id, *answer++));
      std::erase_if(response.transaction_states.back().topics,
                    [&](const Response::Topic& each) { return !filter.Shows(each.topic); });
    }
    call->Answer(response);
  };
  AskEach<txn::Describe>(broker, access, AclOperation::kDescribe, call->request().transactional_ids,
                         std::move(respond));
}

}  // namespace weir::kafka
