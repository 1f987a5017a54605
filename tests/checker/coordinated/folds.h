// SPDX-License-Identifier: Apache-2.0
// What each replica of an internal topic has in memory equals a fresh fold of its log as it is now,
// after whatever was cut, compacted, or decided and lost. Every second each log is read from its
// beginning, which takes events of the world. The cluster outlives this.
#pragma once

#include <set>
#include <string>

#include "common/host/task.h"
#include "tests/checker/findings.h"
#include "tests/cluster/cluster.h"

namespace weir::checker {

class Folds {
 public:
  explicit Folds(cluster::Cluster& cluster) : cluster_(cluster) { LookOnAndOn(); }

  // Of a cluster that has healed: runs the world until each replica is compared once more.
  void LookInFull();
  const Findings& findings() const { return findings_; }

 private:
  struct Replica {
    std::string node;
    std::string topic;
    PartitionId id;
    auto operator<=>(const Replica&) const = default;
  };

  std::set<Replica> Replicas();
  void LookOnAndOn();
  void Look(const Replica& replica);
  // It gives up where the log cannot be read, or the coordinator is behind it.
  template <class State, class Find>
  host::Task<void> Compare(Replica replica, Find find);

  cluster::Cluster& cluster_;
  Findings findings_;
  std::set<Replica> uncompared_;
  Lifetime lifetime_;
};

}  // namespace weir::checker
