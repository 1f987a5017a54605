// SPDX-License-Identifier: Apache-2.0
// Where logs begin and end, and from where on their records are kept.
#include <algorithm>
#include <charconv>
#include <optional>
#include <variant>

#include "cli/command/consent.h"
#include "cli/command/dry_run.h"
#include "cli/command/topic_selection.h"
#include "cli/records/commands.h"
#include "cli/records/leader_call.h"
#include "cli/words/moment.h"
#include "common/base/concat.h"
#include "common/base/strings.h"
#include "proto/admin/records.pb.h"

namespace weir::cli {
namespace {

namespace logs = weir::log::v1;

struct OffsetsOptions {
  std::string topic;
  std::string time;
};

std::string DamageText(const logs::OffsetsResponse& offsets) {
  return Joined(offsets.damages(), ",", [](const auto& damage) {
    const int64_t last = damage.to() - 1;
    return damage.from() < last ? Concat(damage.from(), "-", last) : Concat(damage.from());
  });
}

host::Task<int> Offsets(Cluster& cluster, Common common, OffsetsOptions options) {
  std::optional<WallTime> at;
  if (!options.time.empty()) {
    auto parsed = ParseMoment(options.time, cluster.host.clock.WallNow());
    if (!parsed) co_return Complain(parsed.error().message, kUsage);
    at = *parsed;
  }
  auto topic = co_await LocateTopic(cluster, options.topic);
  if (!topic) co_return co_await ComplainOfTopic(cluster, options.topic, topic.error());
  std::vector<std::string> columns = {"partition", "leader",       "log_start", "high_watermark",
                                      "log_end",   "leader_epoch", "damaged",   "uncompacted"};
  if (at) columns.insert(columns.end(), {"offset", "timestamp"});
  Listing listing(columns);
  int code = kOk;
  for (const auto& partition : topic->partitions()) {
    const int32_t index = partition.partition();
    auto offsets = co_await AskLeader<logs::OffsetsResponse>(cluster, options.topic, index,
                                                             "Offsets", logs::OffsetsRequest());
    if (!offsets) {
      code = Complain(offsets.error());
      continue;
    }
    std::vector<Json> row = {index,
                             partition.leader(),
                             offsets->log_start(),
                             offsets->high_watermark(),
                             offsets->log_end(),
                             offsets->leader_epoch(),
                             DamageText(*offsets),
                             offsets->uncompacted()};
    if (at) {
      logs::OffsetForTimeRequest request;
      request.set_timestamp_ms(at->ms);
      request.set_committed_only(true);
      auto found = co_await AskLeader<logs::OffsetForTimeResponse>(cluster, options.topic, index,
                                                                   "OffsetForTime", request);
      if (!found) {
        code = Complain(found.error());
        continue;
      }
      row.push_back(found->offset());
      row.push_back(found->offset() < 0 ? "" : FormatMoment(WallTime{found->timestamp_ms()}));
    }
    listing.Add(std::move(row));
  }
  Print(common, listing);
  co_return code;
}

struct DeleteOptions {
  std::string topic;
  // Empty: all.
  std::vector<int32_t> partitions;
  std::string before;
};

// An offset, where -1 is the high watermark, or a time.
using TrimPoint = std::variant<int64_t, WallTime>;

host::Task<int> Delete(Cluster& cluster, Common common, DeleteOptions options, TrimPoint before) {
  weir::admin::v1::TrimRecordsRequest request;
  request.set_name("topics/" + options.topic);
  request.mutable_partitions()->Add(options.partitions.begin(), options.partitions.end());
  if (const auto* time = std::get_if<WallTime>(&before)) {
    request.set_timestamp_ms(time->ms);
  } else if (std::get<int64_t>(before) < 0) {
    request.set_end(true);
  } else {
    request.set_offset(std::get<int64_t>(before));
  }
  const auto [declined, trimmed] = co_await AskWithConsent<weir::admin::v1::TrimRecordsResponse>(
      cluster, common, "Records/TrimRecords", request,
      {"Delete the records of " + options.topic + " before " + options.before + "?",
       Asks::kAlways});
  if (declined) co_return *declined;
  if (!trimmed) co_return co_await ComplainOfTopic(cluster, options.topic, trimmed.error());
  Listing listing({"topic", "partition", "status", "log_start"});
  for (const auto& each : trimmed->partitions()) {
    listing.Add({options.topic, each.partition(), StatusOf(common), each.new_log_start_offset()});
  }
  Print(common, listing);
  co_return kOk;
}

// A number is an offset, and "end" is all that is committed.
Result<TrimPoint> ParseBefore(const std::string& text, WallTime now) {
  if (text == "end") return int64_t{-1};
  int64_t offset = -1;
  const char* end = text.data() + text.size();
  if (std::from_chars(text.data(), end, offset).ptr == end && offset >= 0) return offset;
  const auto time = ParseMoment(text, now);
  if (time) return WallTime{std::max<int64_t>(time->ms, 0)};
  return Fail(Error::Kind::kInvalid,
              "--before takes end, an offset or a time: " + time.error().message);
}

int RunDelete(const Common& common, const DeleteOptions& options) {
  // A mistake is reported without a cluster.
  if (const auto before = ParseBefore(options.before, WallTime()); !before) {
    return Complain(before.error().message, kUsage);
  }
  const auto trim = [&](Cluster& cluster, Common each, std::string topic) {
    return Delete(cluster, each, {topic, options.partitions, options.before},
                  *ParseBefore(options.before, cluster.host.clock.WallNow()));
  };
  return RunOnCluster(common, [&](Cluster& cluster) {
    return ForEachTopic(cluster, common, {options.topic}, trim);
  });
}

void AddDeleting(CLI::App* verb, Invocation& invocation, const std::string& examples) {
  auto options = std::make_shared<DeleteOptions>();
  verb->add_option("TOPIC", options->topic, kTopicListHelp)->required();
  verb->add_option("-p,--partition", options->partitions, "Only these partitions, as in 0 or 0,3")
      ->delimiter(',')
      ->allow_extra_args(false)
      ->check(CLI::NonNegativeNumber);
  verb->add_option("--before", options->before,
                   "The first offset to keep; end: the high watermark; or a time, as in "
                   "2026-05-01T13:45:00Z")
      ->required();
  verb->footer(
      "Returns when all in-sync replicas have deleted the records. This cannot be undone.\n"
      "Examples:\n" +
      examples);
  AddYes(verb, invocation);
  AddDryRun(verb, invocation, "Only show the new log start offsets");
  AddFormat(verb, invocation);
  OnNamed(verb, invocation,
          [options](const Common& common) { return RunDelete(common, *options); });
}

}  // namespace

void AddOffsetsCommand(CLI::App* topic_noun, Invocation& invocation) {
  auto options = std::make_shared<OffsetsOptions>();
  CLI::App* offsets =
      topic_noun->add_subcommand("offsets", "Show each partition's start and end offsets");
  auto topics = std::make_shared<std::vector<std::string>>();
  offsets->add_option("NAME", *topics, kTopicsHelp)->required();
  offsets->add_option("--at", options->time,
                      "Also the first record of this time or later: 2026-05-01T13:45:00Z, -90m, or "
                      "milliseconds since 1970");
  offsets->footer(
      "DAMAGED lists corrupt offsets on the leader that are not yet repaired from another "
      "replica.\n"
      "UNCOMPACTED tells why a compacted topic's log keeps growing. OFFSET is -1 if there is no "
      "record\n"
      "at or after that time.\n"
      "Examples:\n"
      "  weir topic offsets orders\n"
      "  weir topic offsets orders --at -1h");
  AddFormat(offsets, invocation);
  AddWatch(offsets, invocation);
  OnCluster(offsets, invocation, [options, topics](Cluster& cluster, Common common) {
    return ForEachTopic(
        cluster, common, *topics,
        [options](Cluster& at, Common each, std::string topic) {
          return Offsets(at, each, {topic, options->time});
        },
        TopicUse::kRead);
  });
}

void AddRecordsCommands(CLI::App& app, Invocation& invocation) {
  CLI::App* noun = app.add_subcommand("records", "Delete records from the front of a log");
  noun->require_subcommand(1);
  CLI::App* remove =
      noun->add_subcommand("delete", "Delete the records of a partition before an offset");
  AddDeleting(remove, invocation,
              "  weir records delete orders --partition 0 --before 1000\n"
              "  weir records delete orders --partition 0 --before end --yes");
  remove->get_option("--partition")->required();
}

void AddTrimCommand(CLI::App* topic_noun, Invocation& invocation) {
  AddDeleting(topic_noun->add_subcommand(
                  "trim", "Delete the records before an offset, in all partitions or some"),
              invocation,
              "  weir topic trim orders --before end --dry-run\n"
              "  weir topic trim orders --partition 0 --before 1000");
}

}  // namespace weir::cli
