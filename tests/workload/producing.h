// SPDX-License-Identifier: Apache-2.0
// A producer that writes numbered records under a few keys, at a steady rate, and notes in a
// history what it sent and what it was told.
#pragma once

#include <map>
#include <memory>
#include <string>

#include "client/driver/producer.h"
#include "tests/checker/history.h"
#include "tests/cluster/cluster.h"
#include "tests/kafka/producer.h"

namespace weir::workload {

struct ProducingShape {
  std::string topic;
  int keys = 8;
  // What their names begin with: each of several that write to one topic has keys of its own.
  std::string key_prefix = "key-";
  // Records a second.
  int rate = 200;
  int acks = -1;
  // Over Kafka's protocol, as its own clients do it; always with `acks` of all.
  bool speaks_kafka = false;
};

class Producing {
 public:
  // All outlive this.
  Producing(cluster::Cluster& cluster, client::Routing& routing, ProducingShape shape,
            checker::History& history);

  void Begin();
  // Sends no more; what is under way is still settled.
  void End() { ended_ = true; }
  bool idle() const { return producer_ ? producer_->idle() : kafka_producer_->idle(); }

  // The record that has waited longest; empty if none waits.
  std::string OldestPending() const;

  const checker::History& history() const { return history_; }
  size_t failed() const { return failed_; }
  // Why a record was given up last; empty if none was.
  const std::string& failure() const { return failure_; }
  // The longest time without an acknowledgement while something was waiting for one.
  Duration longest_pause() const { return longest_pause_; }

 private:
  void SendNext();
  bool Send(client::Record record);
  void Settled(const client::effect::Settled& settled);

  host::Host host_;
  const ProducingShape shape_;
  checker::History& history_;
  // One of the two.
  std::unique_ptr<client::Producer> producer_;
  std::unique_ptr<kafka::Producer> kafka_producer_;
  std::map<uint64_t, checker::Written> under_way_;
  std::map<std::string, int64_t> next_number_;
  uint64_t next_tag_ = 1;
  bool ended_ = false;
  size_t failed_ = 0;
  std::string failure_;
  Instant last_settled_;
  Duration longest_pause_{};
  Lifetime lifetime_;
};

}  // namespace weir::workload
