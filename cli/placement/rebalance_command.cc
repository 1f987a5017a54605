// SPDX-License-Identifier: Apache-2.0
#include <iostream>

#include "cli/command/consent.h"
#include "cli/command/topic_selection.h"
#include "cli/placement/commands.h"
#include "cli/placement/operations.h"
#include "cli/words/quantity.h"

namespace weir::cli {
namespace {

namespace v1 = weir::admin::v1;
using Load = v1::RebalancePlan::Load;

// The plan of a large cluster takes longer than other calls may.
constexpr Duration kPlanPatience = std::chrono::seconds(65);

struct Options {
  std::string throttle = "50MiB";
  int moves_per_node = 4;
  int tolerance_percent = 10;
  bool leaders_only = false;
  int wait_seconds = 0;
  std::string topic;
  int replication_factor = 0;
};

Listing NodesOf(const Common& common, const v1::RebalancePlan& plan) {
  auto change = [&](const Json& before, const Json& after) -> Json {
    if (common.for_programs()) return {{"before", before}, {"after", after}};
    return before == after ? TextOf(before) : TextOf(before) + " -> " + TextOf(after);
  };
  Listing listing({"node", "rack", "replicas", "leaders", "size", "in_per_s", "out_per_s"});
  for (const auto& node : plan.nodes()) {
    auto bytes = [&](int64_t (Load::*of)() const) {
      return change(BytesFor(common, (node.before().*of)()),
                    BytesFor(common, (node.after().*of)()));
    };
    listing.Add({node.node_id(), node.rack(),
                 change(node.before().replica_count(), node.after().replica_count()),
                 change(node.before().leader_count(), node.after().leader_count()),
                 bytes(&Load::size_bytes), bytes(&Load::in_bytes_per_second),
                 bytes(&Load::out_bytes_per_second)});
  }
  return listing;
}

std::string Roughly(int64_t ms) {
  const int64_t seconds = ms / 1000 + 1;
  if (seconds < 120) return std::to_string(seconds) + " s";
  return seconds < 7200 ? std::to_string(seconds / 60) + " min"
                        : std::to_string(seconds / 3600) + " h";
}

std::string SummaryOf(const v1::RebalancePlan& plan, bool is_rebalance) {
  if (plan.move_count() == 0)
    return is_rebalance ? "Nothing is worth moving." : "It has that many replicas already.";
  std::string words = "Partitions to copy: " + std::to_string(plan.copy_count());
  if (plan.copy_count() > 0) {
    words += " (" + FormatBytes(plan.copy_bytes()) + ", about " + Roughly(plan.duration_ms()) +
             " at " + FormatBytes(plan.pace().bytes_per_second()) + "/s per node)";
  }
  if (plan.rack_repair_count() > 0)
    words += ", " + std::to_string(plan.rack_repair_count()) + " of them to spread over racks";
  return words + (is_rebalance ? ". Leader-only changes: " : ". Partitions that lose replicas: ") +
         std::to_string(plan.move_count() - plan.copy_count()) + ".";
}

void ShowPlan(const Common& common, const v1::RebalancePlan& plan, bool is_rebalance) {
  if (common.format == Format::kWide && plan.move_count() > 0) {
    Print(common, ListingOf(common, plan.moves()));
    std::cout << '\n';
  }
  Print(common, NodesOf(common, plan));
  std::cout << '\n' << SummaryOf(plan, is_rebalance) << std::endl;
  for (const std::string& warning : plan.warnings())
    std::cerr << "Warning: " << warning << std::endl;
}

Json ResultOf(const Common& common, const v1::RebalanceResponse& response) {
  const v1::RebalancePlan& plan = response.plan();
  return {{"operation", NumberOf(response.operation())},
          {"move_count", plan.move_count()},
          {"copy_count", plan.copy_count()},
          {"copy_bytes", plan.copy_bytes()},
          {"rack_repair_count", plan.rack_repair_count()},
          {"duration_ms", plan.duration_ms()},
          {"warnings", ListOf(plan.warnings())},
          {"nodes", NodesOf(common, plan).ToJson()},
          {"moves", ListingOf(common, plan.moves()).ToJson()}};
}

template <class Request>
host::Task<client::Outcome<v1::RebalanceResponse>> AskPatiently(Cluster& cluster,
                                                                std::string method,
                                                                Request request) {
  client::Admin patient(cluster.host, cluster.routing,
                        {.overall = cluster.patience.overall, .attempt = kPlanPatience});
  request.set_request_id(cluster.host.random.NextUuid().ToBytes());
  co_return co_await host::Await<client::Outcome<v1::RebalanceResponse>>(
      [&](auto done) { patient.Call<v1::RebalanceResponse>(method, request, std::move(done)); });
}

host::Task<int> Accompany(Cluster& cluster, std::string name, int wait_seconds) {
  if (name.empty()) {
    std::cerr << "Nothing is worth moving any more." << std::endl;
    co_return kOk;
  }
  const std::string number = TextOf(NumberOf(name));
  std::cerr << "Operation " << number << " has begun; see: weir operation describe|wait|cancel "
            << number << std::endl;
  if (wait_seconds == 0) co_return kOk;
  auto operation =
      co_await Follow(cluster, name, cluster.host.clock.Now() + std::chrono::seconds(wait_seconds));
  if (!operation) co_return Complain(operation.error());
  std::cerr << "Moved " << ProgressOf(*operation) << '.' << std::endl;
  co_return ExitCodeOf(*operation);
}

template <class Request>
host::Task<int> PlanAndBegin(Cluster& cluster, Common common, Options options, std::string method,
                             Request request) {
  const auto rate = ParseThrottle(options.throttle);
  if (!rate) co_return Complain(rate.error().message, kUsage);
  request.mutable_pace()->set_bytes_per_second(*rate);
  request.mutable_pace()->set_moves_per_node(options.moves_per_node);
  request.set_validate_only(true);
  auto planned = co_await AskPatiently(cluster, method, request);
  if (!planned) co_return Complain(planned.error());
  const v1::RebalancePlan& plan = planned->plan();
  if (!common.for_programs()) ShowPlan(common, plan, options.topic.empty());
  const std::string question =
      (options.topic.empty() ? "Rebalance" : "Change the replicas of " + options.topic) +
      ", and copy " + FormatBytes(plan.copy_bytes()) + "?";
  const Asks asks = plan.move_count() == 0 ? Asks::kIfRequired : Asks::kIfAttended;
  const int consent = AskForConsent(common, {&planned->effect(), 1}, {question, asks});
  if (consent != kOk) co_return consent;
  if (common.dry_run || plan.move_count() == 0) {
    if (common.for_programs()) PrintObject(common, ResultOf(common, *planned));
    co_return kOk;
  }
  if constexpr (requires { request.consent_token(); }) {
    request.set_consent_token(planned->effect().consent_token());
  }
  request.set_validate_only(false);
  // Partitions have grown since, and the plan may be a little different.
  request.set_max_copy_bytes(plan.copy_bytes() + plan.copy_bytes() / 4 + (int64_t{1} << 30));
  auto begun = co_await AskPatiently(cluster, method, request);
  if (!begun) co_return Complain(begun.error());
  if (!begun->has_plan()) *begun->mutable_plan() = plan;
  if (common.for_programs()) PrintObject(common, ResultOf(common, *begun));
  co_return co_await Accompany(cluster, begun->operation(), options.wait_seconds);
}

void AddPlanOptions(CLI::App* command, Invocation& invocation, Options* options) {
  command
      ->add_option("--throttle", options->throttle,
                   "Bytes per second that each node may send and receive for it")
      ->capture_default_str();
  command
      ->add_option("--moves-per-node", options->moves_per_node,
                   "How many partitions a node may send, and how many it may receive, at a time")
      ->check(CLI::Range(1, 100))
      ->capture_default_str();
  command
      ->add_option("--wait", options->wait_seconds,
                   "Wait until it has finished, for up to this many seconds")
      ->check(CLI::NonNegativeNumber);
  AddDryRun(command, invocation, "Only show the plan; --format wide lists each reassignment");
  AddYes(command, invocation);
  AddFormat(command, invocation);
}

host::Task<int> SetReplicas(Cluster& cluster, Common common, Options options) {
  const auto names = co_await SelectTopics(cluster, std::vector(1, options.topic));
  if (!names) co_return Complain(names.error());
  v1::ChangeReplicationRequest request;
  for (const std::string& name : *names) {
    auto& topic = *request.add_topics();
    topic.set_name("topics/" + name);
    topic.set_replication_factor(options.replication_factor);
  }
  co_return co_await PlanAndBegin(cluster, common, options, "Operations/ChangeReplication",
                                  request);
}

}  // namespace

void AddRebalanceCommand(CLI::App& noun, Invocation& invocation) {
  auto options = std::make_shared<Options>();
  CLI::App* command = noun.add_subcommand(
      "rebalance", "Even out replicas, leaders, bytes and traffic; spread over racks");
  command
      ->add_option("--tolerance", options->tolerance_percent,
                   "How far a node may deviate from its even share, in percent")
      ->check(CLI::Range(1, 100))
      ->capture_default_str();
  command->add_flag("--leaders-only", options->leaders_only, "Only change leaders; copy no data");
  AddPlanOptions(command, invocation, options.get());
  command->footer(
      "Shows the plan first, and asks for confirmation at a terminal. The cluster then runs it\n"
      "in the background; follow it with weir operation list.\n"
      "Examples:\n"
      "  weir cluster rebalance --dry-run\n"
      "  weir cluster rebalance --throttle 100MB --yes --wait 3600");
  OnCluster(command, invocation, [options](Cluster& cluster, Common common) {
    v1::RebalanceRequest request;
    request.set_tolerance_percent(options->tolerance_percent);
    request.set_leaders_only(options->leaders_only);
    return PlanAndBegin(cluster, common, *options, "Operations/Rebalance", request);
  });
}

void AddSetReplicasCommand(CLI::App& noun, Invocation& invocation) {
  auto options = std::make_shared<Options>();
  CLI::App* command = noun.add_subcommand("set-replicas", "Change a topic's replication factor");
  command->add_option("TOPIC", options->topic, kTopicListHelp)->required()->check(NotEmpty());
  command
      ->add_option("COUNT", options->replication_factor,
                   "The replicas that each partition is to have")
      ->required()
      ->check(CLI::Range(1, 32));
  AddPlanOptions(command, invocation, options.get());
  command->footer(
      "The cluster chooses the nodes, by rack and load, and copies in the background as a "
      "rebalance\n"
      "does; follow it with weir operation list.\n"
      "Examples:\n"
      "  weir topic set-replicas orders 3 --dry-run\n"
      "  weir topic set-replicas orders 3 --throttle 100MB --yes --wait 3600");
  OnCluster(command, invocation, [options](Cluster& cluster, Common common) {
    return SetReplicas(cluster, common, *options);
  });
}

}  // namespace weir::cli
