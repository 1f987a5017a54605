// SPDX-License-Identifier: Apache-2.0
#include <iostream>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "cli/command/consent.h"
#include "cli/command/dry_run.h"
#include "cli/command/pages.h"
#include "cli/output/list_caveats.h"
#include "cli/routes/commands.h"
#include "cli/routes/route_output.h"
#include "cli/routes/rule_arguments.h"

namespace weir::cli {
namespace {

namespace admin = weir::admin::v1;

struct RouteOptions {
  std::string name;
  std::string source;
  RuleArguments rules;
  std::string invalid_target;
  bool from_beginning = false;
  bool if_not_exists = false;
  std::string owner;
  // The records to skip.
  std::optional<int32_t> partition;
  bool to_end = false;
  // The records to test.
  std::vector<std::string> values;
  std::optional<std::string> key;
  std::vector<std::string> headers;
  int32_t count = 20;

  template <class Request>
  Request Named() const {
    Request request;
    if (!name.empty()) request.set_name("routes/" + name);
    return request;
  }
};

int ComplainOfRoute(client::Failure failure) {
  if (failure.reason == "RESOURCE_NOT_FOUND") failure.message += "; see weir route list";
  return Complain(failure);
}

int PrintStatus(const Common& common, const RouteOptions& options, const std::string& status) {
  Listing listing({"route", "status"});
  listing.Add({options.name, status});
  Print(common, listing);
  return kOk;
}

template <class Response, class Request>
host::Task<int> Change(Cluster& cluster, Common common, RouteOptions options, std::string method,
                       Request request) {
  request.set_validate_only(common.dry_run);
  const auto changed = co_await AskToChange<Response>(cluster, method, std::move(request));
  if (changed) co_return PrintStatus(common, options, StatusOf(common));
  if (options.if_not_exists && changed.error().reason == "DUPLICATE_RESOURCE") {
    co_return PrintStatus(common, options, "EXISTS");
  }
  co_return ComplainOfRoute(changed.error());
}

host::Task<int> CreateRoute(Cluster& cluster, Common common, RouteOptions options) {
  auto rules = ReadRules(options.rules);
  if (!rules) co_return Complain(rules.error().message, kUsage);
  if (rules->empty()) co_return Complain("give at least one --rule, or --rules-file", kUsage);
  auto request = options.Named<admin::CreateRouteRequest>();
  request.set_source(options.source);
  *request.mutable_rules() = *std::move(rules);
  request.set_invalid_target(options.invalid_target);
  request.set_from_beginning(options.from_beginning);
  co_return co_await Change<admin::CreateRouteResponse>(cluster, common, options,
                                                        "Routes/CreateRoute", std::move(request));
}

host::Task<int> PauseRoute(Cluster& cluster, Common common, RouteOptions options) {
  return Change<admin::PauseRouteResponse>(cluster, std::move(common), options, "Routes/PauseRoute",
                                           options.Named<admin::PauseRouteRequest>());
}

host::Task<int> ResumeRoute(Cluster& cluster, Common common, RouteOptions options) {
  return Change<admin::ResumeRouteResponse>(cluster, std::move(common), options,
                                            "Routes/ResumeRoute",
                                            options.Named<admin::ResumeRouteRequest>());
}

host::Task<int> SetRouteOwner(Cluster& cluster, Common common, RouteOptions options) {
  auto request = options.Named<admin::SetRouteOwnerRequest>();
  constexpr std::string_view kPrefix = "User:";
  request.set_user(options.owner.substr(options.owner.starts_with(kPrefix) ? kPrefix.size() : 0));
  return Change<admin::SetRouteOwnerResponse>(cluster, std::move(common), options,
                                              "Routes/SetRouteOwner", std::move(request));
}

host::Task<int> DeleteRoute(Cluster& cluster, Common common, RouteOptions options) {
  const auto [declined, deleted] = co_await AskWithConsent<admin::DeleteRouteResponse>(
      cluster, common, "Routes/DeleteRoute", options.Named<admin::DeleteRouteRequest>(),
      {"Delete the route " + options.name + " and its position?", Asks::kIfAttended});
  if (declined) co_return *declined;
  co_return deleted ? PrintStatus(common, options, StatusOf(common))
                    : ComplainOfRoute(deleted.error());
}

host::Task<int> SkipRecords(Cluster& cluster, Common common, RouteOptions options) {
  const auto route = co_await Ask<admin::GetRouteResponse>(cluster, "Routes/GetRoute",
                                                           options.Named<admin::GetRouteRequest>());
  if (!route) co_return ComplainOfRoute(route.error());
  auto request = options.Named<admin::SkipRouteRecordsRequest>();
  Listing listing({"partition", "first_offset", "last_offset", "reason"});
  for (const admin::RoutePartition& each : route->partitions()) {
    if (!each.held() || options.partition.value_or(each.partition()) != each.partition()) continue;
    admin::SkipRouteRecordsRequest::Range& range = *request.add_ranges();
    range.set_partition(each.partition());
    range.set_start_offset(each.position());
    range.set_end_offset(options.to_end ? each.last_stable_offset() : each.position() + 1);
    listing.Add({each.partition(), each.position(), range.end_offset() - 1, each.stuck_reason()});
  }
  if (request.ranges().empty()) {
    co_return Complain("no record holds the route" +
                       std::string(options.partition ? " there" : "") +
                       "; see weir route describe " + options.name);
  }
  Print(common, listing);
  const auto [declined, skipped] = co_await AskWithConsent<admin::SkipRouteRecordsResponse>(
      cluster, common, "Routes/SkipRouteRecords", request, {"Skip these records?", Asks::kAlways});
  if (declined) co_return *declined;
  if (!skipped) co_return ComplainOfRoute(skipped.error());
  co_return kOk;
}

host::Task<int> ListRoutes(Cluster& cluster, Common common, RouteOptions) {
  const auto all = co_await AskAllPages<admin::ListRoutesResponse>(cluster, "Routes/ListRoutes",
                                                                   admin::ListRoutesRequest());
  if (!all) co_return Complain(all.error());
  PrintRoutes(common, *all);
  NoteCaveatsOf(*all);
  co_return kOk;
}

host::Task<int> DescribeRoute(Cluster& cluster, Common common, RouteOptions options) {
  const auto route = co_await Ask<admin::GetRouteResponse>(cluster, "Routes/GetRoute",
                                                           options.Named<admin::GetRouteRequest>());
  if (!route) co_return ComplainOfRoute(route.error());
  PrintRoute(common, *route);
  co_return kOk;
}

Result<admin::TestRouteRequest> TestRequestOf(const RouteOptions& options) {
  auto rules = ReadRules(options.rules);
  if (!rules) return std::unexpected(rules.error());
  if (options.name.empty() == rules->empty()) {
    return Fail(Error::Kind::kInvalid,
                "give either the name of a route, or --pattern, --rule or --rules-file");
  }
  if (options.name.empty() && options.source.empty() && options.values.empty()) {
    return Fail(Error::Kind::kInvalid, "give the records to test with --source or --value");
  }
  auto request = options.Named<admin::TestRouteRequest>();
  *request.mutable_rules() = *std::move(rules);
  request.set_topic(options.source);
  request.set_max_records(options.count);
  admin::Record record;
  if (options.key) record.set_key(*options.key);
  for (const std::string& header : options.headers) {
    const size_t equals = header.find('=');
    if (equals == std::string::npos)
      return Fail(Error::Kind::kInvalid, "--header takes NAME=VALUE");
    admin::RecordHeader& added = *record.add_headers();
    added.set_key(header.substr(0, equals));
    added.set_value(header.substr(equals + 1));
  }
  for (const std::string& value : options.values) {
    record.set_value(value);
    *request.add_records() = record;
  }
  return request;
}

host::Task<int> TestRoute(Cluster& cluster, Common common, RouteOptions options) {
  const auto request = TestRequestOf(options);
  if (!request) co_return Complain(request.error().message, kUsage);
  const auto tested = co_await Ask<admin::TestRouteResponse>(cluster, "Routes/TestRoute", *request);
  if (!tested) co_return ComplainOfRoute(tested.error());
  PrintRouteTest(common, *tested, /*has_offsets=*/options.values.empty());
  if (tested->unavailable().empty()) co_return kOk;
  const admin::PartitionError& first = tested->unavailable(0);
  co_return Complain("partition " + std::to_string(first.partition()) +
                     " could not be read: " + first.message());
}

CLI::Option* AddRepeated(CLI::App* verb, const char* name, std::vector<std::string>& values,
                         const char* help) {
  return verb->add_option(name, values, help)->allow_extra_args(false);
}

void AddRuleOptions(CLI::App* verb, RuleArguments& rules) {
  AddRepeated(verb, "--rule", rules.rules,
              "TARGET=PATTERN: a topic, and an event pattern as JSON or @FILE; may be repeated");
  verb->add_option("--rules-file", rules.file,
                   R"(A file with a JSON list of rules: [{"target": ..., "pattern": {...}}])")
      ->check(NotEmpty());
}

void AddCreateOptions(CLI::App* verb, RouteOptions& options) {
  verb->footer(
      "Each record is copied once to every target that has a matching rule. Patterns have\n"
      "EventBridge's syntax, over {\"value\": ..., \"key\": ..., \"headers\": {...}}.\n"
      "Examples:\n"
      "  weir route create triage --source orders --rules-file rules.json\n"
      "  weir route create triage --source orders \\\n"
      "    --rule big-orders='{\"value\": {\"total\": [{\"numeric\": [\">\", 1000]}]}}'");
  verb->add_option("--source", options.source, "The topic to read")->required()->check(NotEmpty());
  AddRuleOptions(verb, options.rules);
  verb->add_option("--invalid-target", options.invalid_target,
                   "The topic for records that are not JSON or cannot be decoded. Without it, one "
                   "that names a "
                   "schema holds the route, and the others are only counted")
      ->check(NotEmpty());
  verb->add_flag("--from-beginning", options.from_beginning,
                 "Also route the records that the source already has");
  verb->add_flag("--if-not-exists", options.if_not_exists,
                 "Succeed if the route exists, and leave its rules unchanged");
}

void AddSkipOptions(CLI::App* verb, RouteOptions& options) {
  verb->footer(
      "A route waits at a record that a target refuses. This lists such records, and lets the "
      "route\n"
      "go on. They stay in the source, and still reach the targets that accept them.\n"
      "Examples:\n"
      "  weir route skip triage --dry-run\n"
      "  weir route skip triage --partition 3 --to-end");
  verb->add_option("--partition", options.partition, "Only in this partition of the source")
      ->check(CLI::NonNegativeNumber);
  verb->add_flag(
      "--to-end", options.to_end,
      "Also skip the later records that cannot be copied, up to the source's present end");
}

void AddTestOptions(CLI::App* verb, RouteOptions& options) {
  verb->footer(
      "Examples:\n"
      "  weir route test triage\n"
      "  weir route test --source orders --pattern '{\"key\": [{\"prefix\": \"eu-\"}]}'\n"
      "  weir route test triage --value '{\"total\": 1200}'");
  verb->add_option("NAME", options.name, "The route whose rules to test")->check(NotEmpty());
  AddRepeated(verb, "--pattern", options.rules.patterns,
              "An event pattern, as JSON or @FILE; may be repeated");
  AddRuleOptions(verb, options.rules);
  CLI::Option* values = AddRepeated(verb, "--value", options.values,
                                    "Test a record with this value; may be repeated");
  verb->add_option("--key", options.key, "The key of each --value")->needs(values);
  AddRepeated(verb, "--header", options.headers,
              "NAME=VALUE: a header of each --value; may be repeated")
      ->needs(values);
  verb->add_option("--source", options.source,
                   "Test the most recent records of this topic; by default the route's source")
      ->check(NotEmpty())
      ->excludes(values);
  verb->add_option("-n,--count", options.count, "How many recent records to test")
      ->check(CLI::Range(1, 100))
      ->capture_default_str()
      ->excludes(values);
}

}  // namespace

void AddRouteCommands(CLI::App& app, Invocation& invocation) {
  using RouteCommand = host::Task<int> (*)(Cluster&, Common, RouteOptions);
  auto options = std::make_shared<RouteOptions>();
  CLI::App* noun =
      app.add_subcommand("route", "Manage routes, which copy matching records to other topics");
  noun->require_subcommand(1);
  auto add = [&](const std::string& name, const char* help, RouteCommand command) {
    CLI::App* verb = noun->add_subcommand(name, help);
    AddFormat(verb, invocation);
    OnCluster(verb, invocation, [options, command](Cluster& cluster, Common common) {
      return command(cluster, std::move(common), *options);
    });
    return verb;
  };
  auto add_named = [&](const std::string& name, const char* help, RouteCommand command) {
    CLI::App* verb =
        add(name, help, command)->footer("Examples:\n  weir route " + name + " triage");
    verb->add_option("NAME", options->name, "The route")->required()->check(NotEmpty());
    return verb;
  };
  CLI::App* create = add_named("create", "Create a route", CreateRoute);
  AddCreateOptions(create, *options);
  AddWatch(add("list", "List the routes and their lag", ListRoutes)
               ->footer("Examples:\n  weir route list"),
           invocation);
  AddWatch(add_named("describe", "Show a route's rules and progress", DescribeRoute), invocation);
  AddTestOptions(add("test", "Show which rules match some records", TestRoute), *options);
  CLI::App* pause = add_named("pause", "Stop a route, and keep its position", PauseRoute);
  CLI::App* resume = add_named("resume", "Continue a paused route", ResumeRoute);
  CLI::App* skip = add_named("skip", "Skip the records that a route cannot copy", SkipRecords);
  AddSkipOptions(skip, *options);
  AddYes(skip, invocation);
  CLI::App* set_owner =
      add_named("set-owner", "Change a route's owner, and keep its position", SetRouteOwner);
  set_owner->add_option("USER", options->owner, "The new owner; by default yourself")
      ->check(NotEmpty());
  CLI::App* remove = add_named("delete", "Delete a route; its targets stay", DeleteRoute);
  AddYes(remove, invocation);
  for (CLI::App* verb : {create, pause, resume, skip, set_owner, remove})
    AddDryRun(verb, invocation);
}

}  // namespace weir::cli
