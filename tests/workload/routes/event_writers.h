// SPDX-License-Identifier: Apache-2.0
// Writes events for a route to sort: JSON of several kinds and some that is none, with and without
// keys, compressed or not, plainly and in transactions that commit or abort. One strand.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "client/driver/producer.h"
#include "tests/cluster/cluster.h"
#include "tests/kafka/coordinated/agent.h"

namespace weir::workload {

class EventWriters {
 public:
  // `rate` counts the plain records in a second. The cluster outlives it.
  EventWriters(cluster::Cluster& cluster, kafka::coordinated::Topic topic, int rate,
               int transactors);

  void End() { has_ended_ = true; }
  // After End: nothing more can be written or committed.
  bool idle() const { return running_ == 0 && producer_.idle(); }
  size_t sent() const { return static_cast<size_t>(last_id_); }

 private:
  using Agent = kafka::coordinated::Agent;

  client::Record DrawEvent(Agent& agent);
  Bytes DrawBatch(Agent& agent);
  host::Task<void> WritePlainly(Agent* agent, int rate);
  host::Task<void> WriteTransactions(Agent* agent, std::string id);

  const kafka::coordinated::Topic topic_;
  client::Producer producer_;
  int64_t last_id_ = 0;
  int running_ = 0;
  bool has_ended_ = false;
  std::vector<std::unique_ptr<Agent>> agents_;
};

}  // namespace weir::workload
