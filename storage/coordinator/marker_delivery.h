// SPDX-License-Identifier: Apache-2.0
// Ends the transactions that one coordinator has decided: brings a marker to each of their
// partitions, until all are committed, and then says that it is complete. One strand.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "storage/coordinator/coordinator.h"
#include "storage/coordinator/peers.h"
#include "storage/coordinator/sight.h"
#include "storage/coordinator/txn/transactions.h"

namespace weir::coordinator {

struct PauseRequest {
  uint64_t id = 0;
  Duration lease{};
  // It does not wait for a partition that has already failed to take its marker.
  bool is_partial = false;
};

// Gets the partitions for which a partial pause has not waited.
using PauseCallback = Callback<void(Answer<std::set<PartitionId>>)>;

class MarkerDelivery {
 public:
  // Both outlive it.
  MarkerDelivery(Peers& peers, PartitionId home, Coordinator<txn::Transactions>& coordinator);

  // Withholds the markers of later commits for at most `lease`. `done` comes when the earlier ones
  // are in all partitions that a restore brings back, so no transaction is half committed there.
  // Without a lease it withholds nothing, and only waits for those for a second.
  void Pause(PauseRequest request, PauseCallback done);
  // Returns whether that pause has lasted until now.
  bool Resume(uint64_t id);
  // Calls `respond` once no pause withholds the markers of that transactional id. A restore aborts
  // such a transaction, so its producer must not act on the commit before then.
  void AfterPause(const std::string& id, Task0 respond);
  // Ends any pause. It is destroyed next.
  void Stop();

 private:
  struct Delivery {
    // Without its partitions.
    node::v1::WriteMarkersRequest request;
    std::set<TopicPartition> left;
    size_t unanswered = 0;
    Duration pause{};
  };

  struct CommitPause {
    uint64_t id = 0;
    int64_t epoch = 0;
    bool withholds = false;
    bool is_partial = false;
    // Empty once it has been called.
    PauseCallback drained;
    // The transactional ids whose markers it waits for, and those that wait for it.
    std::set<std::string> awaited;
    std::set<std::string> withheld;
    std::set<PartitionId> unmarked;
    std::vector<Task0> responses;
  };

  bool IsPaused() const;
  void CheckDrained();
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
  std::optional<CommitPause> pause_;
  Lifetime lifetime_;
};

}  // namespace weir::coordinator
