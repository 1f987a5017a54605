// SPDX-License-Identifier: Apache-2.0
#include <iostream>

#include "cli/command/pages.h"
#include "cli/placement/commands.h"
#include "cli/placement/operations.h"

namespace weir::cli {
namespace {

namespace v1 = weir::admin::v1;

struct Options {
  std::string id;
  std::string filter;
  // 0: for as long as it takes.
  int wait_seconds = 0;
  std::string throttle;
  int moves_per_node = 0;

  std::string name() const { return id.starts_with("operations/") ? id : "operations/" + id; }
};

host::Task<int> List(Cluster& cluster, Common common, Options options) {
  v1::ListOperationsRequest request;
  request.set_filter(options.filter);
  auto answer = co_await AskAllPages<v1::ListOperationsResponse>(
      cluster, "Operations/ListOperations", request);
  if (!answer) co_return Complain(answer.error());
  const std::vector<std::string> columns = {"operation", "kind",    "state", "description",
                                            "progress",  "started", "ended", "note"};
  Listing listing(columns);
  listing.OnlyIfWide({"kind", "ended", "note"});
  for (const v1::Operation& operation : answer->operations()) {
    const Json object = ObjectOf(common, operation);
    std::vector<Json> row;
    for (const std::string& column : columns) row.push_back(object[column]);
    listing.Add(std::move(row));
  }
  Print(common, listing);
  co_return kOk;
}

host::Task<int> Describe(Cluster& cluster, Common common, Options options) {
  v1::GetOperationRequest request;
  request.set_name(options.name());
  auto answer = co_await Ask<v1::GetOperationResponse>(cluster, "Operations/GetOperation", request);
  if (!answer) co_return Complain(answer.error());
  Json object = ObjectOf(common, answer->operation());
  const Listing moving = ListingOf(common, answer->moving());
  if (common.for_programs()) object["moving"] = moving.ToJson();
  PrintObject(common, object);
  if (!common.for_programs() && moving.size() > 0) {
    std::cout << '\n';
    Print(common, moving);
  }
  co_return kOk;
}

host::Task<int> Wait(Cluster& cluster, Common common, Options options) {
  const Instant deadline =
      options.wait_seconds == 0
          ? Instant::Never()
          : cluster.host.clock.Now() + std::chrono::seconds(options.wait_seconds);
  auto operation = co_await Follow(cluster, options.name(), deadline);
  if (!operation) co_return Complain(operation.error());
  PrintObject(common, ObjectOf(common, *operation));
  co_return ExitCodeOf(*operation);
}

host::Task<int> Cancel(Cluster& cluster, Common common, Options options) {
  v1::CancelOperationRequest request;
  request.set_name(options.name());
  request.set_validate_only(common.dry_run);
  auto answer = co_await AskToChange<v1::CancelOperationResponse>(
      cluster, "Operations/CancelOperation", request);
  if (!answer) co_return Complain(answer.error());
  const auto patience = std::chrono::seconds(common.dry_run ? 0 : common.timeout_seconds);
  auto operation = co_await Follow(cluster, options.name(), cluster.host.clock.Now() + patience);
  if (!operation) co_return Complain(operation.error());
  PrintObject(common, ObjectOf(common, *operation));
  co_return common.dry_run || operation->done() ? kOk : ExitCodeOf(*operation);
}

host::Task<int> Throttle(Cluster& cluster, Common common, Options options) {
  const auto rate = ParseThrottle(options.throttle);
  if (!rate) co_return Complain(rate.error().message, kUsage);
  v1::UpdateOperationRequest request;
  request.mutable_operation()->set_name(options.name());
  request.mutable_operation()->mutable_pace()->set_bytes_per_second(*rate);
  request.mutable_operation()->mutable_pace()->set_moves_per_node(options.moves_per_node);
  auto answer = co_await AskToChange<v1::UpdateOperationResponse>(
      cluster, "Operations/UpdateOperation", request);
  if (!answer) co_return Complain(answer.error());
  co_return co_await Describe(cluster, common, options);
}

}  // namespace

void AddOperationCommands(CLI::App& app, Invocation& invocation) {
  CLI::App* noun =
      app.add_subcommand("operation", "Track reassignments, drains, rebalances and upgrades");
  noun->require_subcommand(1);
  auto options = std::make_shared<Options>();
  auto add = [&](const char* verb, decltype(&List) run, const char* help, const char* footer) {
    CLI::App* command = noun->add_subcommand(verb, help)->footer(footer);
    if (run != List)
      command->add_option("OPERATION", options->id, "The operation's id")->required();
    AddFormat(command, invocation);
    OnCluster(command, invocation, [options, run](Cluster& cluster, Common common) {
      return run(cluster, common, *options);
    });
    return command;
  };

  CLI::App* list =
      add("list", List, "List running operations and the last 200 finished ones",
          "Examples:\n  weir operation list\n  weir operation list --filter done=false --watch");
  list->add_option("--filter", options->filter,
                   "Only those that match: 'kind = drain AND state = running'");
  AddWatch(list, invocation);

  AddWatch(add("describe", Describe, "Show an operation's progress and current reassignments",
               "Examples:\n  weir operation describe 3"),
           invocation);

  add("wait", Wait, "Wait until an operation has finished",
      "Exits with 0 if it succeeded. Ctrl-C stops waiting; the operation continues.\n"
      "Examples:\n"
      "  weir operation wait 3\n"
      "  weir operation wait 3 --for 600")
      ->add_option("--for", options->wait_seconds, "Wait for up to this many seconds")
      ->check(CLI::PositiveNumber);

  AddDryRun(add("cancel", Cancel, "Cancel an operation; completed reassignments are kept",
                "A reassignment or rebalance reverts the partitions in progress. A draining node "
                "returns to\n"
                "service.\n"
                "Examples:\n"
                "  weir operation cancel 3"),
            invocation);

  CLI::App* throttle = add("throttle", Throttle, "Make a rebalance faster or slower",
                           "Examples:\n  weir operation throttle 3 200MB");
  throttle
      ->add_option("RATE", options->throttle,
                   "Bytes per second that each node may send and receive for it")
      ->required();
  throttle
      ->add_option("--moves-per-node", options->moves_per_node,
                   "How many partitions a node may send, and how many it may receive, at a time")
      ->check(CLI::Range(1, 100));
}

}  // namespace weir::cli
