// SPDX-License-Identifier: Apache-2.0
// `weir bucket discard-backups`.
#include <chrono>
#include <cstdint>
#include <iostream>
#include <string>
#include <utility>

#include "cli/command/dry_run.h"
#include "cli/tiering/commands.h"
#include "cli/words/moment.h"
#include "proto/admin/restore.pb.h"

namespace weir::cli {
namespace {

using LostHistory = admin::v1::DiscardBackupsResponse;

// The node reads the manifests of all partitions.
constexpr Duration kDiscardCallTimeout = std::chrono::minutes(30);

host::Task<client::Outcome<LostHistory>> CallDiscard(Cluster& cluster, bool validate_only) {
  client::Admin patient(cluster.host, cluster.routing, {kDiscardCallTimeout, kDiscardCallTimeout});
  admin::v1::DiscardBackupsRequest request;
  request.set_validate_only(validate_only);
  co_return co_await host::Await<client::Outcome<LostHistory>>([&](auto done) {
    patient.Call<LostHistory>("Restores/DiscardBackups", request, std::move(done));
  });
}

Json LostHistoryAsJson(const LostHistory& lost, const std::string& status) {
  Json topics = Json::array();
  for (const LostHistory::Topic& topic : lost.topics()) {
    topics.push_back({{"topic", topic.topic()}, {"records", topic.record_count()}});
  }
  return {{"status", status}, {"backups", ListOf(lost.keys())}, {"topics", std::move(topics)}};
}

// Returns what discarding them destroys.
std::string PreviewDiscard(const Common& common, const LostHistory& lost) {
  Listing listing({"topic", "records"});
  int64_t sum = 0;
  for (const LostHistory::Topic& topic : lost.topics()) {
    listing.Add({topic.topic(), topic.record_count()});
    sum += topic.record_count();
  }
  const std::string loss = "up to " + std::to_string(sum) +
                           " records that only the backups until " +
                           FormatMoment({lost.backed_up_at_ms()}) + " reference";
  if (common.for_programs()) return loss;
  std::cout << "Discarding deletes " << loss << ".\n";
  if (sum > 0) Print(common, listing);
  return loss;
}

host::Task<int> DiscardBackups(Cluster& cluster, Common common) {
  const auto preview = co_await CallDiscard(cluster, true);
  if (!preview) co_return Complain(preview.error());
  const bool has_any = !preview->keys().empty();
  if (has_any) {
    const std::string loss = PreviewDiscard(common, *preview);
    if (!common.dry_run) {
      const int answer = Confirmed(common, "this deletes " + loss, "Delete " + loss + "?");
      if (answer != kOk) co_return answer;
      const auto discarded = co_await CallDiscard(cluster, false);
      if (!discarded) co_return Complain(discarded.error());
    }
  }
  if (common.for_programs()) {
    PrintObject(common, LostHistoryAsJson(*preview, StatusOf(common)));
  } else if (!has_any) {
    std::cout << "All backups belong to this cluster's history, so there is nothing to discard.\n";
  } else if (!common.dry_run) {
    std::cout << "The backups are discarded. This cluster backs up and sweeps the bucket again.\n";
  }
  co_return kOk;
}

}  // namespace

void AddDiscardBackupsCommand(CLI::App* bucket_noun, Invocation& invocation) {
  CLI::App* verb = bucket_noun->add_subcommand(
      "discard-backups", "Give up the backups that are newer than this cluster's metadata");
  verb->footer(
      "After the controllers' disks have gone back in time, the bucket can have a backup with\n"
      "records that this cluster does not know. The cluster then neither backs up nor deletes\n"
      "anything there. To keep those records, restore a new cluster instead.\n"
      "Examples:\n"
      "  weir bucket discard-backups --dry-run\n"
      "  weir bucket discard-backups --yes");
  AddDryRun(verb, invocation, "Only show how many records would be given up");
  AddYes(verb, invocation);
  AddFormat(verb, invocation);
  OnCluster(verb, invocation, DiscardBackups);
}

}  // namespace weir::cli
