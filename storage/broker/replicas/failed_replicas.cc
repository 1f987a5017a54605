// SPDX-License-Identifier: Apache-2.0
#include "storage/broker/replicas/failed_replicas.h"

#include <glog/logging.h>

#include <chrono>
#include <utility>

namespace weir::broker {
namespace {

// Until what had no room is opened again; and longer where it could not even be opened, for to find
// that out may cost a scan.
constexpr Duration kOpenAgainAfter = std::chrono::seconds(1);
constexpr Duration kTryOpeningAfter = std::chrono::seconds(10);

// Whether the record counts on the node for what the log there has lost.
bool CountsOn(const metadata::Partition& record, NodeId node, const partition::Partition& failed) {
  const bool leads = record.leader == node;
  // Followers may have more of the epoch in which it led than is left here.
  if (!failed.is_lost()) return leads && record.leader_epoch <= failed.last_led();
  return leads || record.IsInSync(node) || record.IsEligible(node) ||
         record.last_known_leader == node;
}

// It would hold the journal's room for ever. Opening the log has saved the batches in its folder.
void ForgetInJournal(const PartitionId& id, Directory& directory) {
  auto from = directory.journal()->PutsBackFrom(id);
  if (!from) return;
  LOG(ERROR) << id << " cannot be opened; what the journal had of it from offset " << *from
             << " on is saved in its directory";
  directory.journal()->Forget(id, [](const Result<void>&) {});
}

}  // namespace

FailedReplicas::FailedReplicas(host::Host host, const KeptReplicas& kept, Tell tell, Ways ways)
    : host_(host),
      kept_(kept),
      tell_(std::move(tell)),
      ways_(std::move(ways)),
      timer_(host.strand, [this] { TryAgain(); }) {}

void FailedReplicas::Add(const PartitionId& id) {
  const KeptReplica* held = kept_.Find(id);
  if (!held) return;
  const Instant now = host_.clock.Now();
  if (due_.empty()) timer_.Set(now + kOpenAgainAfter);
  const partition::Partition& failed = *held->partition;
  const bool is_scan_ahead = !failed.is_open() && !failed.is_lost();
  due_[id] = now + (is_scan_ahead ? kTryOpeningAfter : kOpenAgainAfter);
  // Others may lead it meanwhile.
  TellIfCountedOn(failed);
}

void FailedReplicas::TryAgain() {
  const Instant now = host_.clock.Now();
  for (const auto& [id, due] : std::exchange(due_, {})) {
    if (now < due) {
      due_.emplace(id, due);
      continue;
    }
    const KeptReplica* held = kept_.Find(id);
    // Another may have come in its place, or its disk have failed since.
    if (!held || !held->partition->failure() || !held->directory->works()) continue;
    if (!MayOpen(*held)) {
      due_.emplace(id, now);
    } else if (held->partition->is_lost()) {
      LOG(WARNING) << id << " cannot be opened here, and others have it: it begins anew";
      ways_.begin_anew(id);
    } else {
      ways_.open_again(id);
    }
  }
  if (!due_.empty()) timer_.Set(now + kOpenAgainAfter);
}

bool FailedReplicas::MayOpen(const KeptReplica& failed) const {
  const PartitionId& id = failed.partition->id();
  const metadata::Partition* record = kept_.image().partitions.Find(id);
  if (!record || TellIfCountedOn(*failed.partition)) return false;
  if (failed.partition->is_lost()) {
    // Nobody else may have it: its folder stays for whoever can put it right.
    if (record->leader == kNoNode) ForgetInJournal(id, *failed.directory);
    return record->leader != kNoNode;
  }
  // Though it may take nothing new: for those who read it, and to delete what has expired.
  return true;
}

bool FailedReplicas::TellIfCountedOn(const partition::Partition& failed) const {
  const metadata::Partition* record = kept_.image().partitions.Find(failed.id());
  if (!record || !CountsOn(*record, kept_.self(), failed)) return false;
  tell_(failed.id(), record->leader_epoch, failed.is_lost());
  return true;
}

}  // namespace weir::broker
