// SPDX-License-Identifier: Apache-2.0
// Changes of topics under the client's controller_mutation_rate. On the strand of the connection.
#pragma once

#include <memory>
#include <string>
#include <utility>

#include "common/access/quota/partition_mutations.h"
#include "storage/kafka/requests/broker.h"
#include "storage/kafka/requests/call.h"

namespace weir::kafka {

// As Ask (broker.h). `can_be_refused`: the call's version knows THROTTLING_QUOTA_EXCEEDED.
template <class Response, class Api, class Request>
void AskWithinQuota(Broker& broker, const Call<Api>& call, bool can_be_refused, std::string method,
                    Request request, Callback<void(Answer<Response>)> done) {
  if (const std::shared_ptr<RequestThrottle>& throttle = call.throttle()) {
    const int32_t partitions = access::MutationsOf(broker.catalog->image(), request);
    if (auto admitted = throttle->AdmitMutations(partitions, can_be_refused); !admitted) {
      return done(std::unexpected(admitted.error()));
    }
    done = [throttle, partitions, done = std::move(done)](Answer<Response> answer) mutable {
      if (!answer && access::IsRefunded(answer.error().code)) throttle->RefundMutations(partitions);
      done(std::move(answer));
    };
  }
  Ask<Response>(broker, call.caller(), std::move(method), std::move(request), std::move(done));
}

}  // namespace weir::kafka
