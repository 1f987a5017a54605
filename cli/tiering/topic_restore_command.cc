// SPDX-License-Identifier: Apache-2.0
// `weir topic restore`.
#include <chrono>
#include <cstdint>
#include <iostream>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "cli/command/dry_run.h"
#include "cli/tiering/backup_options.h"
#include "cli/tiering/commands.h"
#include "cli/tiering/restored_readers.h"
#include "cli/words/moment.h"
#include "cli/words/quantity.h"
#include "proto/admin/restore.pb.h"

namespace weir::cli {
namespace {

using TopicRequest = admin::v1::RestoreTopicRequest;
using TopicReport = admin::v1::RestoreTopicResponse;

// The node may read every backup to find the topic.
constexpr Duration kSearchTimeout = std::chrono::minutes(10);

struct TopicRestoreOptions {
  std::string topic;
  std::string new_topic;
  std::optional<int64_t> retention_ms;
  BackupOptions backup;
};

host::Task<client::Outcome<TopicReport>> CallTopicRestore(Cluster& cluster, TopicRequest request) {
  client::Admin patient(cluster.host, cluster.routing, {kSearchTimeout, kSearchTimeout});
  co_return co_await host::Await<client::Outcome<TopicReport>>([&](auto done) {
    patient.Call<TopicReport>("Restores/RestoreTopic", request, std::move(done));
  });
}

int64_t BytesOf(const TopicReport& report) {
  int64_t bytes = 0;
  for (const auto& partition : report.topic().partitions()) bytes += partition.bytes();
  return bytes;
}

void PrintTopicRestore(const Common& common, const TopicReport& report, int64_t damaged_count) {
  Listing partitions({"partition", "start_offset", "end_offset", "size", "offsets_not_uploaded"});
  for (const auto& each : report.topic().partitions()) {
    const Json size = common.for_programs() ? Json(each.bytes()) : Json(FormatBytes(each.bytes()));
    const Json unknown = common.for_programs() ? Json() : Json("unknown");
    partitions.Add({each.partition(), each.start_offset(), each.end_offset(), size,
                    each.unavailable() ? unknown : Json(each.missing_count())});
  }
  Listing positions({"group", "partition", "offset"});
  for (const TopicReport::Position& each : report.positions()) {
    positions.Add({each.group(), each.partition(), each.offset()});
  }
  Json summary = {{"topic", report.topic().topic()},
                  {"backup", report.backup()},
                  {"backed_up_at", FormatMoment({report.backed_up_at_ms()})},
                  {"replication_factor", report.topic().replication_factor()}};
  if (common.for_programs()) {
    summary.update({{"status", StatusOf(common)},
                    {"damaged_offsets", damaged_count},
                    {"partitions", partitions.ToJson()},
                    {"positions", positions.ToJson()},
                    {"readers", ReadersAsJson(report.readers())},
                    {"warnings", std::vector(report.warnings().begin(), report.warnings().end())}});
    return PrintObject(common, summary);
  }
  PrintObject(common, summary);
  std::cout << '\n';
  Print(common, partitions);
  for (const std::string& warning : report.warnings()) std::cout << "\n" << warning << '\n';
  if (BytesOf(report) == 0) {
    std::cout
        << "\nThe topic has no records in this backup. To use an earlier one, give --before.\n";
  }
  PrintRestoredReaders(common, report.readers());
  if (positions.size() == 0) return;
  std::cout << "\nThe restore moves no group, so auto.offset.reset applies unless you run weir "
               "group seek.\nIn the backup, they were here:\n\n";
  Print(common, positions);
}

host::Task<client::Outcome<TopicReport>> AwaitTopicRestore(Cluster& cluster, TopicRequest request,
                                                           bool shows_progress) {
  while (true) {
    const auto report = co_await CallTopicRestore(cluster, request);
    if (!report || report->done()) co_return report;
    request.set_topic_id(report->topic_id());
    if (!shows_progress) continue;
    std::cerr << "Copied " << FormatBytes(report->copied_bytes()) << " of "
              << FormatBytes(BytesOf(*report)) << ".\n";
  }
}

host::Task<int> RestoreTopic(Cluster& cluster, Common common, TopicRestoreOptions options) {
  const auto choice = options.backup.ToChoice(cluster.host.clock.WallNow());
  if (!choice) co_return Complain(choice.error().message, kUsage);
  TopicRequest request;
  request.set_topic(options.topic);
  request.set_new_topic(options.new_topic);
  if (options.retention_ms) request.set_retention_ms(*options.retention_ms);
  *request.mutable_backup() = *choice;
  request.set_validate_only(true);
  const auto preview = co_await CallTopicRestore(cluster, request);
  if (!preview) co_return Complain(preview.error());
  if (common.dry_run || !common.for_programs())
    PrintTopicRestore(common, *preview, preview->damaged_count());
  WarnIfTakenAround(*choice, {preview->backed_up_at_ms()});
  if (common.dry_run) co_return kOk;
  const std::string& name = preview->topic().topic();
  const int answer = ConfirmedIfAttended(common, "Create the topic " + name + " like this?");
  if (answer != kOk) co_return answer;
  request.set_validate_only(false);
  request.clear_backup();
  request.mutable_backup()->set_id(preview->backup());
  const auto restored = co_await AwaitTopicRestore(cluster, request, !common.for_programs());
  if (!restored) {
    client::Failure failure = restored.error();
    failure.message += ". This attempt used --backup " + preview->backup();
    co_return Complain(failure);
  }
  if (common.for_programs()) PrintTopicRestore(common, *preview, restored->damaged_count());
  if (restored->damaged_count() > 0) {
    co_return Complain("the topic " + name + " is restored without " +
                       std::to_string(restored->damaged_count()) +
                       " offsets, whose objects are missing or corrupt; put them back and restore "
                       "it again with --as NAME --backup " +
                       preview->backup() + ", or choose an earlier backup");
  }
  if (!common.for_programs()) std::cout << "\nThe topic " << name << " is restored.\n";
  co_return kOk;
}

}  // namespace

void AddTopicRestoreCommand(CLI::App* topic_noun, Invocation& invocation) {
  auto options = std::make_shared<TopicRestoreOptions>();
  CLI::App* verb = topic_noun->add_subcommand(
      "restore", "Bring a deleted or emptied tiered topic back from a backup");
  verb->add_option("NAME", options->topic, "The topic's name in the backup")->required();
  verb->add_option("--as", options->new_topic, "The name that it gets, if not its own");
  verb->add_option("--retention-ms", options->retention_ms,
                   "Its retention.ms, if not the backup's; -1 for no limit");
  options->backup.AddTo(verb);
  verb->footer(
      "It copies the topic's records within the bucket, and then creates it with its settings.\n"
      "The default is the newest backup that has the topic. An interrupted copy goes on.\n"
      "If several topics with records have had the name, it lists them for --backup.\n"
      "Examples:\n"
      "  weir topic restore orders --dry-run\n"
      "  weir topic restore orders\n"
      "  weir topic restore orders --as orders.monday --before 2026-05-04T09:00:00Z");
  AddDryRun(verb, invocation, "Only show what would be restored");
  AddYes(verb, invocation);
  AddFormat(verb, invocation);
  OnCluster(verb, invocation, [options](Cluster& cluster, Common common) {
    return RestoreTopic(cluster, std::move(common), *options);
  });
}

}  // namespace weir::cli
