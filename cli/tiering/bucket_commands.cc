// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <chrono>
#include <cmath>
#include <iostream>
#include <memory>
#include <string>
#include <utility>

#include "cli/command/dry_run.h"
#include "cli/tiering/commands.h"
#include "cli/tiering/tiering_output.h"

namespace weir::cli {
namespace {

using admin::v1::Bucket;

// Longer than the node waits for the checks of the others.
constexpr Duration kBucketCheckTimeout = std::chrono::seconds(125);
constexpr Duration kScrubPollInterval = std::chrono::milliseconds(500);

struct ScrubOptions {
  std::string topic;
  bool waits = false;
};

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
      co_return bucket->damaged_object_count() > 0 ? kUnhealthy : kOk;
    }
    co_await Pause(cluster.host, kScrubPollInterval);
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

void AddScrub(CLI::App* noun, Invocation& invocation) {
  auto options = std::make_shared<ScrubOptions>();
  CLI::App* scrub =
      noun->add_subcommand("scrub", "Read the objects in the bucket and verify their checksums");
  scrub->add_option("--topic", options->topic, "Only this topic")->check(NotEmpty());
  scrub->add_flag("--wait", options->waits,
                  "Wait for the result; exit code 3 if an object is missing or corrupt");
  scrub->footer(
      "It downloads all that it checks, and replaces a scrub that is running.\n"
      "Examples:\n"
      "  weir bucket scrub\n"
      "  weir bucket scrub --topic orders --wait");
  AddFormat(scrub, invocation);
  AddDryRun(scrub, invocation);
  OnCluster(scrub, invocation, [options](Cluster& cluster, Common common) {
    return Scrub(cluster, std::move(common), *options);
  });
}

}  // namespace

host::Task<int> CheckBucket(Cluster& cluster, Common common) {
  using Response = admin::v1::CheckBucketResponse;
  client::Admin patient(cluster.host, cluster.routing,
                        {.overall = std::max(cluster.patience.overall, kBucketCheckTimeout),
                         .attempt = kBucketCheckTimeout});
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
  CLI::App* noun = app.add_subcommand("bucket", "Show and scrub the bucket of tiered storage");
  noun->require_subcommand(1);
  CLI::App* status =
      noun->add_subcommand("status", "Show the bucket's owner, last backup and damaged objects");
  status->footer(
      "To test each node's access to the bucket, run weir check bucket.\n"
      "Examples:\n  weir bucket status\n  weir bucket status --format json");
  AddFormat(status, invocation);
  AddWatch(status, invocation);
  OnCluster(status, invocation, ShowBucket);
  AddScrub(noun, invocation);
  AddDiscardBackupsCommand(noun, invocation);
}

}  // namespace weir::cli
