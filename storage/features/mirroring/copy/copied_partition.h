// SPDX-License-Identifier: Apache-2.0
// A read-only partition that this shard leads. It carries out what CopyControl and PartitionCopy
// decide, and the leader's part of a truncation and of a promotion. One strand.
#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "proto/node/mirroring.pb.h"
#include "storage/features/mirroring/copy/finding_queue.h"
#include "storage/features/mirroring/core/copy_control.h"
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
  const Uuid& source_id() const { return topic().source_id; }
  bool is_compacted() const { return rules_.is_compacted; }
  bool is_promoting() const { return topic().phase == metadata::MirrorPhase::kPromoting; }
  // As far as the metadata is concerned.
  bool is_copying() const { return control_.is_copying(); }

  // Reads the metadata again, and does what is due. With `is_changed`, it tries again at once.
  void Review(bool is_changed);
  // Returns whether its followers had held it back, and no longer do.
  bool HighWatermarkRaised(Offset high_watermark);

  // It may be fetched from then on. Never: something else must happen first.
  Instant ready_at() const { return control_.ready_at(); }
  bool awaits_followers() const { return control_.awaits_followers(); }
  bool is_behind() const { return is_copying() && copy_.recovery_point().is_behind(); }
  // When it last got a batch.
  Instant served_at() const { return control_.served_at(); }
  // Nothing if the log cannot be appended to now.
  std::optional<Position> position() const;
  // Calls `agrees` unless the partition has diverged, or its log cannot be read now.
  void CompareLastBatch(const Position& from, std::string source_header, Callback<void()> agrees);

  void Take(const Position& from, const Inspection& inspection, const SourceLog& source,
            WallTime sent_at, const std::shared_ptr<const void>& memory);
  // As in RecoveryPoint.
  void ConfirmLeader(LeaderEpoch epoch, WallTime time) {
    copy_.recovery_point().ConfirmLeader(epoch, time);
  }
  // Drops a fetch. Its records still count as lag, and so in the loss that a failover names.
  void Postpone(const SourceLog& source, WallTime sent_at, Problem problem);
  // The source has refused the fetch offset, and has these offsets.
  void OutOfRange(const Position& from, Offset source_start, Offset source_end);
  void Diverged(const Position& from, const std::string& message);
  void Fail(Problem problem);

  std::optional<admin::v1::MirrorProblem> DescribeProblem() const;
  node::v1::CopyStatus Status() const;

 private:
  const metadata::MirroredTopic& topic() const { return control_.assignment().topic; }
  LeaderEpoch leader_epoch() const { return control_.assignment().leader_epoch; }
  // Null unless it leads in the image's epoch, with a log that takes appends.
  partition::Partition* Led() const;
  bool IsAt(const Position& from) const;
  void ReviewTruncation(const partition::Partition& led);
  void Seal(partition::Partition& led);
  void CountAborts(const partition::Partition& led);
  void FollowLogStart(partition::Partition& led);
  void AdvanceRecoveryPoint(Offset high_watermark);
  void AppendRuns(partition::Partition& led, const Append& append,
                  const std::shared_ptr<const void>& memory);
  void RecordGap(const partition::Partition& led, const Skip& gap);
  void ReportDivergence();
  void AwaitController(Finding finding, const std::string& purpose);
  std::optional<Problem> CurrentProblem() const;

  const Link& link_;
  const storage::ShardCore& core_;
  FindingQueue& findings_;
  const PartitionId id_;
  const kafka::client::TopicPartition name_;

  // From the image, as of the last Review.
  CopyRules rules_;
  CopyControl control_;
  PartitionCopy copy_;
  Instant report_empty_at_;
  // The source's log start offset when the first batch was copied, until this log begins there.
  Offset first_start_;
  bool is_deleting_ = false;
  bool is_paused_ = false;
  WallTime resumed_at_ = {};
  Lifetime lifetime_;
};

}  // namespace weir::mirror
