// SPDX-License-Identifier: Apache-2.0
// What a replica shows to whoever reads: a leader what is committed; a follower that is in sync, as
// much of that as it has been told.
#pragma once

#include <optional>

#include "storage/partition/local_replica.h"
#include "storage/partition/outcomes.h"

namespace weir::partition {

class Readable {
 public:
  explicit Readable(const LocalReplica& replica) : replica_(replica) {}

  // It leads, or it follows and may show what it has.
  bool MayShow() const;
  // What may be shown ends there.
  Offset end(Isolation isolation) const;
  // Whether a repair will move the last stable offset. A reader must not take it for the end until
  // then, because compaction may have removed records in favour of those beyond it.
  bool AwaitsStableEnd() const {
    return replica_.log->transactions().has_any() && replica_.log->awaits_producer_state();
  }
  // The records at `offset` are only in the bucket, and this node can read them there.
  bool IsRemote(Offset offset) const;
  // Whether a read from `offset` has something to answer without waiting for records or for the
  // bucket. Starts the download of records that are only there.
  bool Prepare(Offset offset, Isolation isolation) const;
  // Why a read from `offset` is not answered here.
  std::optional<Refusal> WhyNot(ReadFrom from, Offset offset, Isolation isolation) const;
  // The same, wherever it begins.
  std::optional<Refusal> WhyNot(ReadFrom from) const;

 private:
  std::optional<Refusal> WhyNotBelowLocalStart(Offset offset) const;

  const LocalReplica& replica_;
};

}  // namespace weir::partition
