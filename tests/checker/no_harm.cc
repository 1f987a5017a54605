// SPDX-License-Identifier: Apache-2.0
#include "tests/checker/no_harm.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <string_view>

#include "client/driver/admin.h"
#include "storage/storage_node.h"

namespace weir::checker {
namespace {

constexpr Duration kHealthEvery = std::chrono::milliseconds(500);
// These say what load does, and blame nothing.
constexpr std::array<std::string_view, 3> kFindingsOfLoad = {
    "disk_busy", "partitions_below_min_insync", "under_replicated_partitions"};

}  // namespace

void FindAutomaticActions(const metadata::Image& before, const metadata::Image& after,
                          Findings& findings) {
  for (const auto& [id, node] : after.nodes) {
    if (!node.is_active()) findings.Add(Checker::kHarm, "node ", id, " was fenced");
    if (node.is_isolated || !node.slow_directories.empty()) {
      findings.Add(Checker::kHarm, "node ", id, " was marked as half failed");
    }
    if (!node.failed_directories.empty()) {
      findings.Add(Checker::kHarm, "node ", id, " gave up a directory");
    }
  }
  for (const auto& [id, partition] : after.partitions) {
    const metadata::Partition* was = before.partitions.Find(id);
    if (was == nullptr) continue;
    if (was->leader_epoch != partition.leader_epoch) {
      findings.Add(Checker::kHarm, id, " changed its leader from ", was->leader, " to ",
                   partition.leader);
    }
    if (was->replicas != partition.replicas) findings.Add(Checker::kHarm, id, " was reassigned");
  }
}

NoHarm::NoHarm(cluster::Cluster& cluster) : cluster_(cluster), image_(cluster.metadata()) {
  AskForHealth();
}

void NoHarm::Look(const metadata::Image& image) {
  if (image.index <= image_.index) return;
  FindAutomaticActions(image_, image, findings_);
  image_ = image;
}

void NoHarm::AskForHealth() {
  using admin::v1::GetHealthResponse;
  LookForRepairs();
  cluster_.admin().Call<GetHealthResponse>(
      "Cluster/GetHealth", admin::v1::GetHealthRequest(),
      lifetime_.Bind([this](const client::Outcome<GetHealthResponse>& health) {
        if (!health) return findings_.Add(Checker::kHarm, "no health: ", health.error().message);
        for (const admin::v1::Finding& finding : health->findings()) {
          if (std::ranges::count(kFindingsOfLoad, finding.reason()) > 0) continue;
          findings_.Add(Checker::kHarm, "health reports ", finding.reason(), ": ",
                        finding.message());
        }
        const host::Host host = cluster_.client_process().host();
        host.strand.RunAt(host.clock.Now() + kHealthEvery,
                          lifetime_.Bind([this] { AskForHealth(); }));
      }));
}

void NoHarm::LookForRepairs() {
  for (const std::string& name : cluster_.node_names()) {
    const storage::StorageNode* node = cluster_.node(name);
    if (node == nullptr) return findings_.Add(Checker::kHarm, name, " has ended");
    for (const auto& [id, record] : image_.partitions) {
      const partition::Partition* replica = node->Find(id);
      if (replica == nullptr || !replica->is_open() || replica->log()->damages().empty()) continue;
      findings_.Add(Checker::kHarm, name, " takes ", id, " for corrupt");
    }
  }
}

}  // namespace weir::checker
