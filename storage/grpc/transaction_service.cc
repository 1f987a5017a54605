// SPDX-License-Identifier: Apache-2.0
// weir.admin.v1.Transactions, for the transactional ids that this node coordinates.
#include <string>

#include "common/edge/serve.h"
#include "storage/grpc/coordinated.h"
#include "storage/grpc/hanging_transaction_service.h"

namespace weir::grpc_edge {
namespace {

namespace v1 = admin::v1;
namespace txn = coordinator::txn;

v1::Transaction TransactionOf(const std::string& id, const txn::Transaction& its, NodeId node) {
  v1::Transaction out;
  out.set_name(std::string(kTransactions.prefix) + AsText(id));
  out.set_state(std::string(NameOf(its.status)));
  out.set_coordinator(node.value());
  out.set_producer_id(its.producer.id.value());
  out.set_producer_epoch(its.producer.epoch.value());
  out.set_timeout_ms(coordinator::MillisecondsOf(its.timeout));
  out.set_began_at_ms(its.began_at.ms);
  for (const auto& [topic, index] : its.partitions) {
    out.add_partitions("topics/" + topic + "/partitions/" + std::to_string(index));
  }
  return out;
}

host::Task<Answer<v1::ListTransactionsResponse>> List(Coordination with,
                                                      v1::ListTransactionsRequest request) {
  const PartitionId home = kTransactions.PartitionIn(with.desk->image(), request.partition());
  const auto all = co_await AskAt(with, home, "", txn::List{});
  if (!all) co_return std::unexpected(all.error());
  v1::ListTransactionsResponse response;
  for (const auto& [id, its] : *all) {
    *response.add_transactions() = TransactionOf(id, its, with.peers->self());
  }
  CutToPage(request, response.mutable_transactions());
  co_return response;
}

host::Task<Answer<v1::Transaction>> Get(Coordination with, v1::GetTransactionRequest request) {
  const std::string id = kTransactions.IdIn(request.name());
  const auto its = co_await Ask(with, id, txn::Describe{});
  if (!its) co_return std::unexpected(its.error());
  co_return TransactionOf(id, *its, with.peers->self());
}

v1::AbortHangingTransactionsRequest OfProducer(const txn::Transaction& its,
                                               const v1::AbortTransactionRequest& request) {
  v1::AbortHangingTransactionsRequest out;
  out.add_producer_ids(its.producer.id.value());
  if (its.previous_id != kNoProducer) out.add_producer_ids(its.previous_id.value());
  out.set_validate_only(request.validate_only());
  return out;
}

host::Task<Answer<coordinator::Done>> AbortOngoing(Coordination with, std::string id,
                                                   bool validate_only) {
  if (!validate_only) co_return co_await Ask(with, id, txn::Abort{});
  const auto its = co_await Ask(with, id, txn::Describe{});
  if (!its) co_return std::unexpected(its.error());
  if (its->status == txn::Status::kOngoing) co_return coordinator::Done{};
  co_return Refuse(ErrorCode::kInvalidTxnState,
                   "none is open: the last one is " + std::string(NameOf(its->status)));
}

host::Task<Answer<v1::AbortTransactionResponse>> Abort(Coordination with,
                                                       v1::AbortTransactionRequest request) {
  const std::string id = kTransactions.IdIn(request.name());
  const auto its = co_await Ask(with, id, txn::Describe{});
  if (!its) co_return std::unexpected(its.error());
  // First, because it may be slow and is safe to repeat: a caller that retried after the abort
  // below would hit the producer's next transaction.
  const auto swept = co_await RouteAbortHanging(with.peers, OfProducer(*its, request));
  v1::AbortTransactionResponse response;
  if (swept) *response.mutable_hanging() = swept->hanging();
  const auto aborted = co_await AbortOngoing(with, id, request.validate_only());
  if (aborted) co_return response;
  if (aborted.error().code != ErrorCode::kInvalidTxnState)
    co_return std::unexpected(aborted.error());
  if (!response.hanging().empty()) co_return response;
  co_return std::unexpected(swept ? aborted.error() : swept.error());
}

}  // namespace

host::Methods TransactionMethods(Coordination with) {
  return {edge::Serve(admin::v1::Transactions::kListTransactions, with, List),
          edge::Serve(admin::v1::Transactions::kGetTransaction, with, Get),
          edge::Serve(admin::v1::Transactions::kAbortTransaction, with, Abort)};
}

}  // namespace weir::grpc_edge
