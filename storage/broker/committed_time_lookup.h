// SPDX-License-Identifier: Apache-2.0
// Looks up a time for Weir's own commands. Unlike Kafka's ListOffsets, it passes over transaction
// markers and aborted records. From the last stable offset on every record counts, because it may
// still be committed. On the strand of its KeptRecords.
#pragma once

#include <map>
#include <optional>

#include "common/base/callback.h"
#include "common/base/error_code.h"
#include "common/base/ids.h"
#include "common/host/task.h"
#include "storage/log/log.h"
#include "storage/partition/outcomes.h"

namespace weir::broker {

class KeptRecords;

class CommittedTimeLookup {
 public:
  using Found = Answer<std::optional<log::TimedOffset>>;

  // `records` outlives it.
  explicit CommittedTimeLookup(KeptRecords& records) : records_(records) {}

  // The first record with a timestamp of `at` or later, if there is one. Markers have the time of
  // their commit, so the time index may exclude nothing. After two seconds the lookup then fails
  // with OFFSET_NOT_AVAILABLE, and the next one continues where it stopped.
  host::Task<Found> Find(PartitionId id, WallTime at);

 private:
  // No record below `next` has a timestamp of `at` or later.
  struct Progress {
    LeaderEpoch epoch;
    WallTime at;
    Offset next;
  };

  template <class T, class Start>
  auto Await(Start start);

  Offset StartOf(const PartitionId& id, WallTime at, const partition::OffsetsOutcome& ends) const;
  // Searches one read from `from` on, and moves `from` past what it has excluded.
  host::Task<Found> Step(PartitionId id, WallTime at, const partition::OffsetsOutcome& ends,
                         Offset& from);

  KeptRecords& records_;
  std::map<PartitionId, Progress> progress_;
  Lifetime lifetime_;
};

}  // namespace weir::broker
