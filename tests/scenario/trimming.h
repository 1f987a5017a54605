// SPDX-License-Identifier: Apache-2.0
// An operator who calls DeleteRecords on a topic without tiering, and tells its history so.
#pragma once

#include <map>
#include <string>
#include <utility>

#include "common/base/callback.h"
#include "common/base/ids.h"
#include "common/base/time.h"
#include "tests/checker/history.h"
#include "tests/cluster/cluster.h"

namespace weir::scenario {

class Trimming {
 public:
  // The cluster and the history outlive this. It trims until it is destroyed.
  Trimming(cluster::Cluster& cluster, std::string topic, Duration interval,
           checker::History& history)
      : cluster_(cluster), topic_(std::move(topic)), interval_(interval), history_(history) {
    Tick();
  }

 private:
  void Tick();
  void Trim(PartitionIndex partition, Offset end);

  cluster::Cluster& cluster_;
  const std::string topic_;
  const Duration interval_;
  checker::History& history_;
  std::map<PartitionIndex, Offset> starts_;
  Lifetime lifetime_;
};

}  // namespace weir::scenario
