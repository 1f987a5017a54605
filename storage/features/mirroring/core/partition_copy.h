// SPDX-License-Identifier: Apache-2.0
// Decides what the leader of a mirrored partition does with what it has fetched
// (docs/design/mirroring.md). The log's end is its only position, so a new leader needs no state.
// Pure.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <variant>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/ids.h"
#include "common/base/time.h"
#include "common/metadata/mirror.h"
#include "common/records/marker.h"
#include "storage/features/mirroring/core/inspection.h"
#include "storage/features/mirroring/core/problem.h"
#include "storage/features/mirroring/core/recovery_point.h"

namespace weir::mirror {

struct LocalLog {
  Offset end;
  LeaderEpoch leader_epoch;
  // Of its last batch.
  LeaderEpoch last_epoch = kNoLeaderEpoch;
  // Ascending.
  std::vector<records::ProducerLife> open_transactions = {};
  // Of its last segment.
  WallTime largest_timestamp{INT64_MAX};
};

struct CopyRules {
  bool skips_expired = false;
  // Of the copy. The source may compact although this is false.
  bool is_compacted = false;
  int64_t delete_retention_ms = INT64_MAX;
  // The mirror has created the topic, and the metadata does not know that it was ever complete.
  bool never_caught_up = false;
  metadata::MirroredPartition stored = {};
  WallTime mirrored_since = {};
};

// Each of these is a run of batches, in the order in which they are appended.
struct Append {
  std::vector<Bytes> runs;
};
// The controller must first raise the partition's epoch above this one.
struct RaiseEpoch {
  LeaderEpoch source_epoch;
};
// The controller must first record that these offsets are lost.
struct Skip {
  Offset start;
  Offset end;
};
using Step = std::variant<Append, RaiseEpoch, Skip, Problem>;

class PartitionCopy {
 public:
  // It is above the log's end if the source has deleted what would come next.
  Offset FetchOffset(Offset log_end) const { return std::max(log_end, source_start_); }
  Offset source_start() const { return source_start_; }
  void SetSourceStart(Offset start) { source_start_ = start; }

  RecoveryPoint& recovery_point() { return recovery_point_; }
  const RecoveryPoint& recovery_point() const { return recovery_point_; }
  // The source's offsets above `high_watermark`, if it has told its own.
  std::optional<int64_t> Lag(Offset high_watermark) const;

  // An empty log cannot tell a new leader that its first copy is over, so the metadata must: as an
  // empty gap at offset 0. The copy has not caught up before that is stored.
  bool MustRecordEmptySource(const CopyRules& rules) const {
    return saw_empty_source_ && rules.stored.gap_at == WallTime{};
  }

  // `inspection` is of a fetch that was sent at `sent_at`, with the log as it is now.
  Step Decide(const Inspection& inspection, const SourceLog& source, const LocalLog& log,
              const CopyRules& rules, WallTime sent_at);

 private:
  bool IsFirstCopy(const LocalLog& log, const CopyRules& rules) const;
  bool MaySkipExpired(const CopyRules& rules) const;
  std::optional<Problem> CheckCompaction(const LocalLog& log, const CopyRules& rules,
                                         WallTime now) const;

  Offset source_start_;
  // The log is empty, and so was the source's. Whatever that deletes from then on is a loss.
  bool saw_empty_source_ = false;
  bool began_empty_ = false;
  // Where the batch began that was not appended last time, because nothing confirmed its offset.
  std::optional<Offset> unconfirmed_;
  // The least delete.retention.ms since that recovery point. Raising it brings nothing back.
  int64_t least_retention_ms_ = INT64_MAX;
  WallTime least_retention_since_;
  RecoveryPoint recovery_point_;
};

}  // namespace weir::mirror
