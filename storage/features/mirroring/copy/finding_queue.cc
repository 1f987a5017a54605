// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/copy/finding_queue.h"

#include <utility>

#include "common/host/sleep.h"
#include "storage/features/mirroring/link/cluster_calls.h"
#include "storage/features/mirroring/link/waits.h"
#include "storage/partition/proto_ids.h"

namespace weir::mirror {
namespace {

constexpr int kFindingsPerEntryMax = 2000;

}  // namespace

void FindingQueue::Add(const PartitionId& id, LeaderEpoch epoch, Finding finding) {
  partition::PutId(id, &finding);
  finding.set_leader_epoch(epoch.value());
  unsent_[id] = std::move(finding);
  if (!std::exchange(is_sending_, true)) host::Spawn(SendAll());
}

host::Task<void> FindingQueue::SendAll() {
  co_await host::Yield(link_.core->host.strand, &lifetime_);
  while (!unsent_.empty()) {
    node::v1::ChangeMirrorRequest request;
    request.set_name(link_.name);
    request.set_created_in(link_.created_in.value());
    auto& findings = *request.mutable_findings()->mutable_findings();
    while (!unsent_.empty() && findings.size() < kFindingsPerEntryMax) {
      findings.Add(std::move(unsent_.extract(unsent_.begin()).mapped()));
    }
    const auto changed = co_await Within(lifetime_, ChangeMirror(link_.core, std::move(request)));
    error_ = changed ? "" : changed.error().message;
  }
  is_sending_ = false;
}

}  // namespace weir::mirror
