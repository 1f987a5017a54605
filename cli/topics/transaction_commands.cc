// SPDX-License-Identifier: Apache-2.0
// Transactions: which are open, and an end to one that holds up readers.
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "cli/command/dry_run.h"
#include "cli/command/pages.h"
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
  co_return kOk;
}

host::Task<int> Describe(Cluster& cluster, Common common, std::string id) {
  const auto its = co_await Ask<admin::Transaction>(cluster, "Transactions/GetTransaction",
                                                    Named<admin::GetTransactionRequest>(id));
  if (!its) co_return ComplainOf(id, its.error());
  PrintObject(common, {{"transactional_id", id},
                       {"state", its->state()},
                       {"began", BeginningOf(*its)},
                       {"timeout_ms", its->timeout_ms()},
                       {"producer_id", its->producer_id()},
                       {"producer_epoch", its->producer_epoch()},
                       {"coordinator", its->coordinator()},
                       {"partitions", ListOf(its->partitions())}});
  co_return kOk;
}

host::Task<int> Abort(Cluster& cluster, Common common, std::string id) {
  int code = co_await CheckDryRun(cluster, common);
  if (code == kOk)
    code = ConfirmedIfAttended(common, "Abort " + id + ", and give up what it has written?");
  if (code != kOk) co_return code;
  auto request = Named<admin::AbortTransactionRequest>(id);
  request.set_validate_only(common.dry_run);
  const auto aborted = co_await Ask<admin::AbortTransactionResponse>(
      cluster, "Transactions/AbortTransaction", request);
  if (!aborted) co_return ComplainOf(id, aborted.error());
  Listing listing({"transactional_id", "status"});
  listing.Add({id, StatusOf(common)});
  Print(common, listing);
  co_return kOk;
}

}  // namespace

void AddTransactionCommands(CLI::App& app, Invocation& invocation) {
  CLI::App* noun = app.add_subcommand("transaction", "Transactions, and an end to one that hangs");
  noun->alias("txn")->require_subcommand(1);
  CLI::App* list = noun->add_subcommand("list", "The last one of each transactional id");
  list->footer(
      "One that is Ongoing holds up all who read its partitions with read_committed.\n"
      "Examples:\n  weir transaction list");
  AddFormat(list, invocation);
  AddWatch(list, invocation);
  OnCluster(list, invocation, List);

  auto id = std::make_shared<std::string>();
  auto add = [&](const char* name, const char* help, const char* footer, auto run) {
    CLI::App* verb = noun->add_subcommand(name, help)->footer(footer);
    verb->add_option("ID", *id, "Its transactional.id")->required();
    AddFormat(verb, invocation);
    OnCluster(verb, invocation, [id, run](Cluster& cluster, Common common) {
      return run(cluster, std::move(common), *id);
    });
    return verb;
  };
  CLI::App* describe = add("describe", "Its producer and its partitions",
                           "Examples:\n  weir transaction describe billing-1", Describe);
  AddWatch(describe, invocation);
  CLI::App* abort = add("abort", "Abort it, as if its time were over",
                        "Its producer, if there still is one, cannot commit it.\n"
                        "Examples:\n  weir transaction abort billing-1",
                        Abort);
  AddDryRun(abort, invocation);
  AddYes(abort, invocation);
}

}  // namespace weir::cli
