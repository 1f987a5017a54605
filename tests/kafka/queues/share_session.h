// SPDX-License-Identifier: Apache-2.0
// A share consumer's session with one node: ShareFetch and ShareAcknowledge. A response that
// Kafka's share consumer would not survive fails a CHECK. The line outlives this. One strand, one
// call at a time.
#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "common/base/error_code.h"
#include "common/host/task.h"
#include "storage/broker/share/delivery.h"
#include "tests/kafka/line.h"
#include "tests/kafka/queues/message.h"

namespace weir::kafka::queues {

// Of both APIs. It adds renewals and the strict acquire mode.
inline constexpr int kShareVersionWithRenewal = 2;

struct ShareSessionConfig {
  std::string group;
  std::string member;
  int version = kShareVersionWithRenewal;
  share::AcquireLimits limits{.records_max = 500, .batch_size = 500, .bytes_max = 1 << 20};
  std::chrono::milliseconds max_wait{100};
};

using Acks = std::map<PartitionId, std::map<Offset, share::AckType>>;

struct AcquiredRecord {
  PartitionId partition;
  Offset offset;
  int16_t delivery_count = 0;
  // Nothing: the offset is a gap.
  std::optional<Message> message;
};

struct ShareReply {
  // For each partition that was acknowledged.
  std::map<PartitionId, ErrorCode> ack_codes;
  std::vector<AcquiredRecord> records;
  // Some partition could not be fetched here, so the metadata may be stale.
  bool has_fetch_error = false;
};

// Each call returns nothing if the session is lost. Its records can then no longer be acknowledged.
class ShareSession {
 public:
  ShareSession(Line& line, ShareSessionConfig config) : line_(line), config_(std::move(config)) {}

  bool is_open() const { return epoch_ > 0; }

  // Opens the session if needed, which cannot be combined with acknowledgements. A fetch that
  // renews a lock acquires nothing.
  host::Task<std::optional<ShareReply>> Fetch(std::set<PartitionId> partitions, Acks acks);
  host::Task<std::optional<ShareReply>> Acknowledge(Acks acks);
  // Also releases what is not acknowledged.
  host::Task<std::optional<ShareReply>> Close(Acks acks);

 private:
  template <class Api>
  host::Task<std::optional<Received<Api>>> Send(typename Api::Request& request);

  Line& line_;
  const ShareSessionConfig config_;
  // Of the next request.
  int32_t epoch_ = 0;
  // The partitions that the node has in the session.
  std::set<PartitionId> partitions_;
};

}  // namespace weir::kafka::queues
