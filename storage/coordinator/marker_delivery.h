// SPDX-License-Identifier: Apache-2.0
// Ends the transactions that one coordinator has decided: brings a marker to each of their
// partitions, until all are committed, and then says that it is complete. One strand.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "storage/coordinator/coordinator.h"
#include "storage/coordinator/peers.h"
#include "storage/coordinator/sight.h"
#include "storage/coordinator/txn/transactions.h"

namespace weir::coordinator {

class MarkerDelivery {
 public:
  // Both outlive it.
  MarkerDelivery(Peers& peers, PartitionId home, Coordinator<txn::Transactions>& coordinator);

 private:
  struct Delivery {
    // Without its partitions.
    node::v1::WriteMarkersRequest request;
    std::set<TopicPartition> left;
    size_t unanswered = 0;
    Duration pause{};
  };

  void Begin(const std::string& id);
  void Send(const std::string& id);
  void SendTo(NodeId leader, const std::string& id, std::vector<TopicPartition> partitions);
  void Complete(const std::string& id);
  void Later(Duration pause, Task0 task);
  bool Leads() const;

  Peers& peers_;
  const PartitionId home_;
  Coordinator<txn::Transactions>& coordinator_;
  // Each has a call or a timer under way, which alone ends it.
  std::map<std::string, Delivery> deliveries_;
  Lifetime lifetime_;
};

}  // namespace weir::coordinator
