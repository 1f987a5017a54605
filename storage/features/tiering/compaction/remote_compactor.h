// SPDX-License-Identifier: Apache-2.0
// Compacts the remote logs of the partitions that a shard leads. The shards of a node take turns,
// so the node has one run at a time. One strand.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <optional>

#include "common/host/agreed_clock.h"
#include "common/host/deadline_timer.h"
#include "common/host/host.h"
#include "common/metadata/image.h"
#include "storage/compaction/core/plan.h"
#include "storage/compaction/core/throttle.h"
#include "storage/features/tiering/compaction/compaction_run.h"
#include "storage/features/tiering/core/data_object.h"
#include "storage/features/tiering/remote_log_writer.h"
#include "storage/features/tiering/tasks/task_scope.h"
#include "storage/sharding/turn_queue.h"

namespace weir::tier {

class RemoteCompactor {
 public:
  // What the shard knows of a partition that it leads, and whose topic is compacted.
  struct Led {
    LeaderEpoch epoch;
    compaction::CompactionConfig config;
    Offset clean_everywhere;
  };

  // Whatever it refers to outlives the compactor.
  struct Parts {
    host::Host host;
    const host::AgreedClock& clock;
    std::function<const metadata::Image&()> image;
    // Nothing for any other partition, and while the cluster may not write to the bucket.
    std::function<std::optional<Led>(const PartitionId&)> find;
    RemoteLogWriter& writer;
    Status& status;
    size_t map_bytes = 0;
    // It merges objects up to this size.
    int64_t object_bytes = kObjectBytesMax;
    // Read and written together; 0 is unlimited.
    uint64_t bytes_per_second = 0;
    // Between two searches for work, unless the loss window is very short.
    Duration pause{};
  };

  explicit RemoteCompactor(Parts parts);

  // Makes it wait for a turn before each run.
  void Share(std::shared_ptr<sharding::TurnQueue> turns) { turns_ = std::move(turns); }

  // With each new image. Abandons the run if its partition has changed hands or is not tiered.
  void ImageChanged();

 private:
  struct Postponement {
    Instant not_before;
    Duration backoff{};
    // As in CompactionReport.
    Offset awaited_limit;
  };
  struct Running {
    explicit Running(host::Host host) : scope(host) {}

    PartitionId id;
    LeaderEpoch epoch;
    sharding::TurnQueue::Turn turn;
    std::unique_ptr<Rewrite> rewrite;
    TaskScope scope;
  };

  void Search();
  bool MayBeDue(const PartitionId& id, const metadata::RemoteLog& remote) const;
  bool WillRetry(const PartitionId& id) const;
  void Begin(const PartitionId& id, sharding::TurnQueue::Turn turn);
  void Ended(const Result<CompactionReport>& report);
  void Postpone(const PartitionId& id, Duration longest);
  void ContinueSearch();
  Duration Pause() const;

  const Parts parts_;
  compaction::Throttle throttle_;
  std::shared_ptr<sharding::TurnQueue> turns_;
  // Of the partitions whose last attempt failed or found nothing to do.
  std::map<PartitionId, Postponement> postponed_;
  // The search goes on after this one, so that each partition gets its turn.
  std::optional<PartitionId> searched_;
  bool is_started_ = false;
  std::unique_ptr<Running> running_;
  host::DeadlineTimer timer_;
  Lifetime lifetime_;
};

}  // namespace weir::tier
