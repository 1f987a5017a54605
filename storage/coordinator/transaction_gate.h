// SPDX-License-Identifier: Apache-2.0
// What transactions bring to the partitions that one shard leads. A first batch gets in when its
// coordinator will send a marker after it (KIP-890); a marker, unless it is of an earlier
// transaction than the one that is open. One strand.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "storage/broker/replicas/partitions.h"
#include "storage/broker/transactional_write.h"
#include "storage/coordinator/peers.h"
#include "storage/coordinator/sight.h"

namespace weir::coordinator {

class TransactionGate {
 public:
  // Both outlive it.
  TransactionGate(Peers& peers, const broker::Partitions& partitions)
      : peers_(peers), partitions_(partitions) {}

  // As broker::AdmitTransactional. COORDINATOR_NOT_AVAILABLE: nobody could tell in time.
  void Admit(const PartitionId& partition, broker::TransactionalWrite wish,
             Callback<void(Answer<void>)> write);
  // `write` hears within the call where to write it; null: its transaction has ended long ago.
  void Admit(const MarkerWrite& wish, Callback<void(Answer<partition::Partition*>)> write);

  // Its leadership has changed.
  void Review(const PartitionId& partition);

 private:
  using Key = std::pair<PartitionId, ProducerId>;
  struct Waiting {
    broker::TransactionalWrite wish;
    Callback<void(Answer<void>)> write;
    Instant deadline;
  };
  // One producer at one partition.
  struct Lane {
    // For the first of them the coordinator is asked.
    std::deque<Waiting> line;
    // What let its open transaction in.
    std::optional<Sight> opened;
    // Of the markers that came while it was asked.
    std::vector<Sight> ended;
  };

  Answer<partition::Partition*> Led(const PartitionId& id) const;
  // Nothing: the coordinator knows.
  std::optional<Answer<void>> Known(const PartitionId& id,
                                    const records::ProducerLife& producer) const;
  void Serve(const Key& key);
  void Ask(const Key& key);
  void Hear(const Key& key, LeaderEpoch asked_in, const Answer<node::v1::EnlistResponse>& answer);
  bool StillHolds(const Key& key, LeaderEpoch asked_in, const Sight& sight);
  void Pass(const Key& key, Answer<void> may);
  void Tidy(const Key& key);

  Peers& peers_;
  const broker::Partitions& partitions_;
  std::map<Key, Lane> lanes_;
  // The latest in which a coordinator has sent a marker: one of an earlier epoch is deposed.
  std::map<PartitionId, int64_t> coordinator_epochs_;
  Lifetime lifetime_;
};

}  // namespace weir::coordinator
