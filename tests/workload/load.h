// SPDX-License-Identifier: Apache-2.0
// Clients whose only job is to keep disks busy. Nobody judges their records.
#pragma once

#include <cstddef>
#include <memory>
#include <string>

#include "client/driver/consumer.h"
#include "client/driver/producer.h"
#include "tests/cluster/cluster.h"

namespace weir::workload {

// Writes large records as fast as the cluster takes them, up to a rate.
class Flooding {
 public:
  // The cluster outlives this.
  Flooding(cluster::Cluster& cluster, std::string topic, size_t bytes_per_second, int acks);

  size_t acknowledged() const { return acknowledged_; }

 private:
  void SendNext();

  const host::Host host_;
  const std::string topic_;
  const size_t bytes_per_second_;
  size_t acknowledged_ = 0;
  client::Producer producer_;
  Lifetime lifetime_;
};

// Reads a topic from its start to its end, again and again.
class Rereading {
 public:
  // The cluster outlives this.
  Rereading(cluster::Cluster& cluster, std::string topic);

  size_t records() const { return records_; }

 private:
  void Begin();

  cluster::Cluster& cluster_;
  const std::string topic_;
  size_t records_ = 0;
  std::unique_ptr<client::Consumer> consumer_;
  Lifetime lifetime_;
};

}  // namespace weir::workload
