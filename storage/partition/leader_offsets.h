// SPDX-License-Identifier: Apache-2.0
// What a leader says of its log's offsets; nobody else answers.
#pragma once

#include <optional>

#include "storage/partition/local_replica.h"
#include "storage/partition/outcomes.h"

namespace weir::partition {

// What else may be asked for instead of a time, in Kafka's numbers: the first offset on this
// replica's disk, the last one in the bucket, and the first that is not uploaded yet.
inline constexpr WallTime kEarliestLocal{-4};
inline constexpr WallTime kLatestTiered{-5};
inline constexpr WallTime kEarliestPendingUpload{-6};

class LeaderOffsets {
 public:
  using EpochEndAnswer = Answer<std::optional<log::LeaderEpochs::EpochEnd>>;
  using Found = std::optional<log::TimedOffset>;
  using FoundDone = Callback<void(Answer<Found>)>;

  explicit LeaderOffsets(LocalReplica& replica) : replica_(replica) {}

  // OFFSET_NOT_AVAILABLE until its high watermark is no lower than any that was told before.
  Answer<OffsetsOutcome> All() const;

  // Where `epoch` ends, or the last one before it that wrote; of one that is older than all that is
  // left, where the log begins. Nothing: it is no epoch yet. Whoever has read further than that has
  // read what was cut. OFFSET_NOT_AVAILABLE while the answer is being downloaded from the bucket.
  EpochEndAnswer EndOf(LeaderEpoch epoch) const;
  // The same, but it waits for the bucket.
  void FindEndOf(LeaderEpoch epoch, Callback<void(EpochEndAnswer)> done);

  // The first record at `at` or later that can be read; nothing if there is none. Or
  // log::kLargestTime; or log::kEarliest or one of the above, which are known even while the high
  // watermark is not, or the bucket is down.
  void ForTime(WallTime at, FoundDone done);
  // As in log::Log, in both tiers and up to the high watermark.
  void SkipByTime(WallTime at, Offset from, Callback<void(Answer<Offset>)> done);

 private:
  void SkipInBucket(WallTime at, Offset from, Callback<void(Answer<Offset>)> done);

  bool IsEndInBucket(LeaderEpoch epoch) const;
  EpochEndAnswer FromBucket(LeaderEpoch epoch, const RemoteReader::EpochEndResult& found) const;

  bool HasRemoteRecords() const;
  Found Boundary(WallTime which) const;
  void FindEarliestRemote(FoundDone done);
  void SearchBucket(WallTime at, FoundDone done);
  void SearchDisk(WallTime at, Found remote, FoundDone done);

  LocalReplica& replica_;
  Lifetime lifetime_;
};

}  // namespace weir::partition
