// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/schema/add_offsets_to_txn.h"

#include <memory>
#include <utility>

#include "storage/coordinator/internal_topics.h"
#include "storage/kafka/requests/coordinating.h"

namespace weir::kafka {

void AddOffsetsToTxnApi::Serve(Broker& broker, std::shared_ptr<Call<AddOffsetsToTxnApi>> call) {
  const AddOffsetsToTxnRequest& request = call->request();
  const auto allowed = AuthorizeOffsetsInTransaction(RequestAccess(broker, *call), request);
  if (!allowed) return call->Answer({.error_code = CodeOf(allowed)});
  constexpr int kKnowsFenced = 2;
  auto enlist = [&broker, &request, call](const Answer<void>& has_topic) {
    if (!has_topic) return call->Answer({.error_code = CodeOf(has_topic)});
    const txn::Enlist home{ProducerOf(request),
                           {broker.coordinators->HomeOf<group::Commit>(request.group_id)}};
    broker.coordinators->Ask(request.transactional_id, home, [call](const auto& enlisted) {
      call->Answer({.error_code = CodeForProducer(enlisted, call->version() >= kKnowsFenced)});
    });
  };
  broker.internal_topics->Ensure(metadata::kOffsetsTopic, std::move(enlist));
}

}  // namespace weir::kafka
