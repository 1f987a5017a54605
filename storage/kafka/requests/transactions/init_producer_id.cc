// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/schema/init_producer_id.h"

#include <chrono>
#include <memory>

#include "storage/kafka/requests/coordinating.h"

namespace weir::kafka {
namespace {

constexpr int kKnowsFenced = 4;

void Respond(Call<InitProducerIdApi>& call, const Answer<records::ProducerLife>& answer) {
  const records::ProducerLife producer = answer.value_or(records::ProducerLife());
  call.Answer({.error_code = CodeForProducer(answer, call.version() >= kKnowsFenced),
               .producer_id = producer.id.value(),
               .producer_epoch = producer.epoch.value()});
}

}  // namespace

void InitProducerIdApi::Serve(Broker& broker, std::shared_ptr<Call<InitProducerIdApi>> call) {
  const InitProducerIdRequest& request = call->request();
  const RequestAccess access(broker, *call);
  const auto allowed = request.transactional_id
                           ? access.TransactionalId(AclOperation::kWrite, *request.transactional_id)
                           : access.IdempotentWrite();
  if (!allowed) return Respond(*call, std::unexpected(allowed.error()));
  if ((request.producer_id == -1) != (request.producer_epoch == -1)) {
    return Respond(*call, Refuse(ErrorCode::kInvalidRequest, "a producer id comes with its epoch"));
  }
  broker.next_producer_id([&broker, &request, call](const Answer<ProducerId>& id) {
    if (!id) return Respond(*call, std::unexpected(id.error()));
    // A producer that lost track of its sequences asks for another epoch: another identity does.
    if (!request.transactional_id) {
      return Respond(*call, records::ProducerLife{*id, ProducerEpoch(0)});
    }
    txn::Init init{std::chrono::milliseconds(request.transaction_timeout_ms), *id};
    if (request.producer_id >= 0) init.was = ProducerOf(request);
    broker.coordinators->Ask(*request.transactional_id, init,
                             [call](const auto& producer) { Respond(*call, producer); });
  });
}

}  // namespace weir::kafka
