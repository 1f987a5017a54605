// SPDX-License-Identifier: Apache-2.0
// weir.admin.v1.Transactions, for the transactional ids that this node coordinates.
#include <algorithm>
#include <set>
#include <string>

#include "common/base/concat.h"
#include "common/consent/plan.h"
#include "common/edge/serve.h"
#include "storage/grpc/coordinated.h"
#include "storage/grpc/hanging_transaction_service.h"

namespace weir::grpc_edge {
namespace {

namespace v1 = admin::v1;
namespace txn = coordinator::txn;

v1::Transaction TransactionOf(const std::string& id, const txn::Transaction& its,
                              const Coordination& with) {
  v1::Transaction out;
  out.set_name(std::string(kTransactions.prefix) + AsText(id));
  out.set_state(std::string(NameOf(its.status)));
  out.set_coordinator(with.peers->self().value());
  out.set_producer_id(its.producer.id.value());
  out.set_producer_epoch(its.producer.epoch.value());
  out.set_timeout_ms(coordinator::MillisecondsOf(its.timeout));
  out.set_began_at_ms(its.began_at.ms);
  // It has partitions until it is complete.
  if (!its.partitions.empty()) {
    out.set_open_ms(std::max<int64_t>(with.peers->host().clock.WallNow().ms - its.began_at.ms, 0));
  }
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
  std::set<std::string> ids;
  kTransactions.RangeOf(request).Select(*all, ids);
  for (const std::string& id : ids) {
    *response.add_transactions() = TransactionOf(id, *all->Find(id), with);
  }
  CutToPage(request, response.mutable_transactions());
  co_return response;
}

host::Task<Answer<v1::Transaction>> Get(Coordination with, v1::GetTransactionRequest request) {
  const std::string id = kTransactions.IdIn(request.name());
  const auto its = co_await Ask(with, id, txn::Describe{});
  if (!its) co_return std::unexpected(its.error());
  co_return TransactionOf(id, *its, with);
}

v1::AbortHangingTransactionsRequest OfProducer(const txn::Transaction& its) {
  v1::AbortHangingTransactionsRequest out;
  out.add_producer_ids(its.producer.id.value());
  if (its.previous_id != kNoProducer) out.add_producer_ids(its.previous_id.value());
  return out;
}

void AddOngoing(const std::string& id, const txn::Transaction& its, WallTime now,
                consent::Plan& plan) {
  plan.Bind("transaction",
            Concat(its.producer.id.value(), ' ', its.producer.epoch.value(), ' ', its.began_at.ms));
  plan.Add(consent::Loss{
      .kind = consent::kTransactions,
      .resource = std::string(kTransactions.prefix) + AsText(id),
      .count = 1,
      .description = Concat(
          "aborts the transaction that ", AsText(id), " began ",
          std::max<int64_t>(now.ms - its.began_at.ms, 0) / 1000, " s ago, discards its records in ",
          consent::Counted(std::ssize(its.partitions), "partition"), ", and fences its producer")});
}

host::Task<Answer<v1::AbortTransactionResponse>> Abort(Coordination with,
                                                       v1::AbortTransactionRequest request) {
  auto plan = consent::Plan::For(request, consent::Destroys::kByName);
  if (!plan) co_return std::unexpected(plan.error());
  const std::string id = kTransactions.IdIn(request.name());
  const auto its = co_await Ask(with, id, txn::Describe{});
  if (!its) co_return std::unexpected(its.error());
  const bool is_open = its->status == txn::Status::kOngoing;
  if (is_open) AddOngoing(id, *its, with.peers->host().clock.WallNow(), *plan);
  auto swept = co_await PlanAbortHanging(with.peers, OfProducer(*its), &*plan);
  const auto effect = plan->Settle();
  if (!effect) co_return std::unexpected(effect.error());
  // First, because it may be slow and is safe to repeat: a caller without a token that retried
  // after the abort below would hit the producer's next transaction.
  if (!request.validate_only() && swept && !swept->hanging().empty()) {
    swept = co_await RouteAbortHanging(with.peers, OfProducer(*its));
  }
  v1::AbortTransactionResponse response;
  *response.mutable_effect() = *effect;
  if (swept) *response.mutable_hanging() = swept->hanging();
  Answer<coordinator::Done> aborted;
  if (!is_open) {
    aborted = Refuse(ErrorCode::kInvalidTxnState,
                     "none is open: the last one is " + std::string(NameOf(its->status)));
  } else if (!request.validate_only()) {
    aborted = co_await Ask(with, id, txn::Abort{.began_at = its->began_at});
  }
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
