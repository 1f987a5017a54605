// SPDX-License-Identifier: Apache-2.0
#include "storage/coordinator/stable_offset_monitor.h"

#include <glog/logging.h>

#include <algorithm>
#include <chrono>
#include <utility>

#include "common/metadata/cluster_config.h"

namespace weir::coordinator {
namespace {

constexpr Duration kCheckInterval = std::chrono::seconds(5);
// For a coordinator to abort a transaction that has timed out, and to deliver the markers.
constexpr Duration kAbortGrace = std::chrono::minutes(1);

bool Leads(const partition::Partition& partition) {
  return partition.is_open() && partition.leads();
}

// Not the one that readers are shown, which also moves when retention deletes records.
Offset StableOffsetOf(const partition::Partition& partition) {
  return partition.log()->transactions().StableEnd(partition.high_watermark());
}

std::optional<OpenTransaction> OpenTransactionOf(const partition::Partition& partition,
                                                 ProducerId producer) {
  const auto* open = partition.log()->transactions().OpenOf(producer);
  if (open == nullptr) return std::nullopt;
  OpenTransaction transaction{partition.id(), {producer, open->epoch}, open->first, Offset(-1)};
  const auto& producers = partition.log()->producers().by_id();
  if (const auto known = producers.find(producer); known != producers.end()) {
    // The producer may have written in a later epoch since, and no marker may be older than that.
    transaction.producer.epoch = std::max(open->epoch, known->second.epoch);
    transaction.last = known->second.last;
  }
  return transaction;
}

// Those of a mirrored partition have their coordinators in the source cluster.
void AddOpenTransactions(const partition::Partition& partition, std::vector<OpenTransaction>& all) {
  if (partition.state().is_mirrored) return;
  for (const auto& [producer, open] : partition.log()->transactions().facts().open) {
    all.push_back(OpenTransactionOf(partition, producer).value());
  }
}

}  // namespace

StableOffsetMonitor::StableOffsetMonitor(Peers& peers, Desk& desk,
                                         const broker::Partitions& partitions,
                                         const Directories& directories)
    : peers_(peers),
      desk_(desk),
      partitions_(partitions),
      directories_(directories),
      timer_(peers.host().strand, [this] { Check(); }) {
  timer_.Set(peers_.host().clock.Now() + kCheckInterval);
}

// Most transactions end between two checks, and no coordinator is asked about them.
void StableOffsetMonitor::Check() {
  const std::map<PartitionId, Stall> before = std::exchange(stalls_, {});
  std::vector<OpenTransaction> suspects;
  for (const partition::Partition* partition : LedPartitions()) {
    const Offset offset = StableOffsetOf(*partition);
    if (offset >= partition->high_watermark()) continue;
    const auto stall = before.find(partition->id());
    if (stall != before.end() && stall->second.offset == offset) {
      stalls_.insert(*stall);
      AddOpenTransactions(*partition, suspects);
    } else {
      stalls_[partition->id()] = {offset, peers_.host().clock.Now()};
    }
  }
  host::Spawn<Answer<std::vector<HangingTransaction>>>(
      FindHanging(&peers_, std::move(suspects)),
      lifetime_.Bind([this](auto hanging) { Checked(std::move(hanging)); }));
}

void StableOffsetMonitor::Checked(Answer<std::vector<HangingTransaction>> hanging) {
  // While a coordinator is unavailable, what was found before stands.
  if (hanging) hanging_ = *std::move(hanging);
  timer_.Set(peers_.host().clock.Now() + kCheckInterval);
}

std::vector<HangingTransaction> StableOffsetMonitor::Hanging() const {
  std::vector<HangingTransaction> hanging = hanging_;
  std::erase_if(hanging, [this](const auto& each) { return !IsStillOpen(each.open); });
  return hanging;
}

std::map<PartitionId, Offset> StableOffsetMonitor::Stuck() const {
  std::map<PartitionId, Offset> stuck;
  if (stalls_.empty()) return stuck;
  const Duration limit =
      metadata::CoordinatorConfigOf(peers_.image()).transaction_timeout_max + kAbortGrace;
  for (const auto& [id, stall] : stalls_) {
    if (peers_.host().clock.Now() - stall.since <= limit) continue;
    const partition::Partition* partition = FindLed(id);
    if (partition && StableOffsetOf(*partition) == stall.offset) stuck.emplace(id, stall.offset);
  }
  return stuck;
}

host::Task<Answer<std::vector<HangingTransaction>>> StableOffsetMonitor::AbortHanging(
    AbortCommand command) {
  std::vector<OpenTransaction> open;
  for (const partition::Partition* partition : LedPartitions()) {
    if (!command.partition || command.partition == partition->id()) {
      AddOpenTransactions(*partition, open);
    }
  }
  std::erase_if(open, [&](const OpenTransaction& each) {
    return !command.producers.empty() && !command.producers.contains(each.producer.id);
  });
  const auto hanging = co_await FindHanging(&peers_, std::move(open));
  if (!hanging) co_return hanging;
  std::vector<HangingTransaction> aborted;
  for (const HangingTransaction& each : *hanging) {
    // Nothing may run between this check and the append: the marker would also abort whatever the
    // producer had written for its next transaction.
    if (!IsStillOpen(each.open)) continue;
    aborted.push_back(each);
    if (command.validate_only) continue;
    const auto written = co_await host::Await<Answer<void>>([&](auto done) {
      desk_.WriteMarker({each.open.partition, {each.open.producer}}, std::move(done));
    });
    if (!written) co_return std::unexpected(written.error());
    LOG(WARNING) << "an operator has aborted the hanging transaction of producer "
                 << each.open.producer.id << " in " << each.open.partition << ", from offset "
                 << each.open.first;
  }
  co_return aborted;
}

std::vector<const partition::Partition*> StableOffsetMonitor::LedPartitions() const {
  std::vector<const partition::Partition*> led;
  for (const auto& directory : directories_) {
    partitions_.ForEachIn(*directory, [&](const partition::Partition& partition) {
      if (Leads(partition) && partition.log()->transactions().has_any()) led.push_back(&partition);
    });
  }
  return led;
}

const partition::Partition* StableOffsetMonitor::FindLed(const PartitionId& id) const {
  const partition::Partition* partition = partitions_.Find(id);
  return partition && Leads(*partition) ? partition : nullptr;
}

bool StableOffsetMonitor::IsStillOpen(const OpenTransaction& transaction) const {
  const partition::Partition* partition = FindLed(transaction.partition);
  return partition && !partition->state().is_mirrored &&
         OpenTransactionOf(*partition, transaction.producer.id) == transaction;
}

}  // namespace weir::coordinator
