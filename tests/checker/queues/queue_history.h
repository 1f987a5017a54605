// SPDX-License-Identifier: Apache-2.0
// Everything that the producers and consumers of one share group sent and received. Values. All
// instants are of the clients' clock, which no fault touches.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <vector>

#include "common/base/ids.h"
#include "common/base/time.h"
#include "common/metadata/share_config.h"
#include "storage/broker/share/delivery.h"
#include "tests/kafka/queues/message.h"

namespace weir::checker {

using kafka::queues::Message;

struct SentRecord {
  Message message;
  // According to its headers.
  Instant due;
  // When its producer asked to commit it. For a record outside a transaction, when it was sent.
  Instant commit_requested = Instant::Never();
};

// One request to the leader of a partition.
struct ShareExchange {
  Instant sent;
  Instant received = Instant::Never();
  // The node served it in one of these leader epochs.
  LeaderEpoch epoch_min;
  LeaderEpoch epoch_max = LeaderEpoch::Max();
};

struct Acknowledgement {
  // Any failure but INVALID_RECORD_STATE leaves the outcome unknown.
  enum class Outcome : uint8_t { kUnknown, kConfirmed, kRefused };

  share::AckType type = share::AckType::kAccept;
  ShareExchange exchange;
  Outcome outcome = Outcome::kUnknown;
};

struct ShareDelivery {
  PartitionId partition;
  Offset offset;
  Message message;
  int16_t count = 1;
  // How many offset resets came before its member started.
  size_t round = 0;
  // An index into `QueueHistory::sessions_alive_at`.
  size_t session = 0;
  ShareExchange fetch;
  // How far the servers' wall clocks have been from each other and from the clients' so far.
  Duration clock_skew{};
  // Renewals, and at most one other at the end.
  std::vector<Acknowledgement> acknowledgements;
};

// A partition after the group has caught up.
struct DrainedPartition {
  // What is left in the log, read with the group's isolation level.
  std::map<Offset, Message> records;
  Offset start_offset;
  // A vanished producer's last batch may still commit after this.
  Instant read_at = Instant::Never();
};

struct QueueHistory {
  std::string group;
  std::string topic;
  metadata::ShareGroupConfig config;
  // Neither retention nor compaction removes records from the topic.
  bool keeps_records = true;

  // By value, which is unique.
  std::map<std::string, SentRecord> sent;
  std::deque<ShareDelivery> deliveries;
  // For each share session, when its last successful request was sent.
  std::vector<Instant> sessions_alive_at;
  // Each of these may have acquired records that no member saw.
  std::map<PartitionId, int> unanswered_fetches;
  // The new start offsets of each reset.
  std::vector<std::map<PartitionId, Offset>> resets;

  // These stay empty if the group never caught up.
  std::map<PartitionId, DrainedPartition> drained;
  std::vector<Message> dead_letters;
  Instant drained_at;
};

}  // namespace weir::checker
