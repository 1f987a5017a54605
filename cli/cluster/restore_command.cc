// SPDX-License-Identifier: Apache-2.0
// `weir cluster restore`.
#include <chrono>
#include <iostream>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "cli/cluster/commands.h"
#include "cli/cluster/founding_call.h"
#include "cli/tiering/backup_options.h"
#include "cli/tiering/restored_readers.h"
#include "cli/words/moment.h"
#include "cli/words/quantity.h"
#include "common/host/sleep.h"
#include "proto/admin/restore.pb.h"

namespace weir::cli {
namespace {

using RestoreRequest = weir::admin::v1::RestoreClusterRequest;
using RestoreReport = weir::admin::v1::RestoreClusterResponse;

// A restore of the largest cluster creates 200,000 partitions within one call.
constexpr Duration kRestoreCallTimeout = std::chrono::minutes(30);

struct RestoreOptions {
  std::string controllers;
  int nodes = 1;
  BackupOptions backup;
  std::vector<std::string> rewind;
  bool rewind_all = false;
};

Json RestoreSummary(const RestoreReport& report) {
  return {{"bucket", report.location()},
          {"source_cluster_id", IdText(report.source_cluster_id())},
          {"backup", report.backup()},
          {"backed_up_at", FormatMoment({report.backed_up_at_ms()})},
          {"topic_count", report.topics_size()},
          {"group_count", report.group_count()},
          {"user_count", report.user_count()},
          {"acl_count", report.acl_count()},
          {"route_count", report.route_count()},
          {"schema_count", report.schema_count()}};
}

Json CompleteUntil(const RestoreReport::Partition& partition, const Json& unknown) {
  if (partition.complete_until_ms() == 0) return unknown;
  return FormatMoment({partition.complete_until_ms()});
}

Listing RewindListing(const RestoreReport& report) {
  Listing listing({"group", "offsets_read_again", "moved_back"});
  for (const RestoreReport::Rewind& each : report.rewinds()) {
    listing.Add({each.group(), each.offset_count(), each.requested()});
  }
  return listing;
}

Json RestoreAsJson(const RestoreReport& report, const std::string& status) {
  Json out = {{"status", status}};
  out.update(RestoreSummary(report));
  out["warnings"] = ListOf(report.warnings());
  out["damaged_partitions"] = report.damaged_partition_count();
  out["has_restore_point"] = report.has_restore_point();
  out["rewinds"] = RewindListing(report).ToJson();
  out["readers"] = ReadersAsJson(report.readers());
  out["topics"] = Json::array();
  for (const RestoreReport::Topic& topic : report.topics()) {
    Json partitions = Json::array();
    for (const RestoreReport::Partition& partition : topic.partitions()) {
      partitions.push_back({{"partition", partition.partition()},
                            {"start_offset", partition.start_offset()},
                            {"end_offset", partition.end_offset()},
                            {"bytes", partition.bytes()},
                            {"complete_until", CompleteUntil(partition, nullptr)},
                            {"aborted_transactions", partition.aborted_transaction_count()},
                            {"missing_offsets", partition.missing_count()},
                            {"unavailable", partition.unavailable()}});
    }
    out["topics"].push_back({{"topic", topic.topic()},
                             {"tiered", topic.tiered()},
                             {"partition_count", topic.partition_count()},
                             {"replication_factor", topic.replication_factor()},
                             {"original_replication_factor", topic.original_replication_factor()},
                             {"partitions", std::move(partitions)}});
  }
  return out;
}

void PrintRestoreSection(const Common& common, const std::string& heading, const Listing& listing) {
  if (listing.size() == 0) return;
  std::cout << '\n';
  PrintHeading(heading);
  Print(common, listing);
}

void PrintRestoreWarnings(const RestoreReport& report) {
  for (const std::string& warning : report.warnings()) {
    std::cout << '\n'
              << Terminal::Output().Painted(Colour::kYellow, "Warning: ") << warning << '\n';
  }
  std::cout << std::flush;
}

void PrintRestore(const Common& common, const RestoreReport& report) {
  Listing restored({"topic", "partition", "start_offset", "end_offset", "size", "complete_until"});
  Listing empty({"topic", "partitions"});
  Listing left_out({"topic", "partition", "open_transactions", "offsets_not_uploaded"});
  Listing lowered({"topic", "was", "becomes"});
  for (const RestoreReport::Topic& topic : report.topics()) {
    for (const RestoreReport::Partition& partition : topic.partitions()) {
      restored.Add({topic.topic(), partition.partition(), partition.start_offset(),
                    partition.end_offset(), FormatBytes(partition.bytes()),
                    CompleteUntil(partition, "unknown")});
      const Json missing =
          partition.unavailable() ? Json("unknown") : Json(partition.missing_count());
      if (partition.aborted_transaction_count() == 0 && missing == 0) continue;
      left_out.Add(
          {topic.topic(), partition.partition(), partition.aborted_transaction_count(), missing});
    }
    if (!topic.tiered()) empty.Add({topic.topic(), topic.partition_count()});
    if (topic.replication_factor() < topic.original_replication_factor()) {
      lowered.Add({topic.topic(), topic.original_replication_factor(), topic.replication_factor()});
    }
  }
  PrintObject(common, RestoreSummary(report));
  PrintRestoreSection(common, "RECORDS IN THE BUCKET", restored);
  PrintRestoreSection(common, "LEFT OUT AT THE RESTORE POINT", left_out);
  PrintRestoreSection(common, "GROUPS THAT MAY HAVE WRITTEN THE OFFSETS THAT WERE NOT UPLOADED",
                      RewindListing(report));
  if (!report.rewinds().empty()) {
    std::cout << "\nA group that is not moved back does not write that output again. One that is\n"
                 "repeats its other output. Choose with --rewind GROUP, or --rewind-all.\n";
  }
  std::cout
      << "\nWhere a group had committed nothing by this backup, auto.offset.reset=latest skips "
         "the\n"
         "restored records. Set its offsets with weir group seek before its consumers start.\n";
  PrintRestoreSection(common, "TOPICS THAT COME BACK EMPTY, BECAUSE THEY WERE NOT TIERED", empty);
  PrintRestoredReaders(common, report.readers());
  PrintRestoreSection(common, "LOWERED REPLICATION FACTORS, BECAUSE THERE ARE TOO FEW NODES",
                      lowered);
  PrintRestoreWarnings(report);
}

host::Task<int> AwaitActiveNodes(Cluster& cluster, Common common, int count) {
  const Instant deadline = cluster.host.clock.Now() + std::chrono::seconds(common.timeout_seconds);
  while (true) {
    const auto state = co_await Ask<weir::admin::v1::GetClusterResponse>(
        cluster, "Cluster/GetCluster", weir::admin::v1::GetClusterRequest());
    if (!state) co_return Complain(state.error());
    if (state->active_node_count() >= count) co_return kOk;
    if (cluster.host.clock.Now() >= deadline) {
      co_return Complain("only " + std::to_string(state->active_node_count()) + " of " +
                         std::to_string(count) +
                         " storage nodes are active: start the others, or lower --nodes");
    }
    co_await host::Sleep(cluster.host, std::chrono::milliseconds(100));
  }
}

host::Task<client::Outcome<RestoreReport>> CallRestore(Cluster& cluster, RestoreRequest request,
                                                       bool validate_only) {
  client::Admin patient(cluster.host, cluster.routing, {kRestoreCallTimeout, kRestoreCallTimeout});
  request.set_validate_only(validate_only);
  co_return co_await host::Await<client::Outcome<RestoreReport>>([&](auto done) {
    patient.Call<RestoreReport>("Restores/RestoreCluster", request, std::move(done));
  });
}

int ReportIncompleteBackup() {
  return Complain("the cluster is restored, but its backup lacks objects: see the warnings above");
}

int ReportAlreadyRestored(const Common& common, const RestoreReport& report) {
  const bool is_damaged = report.damaged_partition_count() > 0;
  if (common.for_programs()) {
    PrintObject(common, {{"status", "already restored"},
                         {"warnings", ListOf(report.warnings())},
                         {"damaged_partitions", report.damaged_partition_count()}});
    return is_damaged ? kFailed : kOk;
  }
  std::cout << "This cluster is already restored, so nothing was changed.\n";
  PrintRestoreWarnings(report);
  return is_damaged ? ReportIncompleteBackup() : kOk;
}

int ReportRestored(const Common& common, const RestoreReport& preview,
                   const RestoreReport& restored) {
  // A retry found that the first attempt had succeeded, but its response was lost.
  if (restored.already_restored() && !restored.warnings().empty())
    return ReportAlreadyRestored(common, restored);
  const RestoreReport& report = restored.already_restored() ? preview : restored;
  const bool is_damaged = report.damaged_partition_count() > 0;
  if (common.for_programs()) {
    PrintObject(common, RestoreAsJson(report, "restored"));
    return is_damaged ? kFailed : kOk;
  }
  if (report.backed_up_at_ms() != preview.backed_up_at_ms()) {
    std::cout << "\nThe old cluster wrote a newer backup in the meantime, which was used:\n\n";
    PrintRestore(common, report);
  } else if (report.warnings_size() > preview.warnings_size()) {
    std::cout << "\nSome objects of the backup are missing or corrupt. This was restored:\n\n";
    PrintRestore(common, report);
  }
  if (is_damaged) return ReportIncompleteBackup();
  std::cout << "\nThe cluster is restored. Check it with 'weir cluster health', and start the "
               "clients.\n";
  return kOk;
}

host::Task<int> RestoreCluster(Cluster& cluster, Common common, RestoreOptions options) {
  const auto choice = options.backup.ToChoice(cluster.host.clock.WallNow());
  if (!choice) co_return Complain(choice.error().message, kUsage);
  if (const int code = co_await AwaitActiveNodes(cluster, common, options.nodes); code != kOk) {
    co_return code;
  }
  RestoreRequest request;
  *request.mutable_backup() = *choice;
  request.mutable_rewind_groups()->Add(options.rewind.begin(), options.rewind.end());
  request.set_rewind_all_groups(options.rewind_all);
  const auto preview = co_await CallRestore(cluster, request, true);
  if (!preview) co_return Complain(preview.error());
  if (preview->already_restored()) co_return ReportAlreadyRestored(common, *preview);
  if (common.for_programs() && common.dry_run) {
    PrintObject(common, RestoreAsJson(*preview, "possible"));
  } else if (!common.for_programs()) {
    PrintRestore(common, *preview);
  }
  WarnIfTakenAround(*choice, {preview->backed_up_at_ms()});
  if (common.dry_run) co_return kOk;
  const int answer =
      Confirmed(common, "a restore takes the bucket away from the old cluster for good",
                "Take the bucket away from the old cluster, and restore its backup of " +
                    FormatMoment({preview->backed_up_at_ms()}) + "?");
  if (answer != kOk) co_return answer;
  const auto restored = co_await CallRestore(cluster, request, false);
  if (!restored) co_return Complain(restored.error());
  co_return ReportRestored(common, *preview, *restored);
}

int InitBeforeRestore(const Common& common, const std::string& controllers) {
  const auto endpoints = ParseEndpoints(controllers);
  if (!endpoints) return Complain(endpoints.error().message, kUsage);
  const auto credentials = ExplicitCredentials(common.profile, common.credentials);
  if (!credentials) return Complain(credentials.error().message, kUsage);
  return RunOnControllers(*credentials, [&](host::Host at) {
    return InitCluster(at, *endpoints, common, 0, {}, /*is_quiet=*/true);
  });
}

}  // namespace

void AddRestoreCommand(CLI::App* cluster_noun, Invocation& invocation) {
  auto options = std::make_shared<RestoreOptions>();
  CLI::App* verb =
      cluster_noun->add_subcommand("restore", "Restore a lost cluster from its bucket");
  CLI::Option* nodes =
      verb->add_option("--nodes", options->nodes, "Wait until this many storage nodes are active")
          ->check(CLI::Range(1, 1000));
  verb->add_option("--controllers", options->controllers,
                   "Bootstrap these empty controllers first, also in a dry run: host:port,...")
      ->needs(nodes);
  options->backup.AddTo(verb);
  verb->add_option("--rewind", options->rewind,
                   "Move this group back, so that it writes what a topic lacks again; repeatable")
      ->allow_extra_args(false);
  verb->add_flag("--rewind-all", options->rewind_all,
                 "Move back all groups that the preview lists");
  verb->footer(
      "Run it on a new, empty cluster whose storage nodes have the old cluster's --bucket flags.\n"
      "It shows up to which time each partition is complete, and asks before it changes anything.\n"
      "Safe to repeat: an interrupted restore is completed, and a finished one is left alone.\n"
      "Examples:\n"
      "  weir cluster restore --dry-run\n"
      "  weir cluster restore --nodes 3\n"
      "  weir cluster restore --nodes 3 --before 2026-05-01T13:45:00Z\n"
      "  weir cluster restore --controllers c1:9190,c2:9190,c3:9190 --nodes 3 --yes");
  AddDryRun(verb, invocation, "Only show what would be restored");
  AddYes(verb, invocation);
  AddFormat(verb, invocation);
  OnNamed(verb, invocation, [options](const Common& common) {
    if (!options->controllers.empty()) {
      if (const int code = InitBeforeRestore(common, options->controllers); code != kOk)
        return code;
    }
    return RunOnCluster(
        common, [&](Cluster& cluster) { return RestoreCluster(cluster, common, *options); });
  });
}

}  // namespace weir::cli
