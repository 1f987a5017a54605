// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/schema/list_transactions.h"

#include <algorithm>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "storage/coordinator/core/pattern.h"
#include "storage/kafka/requests/coordinating.h"

namespace weir::kafka {
namespace {

ListTransactionsResponse Listed(const RequestAccess& access, const ListTransactionsRequest& request,
                                const std::vector<Answer<txn::State>>& answers, WallTime now) {
  const std::string expression(request.transactional_id_pattern.value_or(""));
  const auto pattern = coordinator::PatternOf(expression);
  if (!pattern) return {.error_code = CodeOf(pattern)};
  const std::set states(request.state_filters.begin(), request.state_filters.end());
  const std::set producers(request.producer_id_filters.begin(), request.producer_id_filters.end());
  ListTransactionsResponse response;
  for (std::string_view state : states) {
    if (std::ranges::count(txn::kStatusNames, state) == 0) {
      response.unknown_state_filters.push_back(state);
    }
  }
  auto filter = access.FilterOf(security::ResourceType::kTransactionalId);
  for (const Answer<txn::State>& all : answers) {
    if (!all) return {.error_code = static_cast<int16_t>(ErrorCode::kCoordinatorLoadInProgress)};
    for (const auto& [id, its] : *all) {
      if (!states.empty() && !states.contains(NameOf(its.status))) continue;
      if (!producers.empty() && !producers.contains(its.producer.id.value())) continue;
      const int64_t age_ms = now.ms - its.began_at.ms;
      if (request.duration_filter >= 0 && age_ms <= request.duration_filter) continue;
      if (!expression.empty() && !(*pattern)(id)) continue;
      if (!filter.Shows(id)) continue;
      response.transaction_states.push_back({id, its.producer.id.value(), NameOf(its.status)});
    }
  }
  return response;
}

}  // namespace

void ListTransactionsApi::Serve(Broker& broker, std::shared_ptr<Call<ListTransactionsApi>> call) {
  AskAll<txn::List>(broker, [&broker, call](const auto& answers) {
    call->Answer(Listed(RequestAccess(broker, *call), call->request(), answers,
                        broker.host.clock.WallNow()));
  });
}

}  // namespace weir::kafka
