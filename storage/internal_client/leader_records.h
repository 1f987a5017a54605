// SPDX-License-Identifier: Apache-2.0
// The partitions that this node leads, for coroutines that serve an InternalClient. They read and
// write as a consumer or a producer does, within the same memory budgets. One strand.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

#include "common/base/error_code.h"
#include "common/host/host.h"
#include "common/host/task.h"
#include "proto/admin/records.pb.h"
#include "storage/broker/records.h"

namespace weir::storage {

// How long a leader waits for its followers or for memory. Its caller waits a little longer.
inline constexpr Duration kLeaderTimeout = std::chrono::seconds(10);

admin::v1::PartitionError PartitionErrorOf(int32_t partition, const Refusal& refusal);

// An id that is not valid becomes one that no topic has.
PartitionId PartitionIdOf(const std::string& topic_id, int32_t partition);

// Its coroutines borrow it.
class LeaderRecords {
 public:
  // Both outlive it.
  LeaderRecords(host::Strand& strand, broker::Records& records)
      : strand_(&strand), records_(&records) {}

  host::Task<Answer<partition::OffsetsOutcome>> Offsets(PartitionId id) const;
  // As in broker::CommittedTimeLookup.
  host::Task<Answer<Offset>> OffsetForTime(PartitionId id, WallTime time, Offset if_none) const;
  // As in partition::LeaderOffsets.
  host::Task<Answer<Offset>> SkipByTime(PartitionId id, WallTime time, Offset from) const;
  // The log start offset if `rules` applied below `limit`. Nothing where the bucket decides that.
  host::Task<std::optional<Offset>> StartUnder(PartitionId id, log::RetentionRules rules,
                                               Offset limit, WallTime now) const;
  host::Task<Answer<partition::FetchOutcome>> Fetch(broker::FetchCommand command) const;
  // It is left out of the traffic counters, so that watching a group does not show up as
  // consumption.
  host::Task<Answer<partition::FetchOutcome>> FetchUncounted(broker::FetchCommand command) const;
  host::Task<partition::AppendAnswer> Append(broker::AppendCommand command) const;
  host::Task<Answer<Offset>> DeleteBefore(PartitionId id, Offset before) const;

 private:
  template <class T, class Start>
  auto Await(Start start) const;

  host::Strand* strand_;
  broker::Records* records_;
};

}  // namespace weir::storage
