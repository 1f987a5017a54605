// SPDX-License-Identifier: Apache-2.0
// A controller comes to the quorum, or leaves it: what the two requests have in common.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "proto/admin/admin.pb.h"
#include "storage/kafka/requests/asking.h"
#include "storage/kafka/requests/call.h"
#include "storage/kafka/requests/items.h"

namespace weir::kafka {

// INCONSISTENT_CLUSTER_ID for who means another cluster.
inline Answer<void> CheckCluster(const Broker& broker, std::optional<std::string_view> cluster_id) {
  const std::string here = broker.catalog->image().cluster_id.ToString();
  if (!cluster_id || cluster_id->empty() || *cluster_id == here) return {};
  return Refuse(ErrorCode::kInconsistentClusterId,
                "this is cluster " + here + ", not " + std::string(*cluster_id));
}

template <class Api>
void AnswerOutcome(Call<Api>& call, const Answer<void>& outcome) {
  typename Api::Response response;
  Tell(outcome, response);
  call.Answer(response);
}

// `Response`: the admin API's.
template <class Response, class Api, class Request>
host::Task<void> ChangeQuorum(Broker& broker, std::shared_ptr<Call<Api>> call, std::string method,
                              Request request) {
  auto changed =
      co_await AskFor<Response>(broker, call->caller(), std::move(method), std::move(request));
  if (!changed) {
    AnswerOutcome(*call, std::unexpected(changed.error()));
  } else {
    AnswerOutcome(*call, {});
  }
}

}  // namespace weir::kafka
