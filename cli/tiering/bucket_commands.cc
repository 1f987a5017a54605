// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <chrono>
#include <cmath>
#include <iostream>
#include <memory>
#include <string>
#include <utility>

#include "cli/command/consent.h"
#include "cli/command/dry_run.h"
#include "cli/tiering/commands.h"
#include "cli/tiering/tiering_output.h"
#include "cli/words/moment.h"
#include "common/host/sleep.h"
#include "proto/admin/restore.pb.h"

namespace weir::cli {
namespace {

using admin::v1::Bucket;

// Longer than the node waits for the checks of the others.
constexpr Duration kBucketCheckTimeout = std::chrono::seconds(125);
// Two backups in a row can each wait six minutes for uploads, with the default loss window.
constexpr Duration kBackupTimeout = std::chrono::minutes(20);
constexpr Duration kScrubPollInterval = std::chrono::milliseconds(500);

struct ScrubOptions {
  std::string topic;
  bool waits = false;
};

client::Admin PatientAdmin(Cluster& cluster) {
  return client::Admin(cluster.host, cluster.routing,
                       {.overall = std::max(cluster.patience.overall, kBucketCheckTimeout),
                        .attempt = kBucketCheckTimeout});
}

host::Task<client::Outcome<Bucket>> AskBucket(Cluster& cluster) {
  return Ask<Bucket>(cluster, "Tiering/GetBucket", admin::v1::GetBucketRequest());
}

host::Task<int> ShowBucket(Cluster& cluster, Common common) {
  const auto bucket = co_await AskBucket(cluster);
  if (!bucket) co_return Complain(bucket.error());
  auto lacks_bucket = [](const Bucket::NodeState& node) { return node.location().empty(); };
  if (bucket->partition_count() == 0 && std::ranges::all_of(bucket->nodes(), lacks_bucket)) {
    co_return Complain("this cluster has no bucket: start its storage nodes with --bucket");
  }
  PrintBucket(common, *bucket);
  co_return kOk;
}

// Earlier backups may refer to objects that have been replaced since, or be lost themselves.
host::Task<int> AwaitBackup(Cluster& cluster, int64_t since_ms) {
  const Instant deadline = cluster.host.clock.Now() + kBucketCheckTimeout;
  std::string error;
  while (error.empty() && cluster.host.clock.Now() < deadline) {
    co_await host::Sleep(cluster.host, kScrubPollInterval);
    const auto bucket = co_await AskBucket(cluster);
    if (!bucket) co_return Complain(bucket.error());
    if (bucket->maintenance().backed_up_at_ms() >= since_ms) co_return kOk;
    error = bucket->maintenance().backup_error();
  }
  co_return Complain("the objects are intact, but no backup has followed the scrub: " +
                     (error.empty() ? "see weir bucket status" : error));
}

host::Task<int> AwaitScrub(Cluster& cluster, Common common, admin::v1::StartScrubResponse started) {
  while (true) {
    const auto bucket = co_await AskBucket(cluster);
    if (!bucket) co_return Complain(bucket.error());
    const Bucket::Scrub& scrub = bucket->maintenance().scrub();
    if (bucket->maintenance().node_id() != started.node_id() ||
        scrub.started_at_ms() < started.started_at_ms()) {
      co_return Complain("node " + std::to_string(started.node_id()) +
                         " has stopped scrubbing, or does not respond: start the scrub again");
    }
    if (!scrub.running()) {
      PrintScrub(common, *bucket);
      if (!scrub.error().empty())
        co_return Complain("the scrub did not complete: " + scrub.error());
      if (bucket->damaged_object_count() > 0) co_return kUnhealthy;
      co_return co_await AwaitBackup(cluster, scrub.completed_at_ms());
    }
    co_await host::Sleep(cluster.host, kScrubPollInterval);
  }
}

host::Task<int> Scrub(Cluster& cluster, Common common, ScrubOptions options) {
  admin::v1::StartScrubRequest request;
  request.set_topic(options.topic);
  request.set_validate_only(common.dry_run);
  const auto started =
      co_await Ask<admin::v1::StartScrubResponse>(cluster, "Tiering/StartScrub", request);
  if (!started && started.error().reason == "UNKNOWN_TOPIC_OR_PARTITION") {
    co_return co_await ComplainOfTopic(cluster, options.topic, started.error());
  }
  if (!started) co_return Complain(started.error());
  if (options.waits && !common.dry_run) co_return co_await AwaitScrub(cluster, common, *started);
  PrintObject(common, {{"node", started->node_id()}, {"status", StatusOf(common)}});
  if (!common.dry_run) std::cerr << "weir: weir bucket status shows the scrub's progress\n";
  co_return kOk;
}

host::Task<int> ListBackups(Cluster& cluster, Common common) {
  const auto found = co_await Ask<admin::v1::GetBackupsResponse>(cluster, "Restores/GetBackups",
                                                                 admin::v1::GetBackupsRequest());
  if (!found) co_return Complain(found.error());
  Listing listing({"backup", "backed_up_at"});
  for (const admin::v1::GetBackupsResponse::Backup& each : found->backups()) {
    listing.Add({each.id(), FormatMoment({each.backed_up_at_ms()})});
  }
  Print(common, listing);
  co_return kOk;
}

host::Task<int> CreateBackup(Cluster& cluster, Common common) {
  using Response = admin::v1::CreateBackupResponse;
  admin::v1::CreateBackupRequest request;
  request.set_validate_only(true);
  // With the usual timeout, so that a cluster that cannot be reached is reported soon.
  const auto possible = co_await Ask<Response>(cluster, "Restores/CreateBackup", request);
  if (!possible) co_return Complain(possible.error());
  if (common.dry_run) {
    PrintObject(common, {{"status", StatusOf(common)}});
    co_return kOk;
  }
  request.set_validate_only(false);
  client::Admin patient(cluster.host, cluster.routing,
                        {std::max(cluster.patience.overall, kBackupTimeout),
                         std::max(cluster.patience.overall, kBackupTimeout)});
  const auto taken = co_await host::Await<client::Outcome<Response>>([&](auto done) {
    patient.Call<Response>("Restores/CreateBackup", request, std::move(done));
  });
  if (!taken) co_return Complain(taken.error());
  Json report = {{"status", StatusOf(common)},
                 {"backup", taken->backup()},
                 {"backed_up_at", FormatMoment({taken->backed_up_at_ms()})}};
  const Json incomplete = ListOf(taken->incomplete_topics());
  if (common.for_programs()) report["incomplete_topics"] = incomplete;
  PrintObject(common, report);
  if (incomplete.empty()) co_return kOk;
  std::cerr << "weir: warning: the backup lacks records of these topics, which are not tiered or "
               "not uploaded yet: "
            << TextOf(incomplete) << '\n';
  co_return kOk;
}

void AddBackup(CLI::App* noun, Invocation& invocation) {
  CLI::App* backup = noun->add_subcommand("backup", "Take a backup now, and wait for it");
  backup->footer(
      "It uploads what tiered topics have so far, and names the topics whose records it lacks.\n"
      "Examples:\n"
      "  weir bucket backup\n"
      "  weir bucket backup --format json");
  AddFormat(backup, invocation);
  AddDryRun(backup, invocation);
  OnCluster(backup, invocation, CreateBackup);
}

void AddScrub(CLI::App* noun, Invocation& invocation) {
  auto options = std::make_shared<ScrubOptions>();
  CLI::App* scrub = noun->add_subcommand(
      "scrub", "Read the tiered records in the bucket and verify their checksums");
  scrub->add_option("--topic", options->topic, "Only this topic")->check(NotEmpty());
  scrub->add_flag("--wait", options->waits,
                  "Wait for the result; exit code 3 if an object is missing or corrupt");
  scrub->footer(
      "It downloads all that it checks, and replaces a scrub that is running.\n"
      "It does not verify backups. A new one is taken after it ends, and --wait waits for that.\n"
      "Examples:\n"
      "  weir bucket scrub\n"
      "  weir bucket scrub --topic orders --wait");
  AddFormat(scrub, invocation);
  AddDryRun(scrub, invocation);
  OnCluster(scrub, invocation, [options](Cluster& cluster, Common common) {
    return Scrub(cluster, std::move(common), *options);
  });
}

host::Task<client::Outcome<admin::v1::DiscardLostRecordsResponse>> AskToDiscard(
    Cluster& cluster, admin::v1::DiscardLostRecordsRequest request) {
  using Response = admin::v1::DiscardLostRecordsResponse;
  client::Admin patient = PatientAdmin(cluster);
  co_return co_await host::Await<client::Outcome<Response>>([&](auto done) {
    patient.Call<Response>("Tiering/DiscardLostRecords", request, std::move(done));
  });
}

host::Task<int> DiscardLost(Cluster& cluster, Common common, std::string topic) {
  admin::v1::DiscardLostRecordsRequest request;
  request.set_name("topics/" + topic);
  admin::v1::DiscardLostRecordsResponse announced;
  // A node of the previous release needs the ranges.
  const auto call = [&](admin::v1::DiscardLostRecordsRequest each) {
    if (!each.validate_only()) *each.mutable_ranges() = announced.ranges();
    each.set_validate_only(each.ranges().empty());
    return AskToDiscard(cluster, std::move(each));
  };
  const auto [declined, lost] = co_await CallWithConsent<admin::v1::DiscardLostRecordsResponse>(
      common, call, request, {"Give up these records of " + topic + "?", Asks::kIfAnyLoss},
      [&](const auto& preview) { announced = preview; });
  if (declined) co_return *declined;
  if (!lost) co_return co_await ComplainOfTopic(cluster, topic, lost.error());
  if (lost->ranges().empty() && announced.ranges().empty()) {
    std::cerr << "weir: no record of " << topic
              << " is known to be lost; run weir bucket scrub to check its objects\n";
  }
  Listing listing({"topic", "partition", "status", "start_offset", "end_offset", "records"});
  for (const admin::v1::LostRecords& range : lost->ranges()) {
    listing.Add({topic, range.partition(), StatusOf(common), range.start_offset(),
                 range.end_offset(), range.end_offset() - range.start_offset()});
  }
  Print(common, listing);
  if (common.dry_run || lost->record_count() == announced.record_count()) co_return kOk;
  co_return Complain("some were repaired meanwhile, or could not be given up: run it again");
}

void AddDiscard(CLI::App* noun, Invocation& invocation) {
  auto topic = std::make_shared<std::string>();
  CLI::App* discard =
      noun->add_subcommand("discard", "Give up the records of damaged objects that no replica has");
  discard->add_option("TOPIC", *topic, "The topic")->required()->check(NotEmpty());
  discard->footer(
      "Consumers then skip those offsets. All other records stay, also in a compacted topic.\n"
      "Examples:\n"
      "  weir bucket discard orders --dry-run\n"
      "  weir bucket discard orders --yes");
  AddFormat(discard, invocation);
  AddDryRun(discard, invocation);
  AddYes(discard, invocation);
  OnCluster(discard, invocation, [topic](Cluster& cluster, Common common) {
    return DiscardLost(cluster, std::move(common), *topic);
  });
}

}  // namespace

host::Task<int> CheckBucket(Cluster& cluster, Common common) {
  using Response = admin::v1::CheckBucketResponse;
  client::Admin patient = PatientAdmin(cluster);
  const auto response = co_await host::Await<client::Outcome<Response>>([&](auto done) {
    patient.Call<Response>("Tiering/CheckBucket", admin::v1::CheckBucketRequest(), std::move(done));
  });
  if (!response) co_return Complain(response.error());
  Listing listing({"node", "location", "check", "status", "duration_ms", "error"});
  listing.OnlyIfWide({"error"});
  std::string errors;
  for (const admin::v1::BucketCheck& node : response->nodes()) {
    for (const admin::v1::BucketCheck::Step& step : node.steps()) {
      const bool works = step.error().empty();
      listing.Add({node.node_id(), node.location().empty() ? Json() : Json(node.location()),
                   step.name(), works ? "OK" : "FAILED", std::llround(step.duration_ms()),
                   step.error()});
      if (works) continue;
      errors += "node " + std::to_string(node.node_id()) + " (" + step.name() +
                "): " + step.error() + "\n";
    }
  }
  Print(common, listing);
  if (common.format == Format::kText && !errors.empty()) std::cout << '\n' << errors;
  co_return errors.empty() ? kOk : kUnhealthy;
}

void AddBucketCommands(CLI::App& app, Invocation& invocation) {
  CLI::App* noun =
      app.add_subcommand("bucket", "Take backups, and show, scrub and repair the bucket");
  noun->require_subcommand(1);
  CLI::App* status =
      noun->add_subcommand("status", "Show the bucket's owner, last backup and damaged objects");
  status->footer(
      "To test each node's access to the bucket, run weir check bucket.\n"
      "Examples:\n  weir bucket status\n  weir bucket status --format json");
  AddFormat(status, invocation);
  AddWatch(status, invocation);
  OnCluster(status, invocation, ShowBucket);
  CLI::App* backups = noun->add_subcommand("backups", "List the backups that can be restored");
  backups->footer(
      "A backup stays for weir.remote.backup.retention.ms, which is a day by default.\n"
      "Examples:\n  weir bucket backups\n  weir bucket backups --format json");
  AddFormat(backups, invocation);
  OnCluster(backups, invocation, ListBackups);
  AddBackup(noun, invocation);
  AddScrub(noun, invocation);
  AddDiscardBackupsCommand(noun, invocation);
  AddDiscard(noun, invocation);
}

}  // namespace weir::cli
