// SPDX-License-Identifier: Apache-2.0
// Transactions: which are open, and an end to one that holds up readers.
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "cli/command/consent.h"
#include "cli/command/dry_run.h"
#include "cli/command/pages.h"
#include "cli/output/list_caveats.h"
#include "cli/placement/partition_words.h"
#include "cli/topics/commands.h"
#include "cli/words/moment.h"
#include "proto/admin/coordinators.pb.h"

namespace weir::cli {
namespace {

namespace admin = weir::admin::v1;

constexpr std::string_view kPrefix = "transactions/";

template <class Request>
Request Named(const std::string& id) {
  Request request;
  request.set_name(std::string(kPrefix) + id);
  return request;
}

Json BeginningOf(const admin::Transaction& its) {
  return its.began_at_ms() < 0 ? Json() : Json(FormatMoment({its.began_at_ms()}));
}

int ComplainOf(const std::string& id, const client::Failure& failure) {
  if (failure.reason != "TRANSACTIONAL_ID_NOT_FOUND") return Complain(failure);
  return Complain("there is no transactional id " + id +
                  "; see which there are: weir transaction list");
}

host::Task<int> List(Cluster& cluster, Common common) {
  const auto all = co_await AskAllPages<admin::ListTransactionsResponse>(
      cluster, "Transactions/ListTransactions", admin::ListTransactionsRequest());
  if (!all) co_return Complain(all.error());
  Listing listing({"transactional_id", "state", "began", "partition_count", "coordinator"});
  for (const admin::Transaction& each : all->transactions()) {
    listing.Add({each.name().substr(kPrefix.size()), each.state(), BeginningOf(each),
                 each.partitions_size(), each.coordinator()});
  }
  Print(common, listing);
  NoteCaveatsOf(*all);
  co_return kOk;
}

host::Task<int> Describe(Cluster& cluster, Common common, std::string id) {
  const auto its = co_await Ask<admin::Transaction>(cluster, "Transactions/GetTransaction",
                                                    Named<admin::GetTransactionRequest>(id));
  if (!its) co_return ComplainOf(id, its.error());
  PrintObject(common, {{"transactional_id", id},
                       {"state", its->state()},
                       {"began", BeginningOf(*its)},
                       {"open_ms", its->has_open_ms() ? Json(its->open_ms()) : Json()},
                       {"timeout_ms", its->timeout_ms()},
                       {"producer_id", its->producer_id()},
                       {"producer_epoch", its->producer_epoch()},
                       {"coordinator", its->coordinator()},
                       {"partitions", ListOf(its->partitions())}});
  co_return kOk;
}

Listing HangingListing(
    const Common& common,
    const google::protobuf::RepeatedPtrField<admin::HangingTransaction>& hanging) {
  Listing listing({"partition", "status", "first_offset", "producer_id", "transactional_id"});
  for (const admin::HangingTransaction& each : hanging) {
    listing.Add({ShortName(each.partition()), StatusOf(common), each.first_offset(),
                 each.producer_id(),
                 each.transactional_id().empty() ? Json() : Json(each.transactional_id())});
  }
  return listing;
}

host::Task<int> AbortHanging(Cluster& cluster, Common common, std::string partition) {
  const auto parsed = ParsePartition(partition);
  if (!parsed) co_return Complain(parsed.error().message, kUsage);
  admin::AbortHangingTransactionsRequest request;
  request.set_partition(parsed->name());
  const auto [declined, aborted] = co_await AskWithConsent<admin::AbortHangingTransactionsResponse>(
      cluster, common, "Transactions/AbortHangingTransactions", request,
      {"Abort the hanging transactions of " + partition + ", and discard their records?",
       Asks::kIfAttended});
  if (declined) co_return *declined;
  if (!aborted) co_return Complain(aborted.error());
  if (aborted->hanging().empty()) {
    co_return Complain("no transaction hangs in " + partition +
                       "; see those in progress: weir transaction list");
  }
  Print(common, HangingListing(common, aborted->hanging()));
  co_return kOk;
}

host::Task<int> Abort(Cluster& cluster, Common common, std::string id) {
  if (id.empty()) co_return Complain("name a transactional ID, or a --partition", kUsage);
  const auto [declined, aborted] = co_await AskWithConsent<admin::AbortTransactionResponse>(
      cluster, common, "Transactions/AbortTransaction", Named<admin::AbortTransactionRequest>(id),
      {"Abort " + id + ", and discard its records?", Asks::kIfAttended});
  if (declined) co_return *declined;
  if (!aborted) co_return ComplainOf(id, aborted.error());
  Json hanging = Json::array();
  for (const auto& each : aborted->hanging()) hanging.push_back(ShortName(each.partition()));
  Listing listing({"transactional_id", "status", "hanging_partitions"});
  listing.Add({id, StatusOf(common), hanging});
  Print(common, listing);
  co_return kOk;
}

void AddAbort(CLI::App* noun, Invocation& invocation) {
  auto id = std::make_shared<std::string>();
  auto partition = std::make_shared<std::string>();
  CLI::App* abort = noun->add_subcommand("abort", "Abort an open or hanging transaction");
  abort->footer(
      "After an abort by ID, a producer that is still running cannot commit that transaction.\n"
      "A transaction hangs when a partition has lost its marker; weir cluster health finds those.\n"
      "Examples:\n"
      "  weir transaction abort billing-1\n"
      "  weir transaction abort --partition orders/3 --dry-run");
  CLI::Option* by_id = abort->add_option("ID", *id, "Its transactional.id");
  abort
      ->add_option("--partition", *partition,
                   "Instead of an ID: the hanging transactions of this partition, as in orders/3")
      ->excludes(by_id);
  AddFormat(abort, invocation);
  AddDryRun(abort, invocation);
  AddYes(abort, invocation);
  OnCluster(abort, invocation, [id, partition](Cluster& cluster, Common common) {
    return partition->empty() ? Abort(cluster, std::move(common), *id)
                              : AbortHanging(cluster, std::move(common), *partition);
  });
}

}  // namespace

void AddTransactionCommands(CLI::App& app, Invocation& invocation) {
  CLI::App* noun = app.add_subcommand("transaction", "List, describe and abort transactions");
  noun->alias("txn")->require_subcommand(1);
  CLI::App* list =
      noun->add_subcommand("list", "List the latest transaction of each transactional id");
  list->footer(
      "An Ongoing transaction blocks read_committed consumers of its partitions.\n"
      "Examples:\n"
      "  weir transaction list");
  AddFormat(list, invocation);
  AddWatch(list, invocation);
  OnCluster(list, invocation, List);

  auto id = std::make_shared<std::string>();
  CLI::App* describe =
      noun->add_subcommand("describe", "Show a transaction's producer and partitions");
  describe->footer("Examples:\n  weir transaction describe billing-1");
  describe->add_option("ID", *id, "Its transactional.id")->required();
  AddFormat(describe, invocation);
  AddWatch(describe, invocation);
  OnCluster(describe, invocation, [id](Cluster& cluster, Common common) {
    return Describe(cluster, std::move(common), *id);
  });
  AddAbort(noun, invocation);
}

}  // namespace weir::cli
