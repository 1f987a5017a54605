// SPDX-License-Identifier: Apache-2.0
// A read-only partition that this shard leads. It carries out what PartitionCopy decides, and the
// leader's part of a truncation and of a promotion. One strand.
#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "common/base/backoff.h"
#include "common/collections/compact_queue.h"
#include "proto/node/mirroring.pb.h"
#include "storage/features/mirroring/copy/finding_queue.h"
#include "storage/features/mirroring/core/partition_copy.h"
#include "storage/features/mirroring/link/link.h"

namespace weir::mirror {

class CopiedPartition {
 public:
  // Where a fetch began. Its response is dropped if the log has changed since.
  struct Position {
    LeaderEpoch leader_epoch;
    Offset log_end;
    LeaderEpoch last_epoch;
    Offset fetch_offset;
  };

  // `link` and `findings` outlive it.
  CopiedPartition(const Link& link, FindingQueue& findings, const PartitionId& id);

  const PartitionId& id() const { return id_; }
  const kafka::client::TopicPartition& name() const { return name_; }
  const Uuid& source_id() const { return topic_.source_id; }
  bool is_promoting() const { return topic_.phase == metadata::MirrorPhase::kPromoting; }
  // As far as the metadata is concerned.
  bool is_copying() const { return is_copying_; }

  // Reads the metadata again, and does what is due. With `is_changed`, it tries again at once.
  void Review(bool is_changed);
  // Returns whether its followers had held it back, and no longer do.
  bool HighWatermarkRaised(Offset high_watermark);

  // It may be fetched from then on. Never: something else must happen first.
  Instant ready_at() const;
  bool awaits_followers() const;
  bool is_behind() const { return is_copying_ && copy_.recovery_point().is_behind(); }
  // When it last got a batch.
  Instant served_at() const { return served_at_; }
  // Nothing if the log cannot be appended to now.
  std::optional<Position> position() const;

  void Take(const Position& from, const Inspection& inspection, const SourceLog& source,
            WallTime sent_at, const std::shared_ptr<const void>& memory);
  // The source has refused the fetch offset, and has these offsets.
  void OutOfRange(const Position& from, Offset source_start, Offset source_end);
  void Diverged(const Position& from, const std::string& message);
  void Fail(Problem problem);

  std::optional<admin::v1::MirrorProblem> DescribeProblem() const;
  node::v1::CopyStatus Status() const;

 private:
  // Null unless it leads in the image's epoch, with a log that takes appends.
  partition::Partition* Led() const;
  bool IsAt(const Position& from) const;
  void ReviewTruncation(const partition::Partition& led);
  void Seal(partition::Partition& led);
  void CountAborts();
  void FollowLogStart(partition::Partition& led);
  void AdvanceRecoveryPoint(Offset high_watermark);
  void AppendRuns(partition::Partition& led, const Append& append,
                  const std::shared_ptr<const void>& memory);
  void ReportDivergence();
  void AwaitController(Finding finding, const std::string& purpose);
  std::optional<Problem> CurrentProblem() const;

  const Link& link_;
  const storage::ShardCore& core_;
  FindingQueue& findings_;
  const PartitionId id_;
  const kafka::client::TopicPartition name_;

  // From the image, as of the last Review.
  LeaderEpoch leader_epoch_ = kNoLeaderEpoch;
  metadata::MirroredTopic topic_;
  CopyRules rules_;
  bool is_copying_ = false;

  PartitionCopy copy_;
  Backoff<Problem> trouble_;
  Instant retry_at_;
  Instant served_at_;
  Instant untroubled_at_;
  Instant report_empty_at_;
  // In this leader epoch, whether or not the controller has stored it yet.
  bool has_diverged_ = false;
  // The end and the size of each append that is not committed.
  CompactQueue<std::pair<Offset, size_t>> uncommitted_;
  size_t uncommitted_bytes_ = 0;
  // The source's log start offset when the first batch was copied, until this log begins there.
  Offset first_start_;
  bool is_deleting_ = false;
  // Where this leader's sealing batches end.
  std::optional<Offset> sealed_end_;
  // Of the transactions that sealing has aborted. It is set once all of that is committed.
  std::optional<int32_t> aborted_count_;
  bool is_counting_ = false;
  Lifetime lifetime_;
};

}  // namespace weir::mirror
