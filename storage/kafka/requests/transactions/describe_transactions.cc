// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/schema/describe_transactions.h"

#include <memory>
#include <string_view>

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
  AskEach<txn::Describe>(broker, call->request().transactional_ids, [call](const auto& answers) {
    Response response;
    auto answer = answers.begin();
    for (std::string_view id : call->request().transactional_ids) {
      response.transaction_states.push_back(Described(id, *answer++));
    }
    call->Answer(response);
  });
}

}  // namespace weir::kafka
