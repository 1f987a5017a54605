// SPDX-License-Identifier: Apache-2.0
// weir queue list, describe, purge and redrive.
#include <cstdint>
#include <iostream>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "cli/command/consent.h"
#include "cli/command/dry_run.h"
#include "cli/command/pages.h"
#include "cli/output/list_caveats.h"
#include "cli/queues/commands.h"
#include "cli/queues/queue_call.h"
#include "proto/admin/queues.pb.h"

namespace weir::cli {
namespace {

namespace admin = weir::admin::v1;

struct QueueOptions {
  std::string queue;
  std::vector<std::string> topics;
  // 0: no limit.
  int64_t count = 0;
};

Json NumberOrNull(int64_t number) { return number < 0 ? Json() : Json(number); }
Json TextOrNull(const std::string& text) { return text.empty() ? Json() : Json(text); }

// "45s", "12m05s", "3h20m", "2d04h".
std::string AgeText(int64_t ms) {
  const int64_t seconds = ms / 1000;
  auto two_units = [](int64_t amount, int64_t per_unit, const char* large, const char* small) {
    const int64_t rest = amount % per_unit;
    return std::to_string(amount / per_unit) + large + (rest < 10 ? "0" : "") +
           std::to_string(rest) + small;
  };
  if (seconds < 60) return std::to_string(seconds) + "s";
  if (seconds < 3600) return two_units(seconds, 60, "m", "s");
  if (seconds < 86'400) return two_units(seconds / 60, 60, "h", "m");
  return two_units(seconds / 3600, 24, "d", "h");
}

// Programs get the age in milliseconds.
Json FiguresOf(const Common& common, const admin::Backlog& backlog) {
  Json figures = {{"depth", FigureOf(backlog, "depth", NumberOrNull(backlog.depth()))},
                  {"in_flight", FigureOf(backlog, "in_flight", NumberOrNull(backlog.in_flight()))},
                  {"delayed", FigureOf(backlog, "delayed", backlog.delayed())}};
  if (common.for_programs()) {
    figures["oldest_age_ms"] = NumberOrNull(backlog.oldest_age_ms());
  } else {
    const bool has_age = backlog.depth() > 0 && backlog.oldest_age_ms() >= 0;
    figures["oldest"] = has_age ? Json(AgeText(backlog.oldest_age_ms())) : Json();
  }
  figures["dead_letters"] = FigureOf(backlog, "dead_letter_count", backlog.dead_letter_count());
  return figures;
}

// A listing with the figures of a backlog after its own columns.
class BacklogListing {
 public:
  BacklogListing(const Common& common, std::vector<std::string> columns)
      : common_(common), listing_(WithFigures(common, std::move(columns))) {}

  void Add(std::vector<Json> row, const admin::Backlog& backlog) {
    for (const Json& figure : FiguresOf(common_, backlog)) row.push_back(figure);
    listing_.Add(std::move(row));
  }
  const Listing& listing() const { return listing_; }

 private:
  static std::vector<std::string> WithFigures(const Common& common,
                                              std::vector<std::string> columns) {
    const Json figures = FiguresOf(common, {});
    for (const auto& figure : figures.items()) columns.push_back(figure.key());
    return columns;
  }

  const Common& common_;
  Listing listing_;
};

Json TopicNamesOf(const admin::Queue& queue) {
  Json names = Json::array();
  for (const auto& each : queue.topics()) names.push_back(each.topic());
  return names;
}

host::Task<int> ListQueues(Cluster& cluster, Common common) {
  const auto all = co_await AskAllPages<admin::ListQueuesResponse>(cluster, "Queues/ListQueues",
                                                                   admin::ListQueuesRequest());
  if (!all) co_return Complain(all.error());
  BacklogListing queues(common, {"queue", "topics", "member_count"});
  for (const admin::Queue& each : all->queues()) {
    queues.Add({each.name().substr(kQueuePrefix.size()), TopicNamesOf(each), each.member_count()},
               each.backlog());
  }
  Print(common, queues.listing());
  NoteCaveatsOf(*all);
  if (all->unavailable_coordinator_count() == 0) co_return kOk;
  co_return Complain(
      "queues may be missing, because a coordinator is unavailable; see: weir "
      "cluster health");
}

Json SheetOf(const Common& common, const admin::Queue& queue) {
  const admin::Backlog& backlog = queue.backlog();
  Json sheet = {{"queue", queue.name().substr(kQueuePrefix.size())},
                {"topics", TopicNamesOf(queue)},
                {"coordinator", queue.coordinator()}};
  sheet.update(FiguresOf(common, backlog));
  if (queue.has_waiting_dead_letters()) {
    sheet["waiting_dead_letters"] =
        FigureOf(queue, "waiting_dead_letters", queue.waiting_dead_letters());
  }
  if (common.for_programs() || !backlog.dead_letter_error().empty()) {
    sheet["awaiting_dead_letter"] = backlog.awaiting_dead_letter();
    sheet["dead_letter_error"] = TextOrNull(backlog.dead_letter_error());
  }
  if (common.for_programs() || backlog.expired_count() > 0) {
    sheet["expired"] = backlog.expired_count();
  }
  if (common.for_programs() || backlog.bad_header_count() > 0) {
    sheet["bad_delay_headers"] = backlog.bad_header_count();
    sheet["bad_header_error"] = TextOrNull(backlog.bad_header_error());
  }
  return sheet;
}

void ShowQueue(const Common& common, const admin::Queue& queue) {
  BacklogListing partitions(common, {"topic", "partition", "start_offset", "high_watermark"});
  for (const auto& each : queue.partitions()) {
    partitions.Add({each.topic(), each.partition(), NumberOrNull(each.start_offset()),
                    NumberOrNull(each.high_watermark())},
                   each.backlog());
  }
  Listing members({"member", "client", "host", "partition_count"});
  for (const auto& each : queue.members()) {
    members.Add({each.id(), each.client_id(), each.host(), each.partition_count()});
  }
  Listing settings({"setting", "value", "is_default"});
  for (const auto& each : queue.settings()) {
    if (each.is_default() && common.format == Format::kText) continue;
    settings.Add({each.key(), each.value(), each.is_default()});
  }
  settings.OnlyIfWide({"is_default"});
  Json sheet = SheetOf(common, queue);
  const std::pair<const char*, const Listing*> parts[] = {
      {"partitions", &partitions.listing()}, {"members", &members}, {"settings", &settings}};
  if (common.for_programs()) {
    for (const auto& [name, listing] : parts) sheet[name] = listing->ToJson();
    return PrintObject(common, sheet);
  }
  PrintObject(common, sheet);
  for (const auto& [name, listing] : parts) {
    if (listing->size() == 0) continue;
    std::cout << '\n';
    Print(common, *listing);
  }
}

host::Task<int> DescribeQueue(Cluster& cluster, Common common, QueueOptions options) {
  const auto queue = co_await Ask<admin::Queue>(
      cluster, "Queues/GetQueue", RequestForQueue<admin::GetQueueRequest>(options.queue));
  if (!queue) co_return Complain(queue.error());
  ShowQueue(common, *queue);
  co_return kOk;
}

host::Task<int> PurgeQueue(Cluster& cluster, Common common, QueueOptions options) {
  auto request = RequestForQueue<admin::PurgeQueueRequest>(options.queue);
  request.mutable_topics()->Add(options.topics.begin(), options.topics.end());
  const auto call = [&cluster](admin::PurgeQueueRequest each) {
    return AskQueues<admin::PurgeQueueResponse>(cluster, "PurgeQueue", std::move(each));
  };
  const auto [declined, purged] = co_await CallWithConsent<admin::PurgeQueueResponse>(
      common, call, request,
      {"Discard the unfinished records of " + options.queue + "?", Asks::kAlways});
  if (declined) co_return *declined;
  if (!purged) co_return Complain(purged.error());
  Listing listing({"topic", "partition", "status", "purged"});
  for (const auto& each : purged->partitions()) {
    listing.Add({each.topic(), each.partition(), StatusOf(common), each.purged_count()});
  }
  Print(common, listing);
  co_return kOk;
}

host::Task<int> RedriveQueue(Cluster& cluster, Common common, QueueOptions options) {
  const std::string question = "Send the dead letters of " + options.queue +
                               " back? Other groups of its topics will see them again too.";
  if (const int code = ConfirmedIfAttended(common, question); code != kOk) co_return code;
  auto request = RequestForQueue<admin::RedriveQueueRequest>(options.queue);
  request.set_validate_only(common.dry_run);
  std::string topic;
  int64_t redriven = 0;
  int64_t skipped = 0;
  do {
    if (options.count > 0) request.set_max_records(options.count - redriven);
    const auto step =
        co_await AskQueues<admin::RedriveQueueResponse>(cluster, "RedriveQueue", request);
    if (!step && redriven > 0 && !common.dry_run) {
      Complain("the redrive stopped after " + std::to_string(redriven) +
               " records; run it again to continue");
    }
    if (!step) co_return Complain(step.error());
    topic = step->dead_letter_topic();
    redriven += step->redriven_count();
    skipped += step->skipped_count();
    *request.mutable_remaining() = step->remaining();
  } while (!request.remaining().empty() && (options.count == 0 || redriven < options.count));
  Listing listing({"queue", "dead_letter_topic", "status", "redriven", "skipped"});
  listing.Add({options.queue, topic, StatusOf(common), redriven, skipped});
  Print(common, listing);
  if (skipped > 0) {
    std::cerr << "weir: warning: a dead letter is skipped if it has no copy of its record, or if "
                 "the queue does not read its topic. It stays in "
              << topic << ", but later redrives pass over it, unless you move the group __redrive."
              << options.queue << " back with weir group seek\n";
  }
  co_return kOk;
}

using QueueCommand = host::Task<int> (*)(Cluster&, Common, QueueOptions);

CLI::App* AddQueueVerb(CLI::App* noun, Invocation& invocation,
                       const std::shared_ptr<QueueOptions>& options, const char* name,
                       const char* help, QueueCommand run) {
  CLI::App* verb = noun->add_subcommand(name, help);
  verb->add_option("QUEUE", options->queue, "Its group.id")->required();
  AddFormat(verb, invocation);
  OnCluster(verb, invocation, [options, run](Cluster& cluster, Common common) {
    return run(cluster, std::move(common), *options);
  });
  return verb;
}

}  // namespace

void AddQueueCommands(CLI::App& app, Invocation& invocation) {
  CLI::App* noun = app.add_subcommand(
      "queue", "Manage queues (share groups), receive from them, and redrive dead letters");
  noun->require_subcommand(1);
  CLI::App* list = noun->add_subcommand("list", "List the queues with their depth");
  list->footer("Examples:\n  weir queue list\n  weir queue list --format json");
  AddFormat(list, invocation);
  AddWatch(list, invocation);
  OnCluster(list, invocation, ListQueues);

  const auto options = std::make_shared<QueueOptions>();
  CLI::App* describe =
      AddQueueVerb(noun, invocation, options, "describe",
                   "Show a queue's partitions, members and settings", DescribeQueue);
  describe->footer(
      "DEPTH counts the unfinished records, including those in flight and the delayed ones.\n"
      "--format wide also shows default settings. Change one with weir config set --group.\n"
      "Examples:\n  weir queue describe workers\n  weir queue describe workers --watch");
  AddWatch(describe, invocation);

  AddLifecycleCommands(noun, invocation);
  AddReceiveCommand(noun, invocation);

  CLI::App* redrive =
      AddQueueVerb(noun, invocation, options, "redrive",
                   "Send a queue's dead letters back to their topics", RedriveQueue);
  redrive->footer(
      "Every group of those topics sees them as new records. A later redrive continues where this\n"
      "one ended. SKIPPED dead letters hold no copy of their record, or the queue does not read\n"
      "their topic.\n"
      "Examples:\n  weir queue redrive workers --dry-run\n  weir queue redrive workers -n 10");
  redrive->add_option("-n,--count", options->count, "Send at most this many")
      ->check(CLI::PositiveNumber);
  AddDryRun(redrive, invocation, "Only count them");
  AddYes(redrive, invocation);

  CLI::App* purge = AddQueueVerb(noun, invocation, options, "purge",
                                 "Discard all unfinished records of a queue", PurgeQueue);
  purge->footer(
      "The records stay in their topics for other groups, and do not become dead letters.\n"
      "Examples:\n  weir queue purge workers --dry-run\n  weir queue purge workers --topic jobs");
  purge->add_option("-t,--topic", options->topics, "Only these topics; default: all of the queue's")
      ->delimiter(',');
  AddDryRun(purge, invocation, "Only count them");
  AddYes(purge, invocation);
}

}  // namespace weir::cli
