// SPDX-License-Identifier: Apache-2.0
// Consumer groups: their members, where they stand, and how far behind.
#include <algorithm>
#include <charconv>
#include <iostream>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "cli/command/consent.h"
#include "cli/command/dry_run.h"
#include "cli/command/pages.h"
#include "cli/output/list_caveats.h"
#include "cli/topics/commands.h"
#include "cli/words/moment.h"
#include "proto/admin/coordinators.pb.h"

namespace weir::cli {
namespace {

namespace admin = weir::admin::v1;

constexpr std::string_view kPrefix = "groups/";

struct GroupOptions {
  std::string group;
  std::string to;
  std::string to_time;
  std::string topic;
  std::vector<std::string> topics;
  std::vector<int32_t> partitions;

  template <class Request>
  Request Named() const {
    Request request;
    request.set_name(std::string(kPrefix) + group);
    return request;
  }
};

Json Known(int64_t number) { return number < 0 ? Json() : Json(number); }
Json Known(const std::string& text) { return text.empty() ? Json() : Json(text); }

int ComplainOf(const GroupOptions& options, const client::Failure& failure) {
  if (failure.reason != "GROUP_ID_NOT_FOUND") return Complain(failure);
  return Complain("there is no group " + options.group + "; see which there are: weir group list");
}

host::Task<int> List(Cluster& cluster, Common common) {
  const auto all = co_await AskAllPages<admin::ListGroupsResponse>(cluster, "Groups/ListGroups",
                                                                   admin::ListGroupsRequest());
  if (!all) co_return Complain(all.error());
  Listing listing({"group", "state", "protocol", "member_count", "coordinator"});
  for (const admin::Group& each : all->groups()) {
    listing.Add({each.name().substr(kPrefix.size()), each.state(), each.protocol(),
                 each.member_count(), each.coordinator()});
  }
  Print(common, listing);
  NoteCaveatsOf(*all);
  co_return kOk;
}

void Show(const Common& common, const admin::Group& group) {
  Listing members({"member", "instance", "client", "host", "partition_count"});
  for (const auto& each : group.members()) {
    members.Add({each.id(), Known(each.instance_id()), each.client_id(), each.host(),
                 each.partition_count()});
  }
  Listing positions(
      {"topic", "partition", "committed", "log_start", "high_watermark", "lag", "member"});
  admin::Group::Position total;
  int64_t lag = 0;
  for (const admin::Caveat& each : group.caveats())
    api::AddCaveat(total, "lag", each.kind(), each.reason());
  bool is_lag_known = true;
  for (const auto& each : group.positions()) {
    positions.Add({each.topic(), each.partition(), Known(each.committed()), Known(each.log_start()),
                   Known(each.high_watermark()), FigureOf(each, "lag", Known(each.lag())),
                   Known(each.member_id())});
    lag += std::max<int64_t>(each.lag(), 0);
    is_lag_known &= each.lag() >= 0;
    api::InheritCaveats(total, each, "lag");
  }
  Json sheet = {{"group", group.name().substr(kPrefix.size())},
                {"state", group.state()},
                {"protocol", group.protocol()},
                {"assignor", Known(group.assignor())},
                {"epoch", group.epoch()},
                {"coordinator", group.coordinator()},
                {"lag", FigureOf(total, "lag", is_lag_known ? Json(lag) : Json())}};
  if (common.for_programs()) {
    sheet["members"] = members.ToJson();
    sheet["partitions"] = positions.ToJson();
  }
  PrintObject(common, sheet);
  for (const Listing* each : {&members, &positions}) {
    if (common.for_programs() || each->size() == 0) continue;
    std::cout << '\n';
    Print(common, *each);
  }
}

host::Task<int> Describe(Cluster& cluster, Common common, GroupOptions options) {
  const auto group = co_await Ask<admin::Group>(cluster, "Groups/GetGroup",
                                                options.Named<admin::GetGroupRequest>());
  if (!group) co_return ComplainOf(options, group.error());
  Show(common, *group);
  co_return kOk;
}

Result<void> SetDestination(const std::string& to, bool is_time, WallTime now,
                            admin::SeekGroupRequest& request) {
  int64_t offset = -1;
  const char* end = to.data() + to.size();
  if (to == "start" || to == "earliest") {
    request.set_timestamp_ms(-2);
  } else if (to == "end" || to == "latest") {
    request.set_timestamp_ms(-1);
  } else if (std::from_chars(to.data(), end, offset).ptr == end && offset >= 0 && !is_time) {
    request.set_offset(offset);
  } else if (const auto moment = ParseMoment(to, now)) {
    request.set_timestamp_ms(std::max<int64_t>(moment->ms, 0));
  } else if (is_time) {
    return std::unexpected(moment.error());
  } else {
    return Fail(Error::Kind::kInvalid,
                "--to takes start, end, an offset or a time: " + moment.error().message);
  }
  return {};
}

host::Task<int> Seek(Cluster& cluster, Common common, GroupOptions options) {
  auto request = options.Named<admin::SeekGroupRequest>();
  const bool is_time = !options.to_time.empty();
  if (!is_time && options.to.empty()) co_return Complain("give --to or --to-time", kUsage);
  if (auto set = SetDestination(is_time ? options.to_time : options.to, is_time,
                                cluster.host.clock.WallNow(), request);
      !set) {
    co_return Complain(set.error().message, kUsage);
  }
  request.mutable_topics()->Add(options.topics.begin(), options.topics.end());
  request.mutable_partitions()->Add(options.partitions.begin(), options.partitions.end());
  const auto [declined, moved] = co_await AskWithConsent<admin::SeekGroupResponse>(
      cluster, common, "Groups/SeekGroup", request,
      {"Replace the offsets of " + options.group + "?", Asks::kIfAttended});
  if (declined) co_return *declined;
  if (!moved && moved.error().reason == "OFFSET_OUT_OF_RANGE" && request.offset() >= 1'000'000'000)
    co_return Complain(moved.error().message + "; for milliseconds since 1970, write --to-time " +
                       options.to);
  if (!moved) co_return ComplainOf(options, moved.error());
  Listing listing({"topic", "partition", "status", "before", "after"});
  for (const auto& each : moved->moves()) {
    listing.Add(
        {each.topic(), each.partition(), StatusOf(common), Known(each.before()), each.after()});
  }
  Print(common, listing);
  co_return kOk;
}

host::Task<int> Delete(Cluster& cluster, Common common, GroupOptions options) {
  const auto [declined, deleted] = co_await AskWithConsent<admin::DeleteGroupResponse>(
      cluster, common, "Groups/DeleteGroup", options.Named<admin::DeleteGroupRequest>(),
      {"Delete " + options.group + " with its offsets?", Asks::kIfAttended});
  if (declined) co_return *declined;
  if (!deleted) co_return ComplainOf(options, deleted.error());
  Listing listing({"group", "status"});
  listing.Add({options.group, StatusOf(common)});
  Print(common, listing);
  co_return kOk;
}

host::Task<int> DeleteOffsets(Cluster& cluster, Common common, GroupOptions options) {
  auto request = options.Named<admin::DeleteGroupOffsetsRequest>();
  request.set_topic(options.topic);
  request.mutable_partitions()->Add(options.partitions.begin(), options.partitions.end());
  const auto [declined, deleted] = co_await AskWithConsent<admin::DeleteGroupOffsetsResponse>(
      cluster, common, "Groups/DeleteGroupOffsets", request,
      {"Delete these offsets?", Asks::kIfAttended});
  if (declined) co_return *declined;
  if (!deleted) co_return ComplainOf(options, deleted.error());
  if (deleted->ends_subscription()) {
    std::cerr << "weir: this ends the subscription of " << options.group << " to " << options.topic
              << ", and with it the group's lag there\n";
  } else if (deleted->partitions().empty()) {
    std::cerr << "weir: " << options.group << " has no committed offsets in these partitions of "
              << options.topic << '\n';
  }
  Listing listing({"topic", "partition", "status", "committed"});
  for (const auto& each : deleted->partitions()) {
    listing.Add({options.topic, each.partition(), StatusOf(common), each.committed()});
  }
  Print(common, listing);
  co_return kOk;
}

}  // namespace

void AddGroupCommands(CLI::App& app, Invocation& invocation) {
  CLI::App* noun =
      app.add_subcommand("group", "Inspect consumer groups and their lag, and reset their offsets");
  noun->require_subcommand(1);
  CLI::App* list = noun->add_subcommand("list", "List the consumer groups");
  list->footer("Examples:\n  weir group list\n  weir group list --format json");
  AddFormat(list, invocation);
  AddWatch(list, invocation);
  OnCluster(list, invocation, List);

  auto options = std::make_shared<GroupOptions>();
  auto add = [&](const char* name, const char* help, const char* footer, auto run) {
    CLI::App* verb = noun->add_subcommand(name, help)->footer(footer);
    verb->add_option("GROUP", options->group, "Its group.id")->required();
    AddFormat(verb, invocation);
    OnCluster(verb, invocation, [options, run](Cluster& cluster, Common common) {
      return run(cluster, std::move(common), *options);
    });
    return verb;
  };
  CLI::App* describe =
      add("describe", "Show a group's state, members, offsets and lag",
          "LAG is the number of records that the group will still get.\n"
          "It counts from LOG_START where that is higher, or where nothing is committed.\n"
          "Examples:\n  weir group describe billing\n  weir group describe billing --watch",
          Describe);
  AddWatch(describe, invocation);
  CLI::App* seek = add("seek", "Reset the offsets of a group that has no members",
                       "Examples:\n  weir group seek billing --to start\n"
                       "  weir group seek billing --to=-2h --topic orders --dry-run\n"
                       "  weir group seek billing --to 4711 --topic orders --partition 3",
                       Seek);
  CLI::Option* to = seek->add_option("--to", options->to,
                                     "start, end, an offset, or a time: 2026-05-01T13:45:00Z, -2h; "
                                     "for milliseconds since 1970, use --to-time");
  seek->add_option("--to-time", options->to_time,
                   "A time, where a number is milliseconds since 1970 and not an offset")
      ->excludes(to);
  seek->add_option("-t,--topic", options->topics,
                   "Only these topics; default: all with committed offsets")
      ->delimiter(',');
  seek->add_option("-p,--partition", options->partitions, "Only these partitions of each topic")
      ->delimiter(',');
  AddDryRun(seek, invocation, "Show the new offsets without committing them");
  AddYes(seek, invocation);
  CLI::App* remove = add("delete", "Delete a group that has no members, with its offsets",
                         "Examples:\n  weir group delete billing", Delete);
  AddDryRun(remove, invocation);
  AddYes(remove, invocation);
  CLI::App* erase = add("delete-offsets", "Delete a group's committed offsets in one topic",
                        "No member of the group may subscribe to the topic.\n"
                        "Examples:\n  weir group delete-offsets billing --topic orders\n"
                        "  weir group delete-offsets billing --topic orders -p 0,3 --dry-run",
                        DeleteOffsets);
  erase->add_option("-t,--topic", options->topic, "The topic whose offsets are deleted")
      ->required();
  erase->add_option("-p,--partition", options->partitions, "Only these partitions; default: all")
      ->delimiter(',');
  AddDryRun(erase, invocation, "Show the offsets without deleting them");
  AddYes(erase, invocation);
}

}  // namespace weir::cli
