// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/schema/end_txn.h"

#include <memory>
#include <utility>

#include "storage/kafka/requests/coordinating.h"

namespace weir::kafka {
namespace {

constexpr int kKnowsFenced = 2;
constexpr int kRaisesEpoch = 5;

void Respond(Call<EndTxnApi>& call, const Answer<records::ProducerLife>& answer) {
  const records::ProducerLife next = answer.value_or(records::ProducerLife());
  call.Answer({.error_code = CodeForProducer(answer, call.version() >= kKnowsFenced),
               .producer_id = next.id.value(),
               .producer_epoch = next.epoch.value()});
}

}  // namespace

void EndTxnApi::Serve(Broker& broker, std::shared_ptr<Call<EndTxnApi>> call) {
  const EndTxnRequest& request = call->request();
  const auto allowed =
      RequestAccess(broker, *call).TransactionalId(AclOperation::kWrite, request.transactional_id);
  if (!allowed) return Respond(*call, std::unexpected(allowed.error()));
  const bool raises_epoch = call->version() >= kRaisesEpoch;
  auto end = [&broker, &request, call, raises_epoch](const Answer<ProducerId>& spare) {
    if (!spare) return Respond(*call, std::unexpected(spare.error()));
    broker.coordinators->Ask(request.transactional_id,
                             txn::End{ProducerOf(request), request.committed, raises_epoch, *spare},
                             [call](const auto& next) { Respond(*call, next); });
  };
  if (!raises_epoch || ProducerOf(request).epoch < txn::kLastEpoch) return end(kNoProducer);
  broker.next_producer_id(std::move(end));
}

}  // namespace weir::kafka
