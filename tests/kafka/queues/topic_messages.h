// SPDX-License-Identifier: Apache-2.0
// Writes messages to a topic and reads them back, with their headers and in any compression.
#pragma once

#include <map>
#include <vector>

#include "common/records/batch.h"
#include "tests/kafka/coordinated/agent.h"
#include "tests/kafka/queues/message.h"

namespace weir::kafka::queues {

using coordinated::Agent;
using coordinated::Topic;
using host::Task;

Bytes BatchOf(const std::vector<Message>& messages, WallTime timestamp,
              codec::Compression compression);

// Adds nothing for a transaction marker.
void AddMessagesOf(const records::BatchRun::Batch& batch, std::map<Offset, Message>& messages);

// Retries until the topic of this name has the batch. It is not idempotent, so there may be copies.
Task<void> ProduceBatch(Agent& agent, std::string topic, PartitionIndex partition, Bytes batch);

// Retries until the leader responds.
Task<Offset> FetchLogStart(Agent& agent, std::string topic, PartitionIndex partition);

struct PartitionContents {
  std::map<Offset, Message> messages;
  Offset high_watermark;
};

// Reads from the log start offset to the high watermark, so it may wait for open transactions.
Task<PartitionContents> ReadPartition(Agent& agent, Topic topic, PartitionIndex partition,
                                      bool reads_committed);

}  // namespace weir::kafka::queues
