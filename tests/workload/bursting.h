// SPDX-License-Identifier: Apache-2.0
// A Kafka producer as librdkafka is by default: not idempotent, and with no limit on requests in
// flight. It sends bursts of one-record requests, so their order rests on the connection alone.
#pragma once

#include <map>
#include <string>

#include "tests/checker/history.h"
#include "tests/cluster/cluster.h"
#include "tests/kafka/routing.h"

namespace weir::workload {

struct BurstShape {
  std::string topic;
  int requests = 2000;
  // From the last response of a burst to the start of the next one.
  Duration pause = std::chrono::seconds(1);
};

class Bursting {
 public:
  // Both outlive this.
  Bursting(cluster::Cluster& cluster, BurstShape shape, checker::History& history);

  void Begin();
  void End() { has_ended_ = true; }
  bool idle() const { return in_flight_ == 0; }

 private:
  // A burst has a key of its own: Kafka promises no order from one connection to the next.
  struct Burst {
    std::string key;
    int32_t partition = 0;
    NodeId leader;
    int version = 0;
    int sent = 0;
    bool has_failed = false;
  };

  void After(Duration delay, void (Bursting::*step)());
  void StartBurst();
  void SendSome();
  void Send(const checker::Written& record);

  host::Host host_;
  const BurstShape shape_;
  checker::History& history_;
  kafka::Routing routing_;
  Burst burst_;
  int bursts_ = 0;
  int in_flight_ = 0;
  bool has_ended_ = false;
  Lifetime lifetime_;
};

}  // namespace weir::workload
