// SPDX-License-Identifier: Apache-2.0
// What clients ask the coordinator of a share group. An error code that Kafka's share consumer
// would not survive fails a CHECK. The agent outlives every call. One strand.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>

#include "tests/kafka/coordinated/agent.h"

namespace weir::kafka::queues {

// Subscribes to one topic. It sends heartbeats only when it is polled, one call at a time.
class ShareMember {
 public:
  ShareMember(coordinated::Agent& agent, std::string group, std::string topic);

  // Joins, or sends a heartbeat, if it is time.
  host::Task<void> Poll();
  host::Task<void> Leave();

  const std::string& id() const { return id_; }
  const std::set<PartitionId>& assigned() const { return assigned_; }

 private:
  host::Task<void> SendHeartbeat();

  coordinated::Agent& agent_;
  const std::string group_;
  const std::string topic_;
  const std::string id_;
  int32_t epoch_ = 0;
  // After any failure, the next heartbeat repeats the subscription.
  bool is_subscription_known_ = false;
  std::set<PartitionId> assigned_;
  Instant next_heartbeat_;
};

struct ShareProgress {
  Offset start_offset;
  int64_t lag = 0;
};

// These make one attempt.
host::Task<std::optional<ShareProgress>> DescribeShareOffset(coordinated::Agent& agent,
                                                             std::string group, std::string topic,
                                                             PartitionIndex partition);
// Fails while the group has members.
host::Task<bool> AlterShareOffsets(coordinated::Agent& agent, std::string group, std::string topic,
                                   std::map<PartitionId, Offset> start_offsets);

}  // namespace weir::kafka::queues
