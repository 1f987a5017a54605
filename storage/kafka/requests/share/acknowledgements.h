// SPDX-License-Identifier: Apache-2.0
// The acknowledgements of a ShareAcknowledge request, or those that a ShareFetch request carries.
// They do not point into the request. On the strand of the connection.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <span>
#include <vector>

#include "common/base/callback.h"
#include "common/base/error_code.h"
#include "common/base/ids.h"
#include "storage/broker/share/share_partitions.h"
#include "storage/kafka/requests/share/session_requests.h"

namespace weir::kafka {

class Acknowledgements {
 public:
  using Results = std::map<PartitionId, Answer<void>>;

  // Only a request with is_renew_ack may renew locks.
  explicit Acknowledgements(bool may_renew) : may_renew_(may_renew) {}

  // For either API's partition. If a request names one twice, its batches count as one list.
  template <class Partition>
  void Add(const Uuid& topic_id, const Partition& partition) {
    Ranges& ranges = partitions_[{TopicId(topic_id), PartitionIndex(partition.partition_index)}];
    for (const auto& batch : partition.acknowledgement_batches) {
      Append(Offset(batch.first_offset), Offset(batch.last_offset), batch.acknowledge_types,
             ranges);
    }
  }

  bool empty() const { return partitions_.empty(); }
  // Of memory, until the results have been sent.
  size_t bytes() const;

  // They take effect before any later call of `partitions`. `done` comes when all are durable or
  // have failed, perhaps within the call.
  void Apply(share::SharePartitions& partitions, ShareSessions::Session& session,
             ReadablePartitions& readable, Callback<void(Results)> done) &&;

 private:
  using Ranges = Answer<std::vector<share::AckRange>>;

  void Append(Offset first, Offset last, std::span<const int8_t> types, Ranges& ranges) const;

  bool may_renew_;
  std::map<PartitionId, Ranges> partitions_;
};

}  // namespace weir::kafka
