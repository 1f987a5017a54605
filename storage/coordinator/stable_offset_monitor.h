// SPDX-License-Identifier: Apache-2.0
// Watches the last stable offsets of the partitions that one shard leads. Where one stops moving,
// it looks for hanging transactions, and it aborts those when an operator asks. One strand.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <vector>

#include "common/host/deadline_timer.h"
#include "storage/broker/replicas/partitions.h"
#include "storage/coordinator/hanging_transactions.h"

namespace weir::coordinator {

class StableOffsetMonitor {
 public:
  using Directories = std::vector<std::unique_ptr<broker::Directory>>;

  struct AbortCommand {
    // Nothing: all that are led here.
    std::optional<PartitionId> partition;
    // Empty: all.
    std::set<ProducerId> producers;
    bool validate_only = false;
  };

  // All are of one shard, and outlive this.
  StableOffsetMonitor(Peers& peers, Desk& desk, const broker::Partitions& partitions,
                      const Directories& directories);

  // Those of the last check that are still open.
  std::vector<HangingTransaction> Hanging() const;
  // The last stable offsets that have not moved for longer than any transaction may take.
  std::map<PartitionId, Offset> Stuck() const;

  // Asks the coordinators anew. Returns what it has aborted, once the markers are committed.
  host::Task<Answer<std::vector<HangingTransaction>>> AbortHanging(AbortCommand command);

 private:
  // A last stable offset below the high watermark, and when it was first seen there.
  struct Stall {
    Offset offset;
    Instant since;
  };

  void Check();
  void Checked(Answer<std::vector<HangingTransaction>> hanging);
  // Those with an open log in which there have been transactions.
  std::vector<const partition::Partition*> LedPartitions() const;
  const partition::Partition* FindLed(const PartitionId& id) const;
  bool IsStillOpen(const OpenTransaction& transaction) const;

  Peers& peers_;
  Desk& desk_;
  const broker::Partitions& partitions_;
  const Directories& directories_;
  std::map<PartitionId, Stall> stalls_;
  std::vector<HangingTransaction> hanging_;
  host::DeadlineTimer timer_;
  Lifetime lifetime_;
};

}  // namespace weir::coordinator
