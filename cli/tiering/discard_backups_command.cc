// SPDX-License-Identifier: Apache-2.0
// `weir bucket discard-backups`.
#include <chrono>
#include <cstdint>
#include <iostream>
#include <string>
#include <utility>

#include "cli/command/consent.h"
#include "cli/command/dry_run.h"
#include "cli/tiering/commands.h"
#include "cli/words/moment.h"
#include "proto/admin/restore.pb.h"

namespace weir::cli {
namespace {

using LostHistory = admin::v1::DiscardBackupsResponse;

// The node reads the manifests of all partitions.
constexpr Duration kDiscardCallTimeout = std::chrono::minutes(30);

host::Task<client::Outcome<LostHistory>> CallDiscard(Cluster& cluster,
                                                     admin::v1::DiscardBackupsRequest request) {
  client::Admin patient(cluster.host, cluster.routing, {kDiscardCallTimeout, kDiscardCallTimeout});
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

void ShowTopics(const Common& common, const LostHistory& lost) {
  if (common.for_programs() || lost.topics().empty()) return;
  Listing listing({"topic", "records"});
  for (const LostHistory::Topic& topic : lost.topics()) {
    listing.Add({topic.topic(), topic.record_count()});
  }
  std::cout << "Only the backups until " << FormatMoment({lost.backed_up_at_ms()})
            << " reference these records.\n";
  Print(common, listing);
}

host::Task<int> DiscardBackups(Cluster& cluster, Common common) {
  const auto call = [&cluster](auto request) { return CallDiscard(cluster, std::move(request)); };
  const auto [declined, lost] = co_await CallWithConsent<LostHistory>(
      common, call, admin::v1::DiscardBackupsRequest(),
      {"Discard these backups?", Asks::kIfAnyLoss},
      [&](const LostHistory& preview) { ShowTopics(common, preview); });
  if (declined) co_return *declined;
  if (!lost) co_return Complain(lost.error());
  if (common.dry_run) ShowTopics(common, *lost);
  const bool has_any = !lost->keys().empty();
  if (common.for_programs()) {
    PrintObject(common, LostHistoryAsJson(*lost, StatusOf(common)));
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
