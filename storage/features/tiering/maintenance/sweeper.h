// SPDX-License-Identifier: Apache-2.0
// Deletes what no kept backup references, and what no later commit can. It remembers what it has
// swept, so that a round costs requests only for the partitions that changed. One strand.
#pragma once

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "common/host/task.h"
#include "common/metadata/image.h"
#include "storage/features/tiering/maintenance/core/garbage.h"
#include "storage/features/tiering/maintenance/deletion_queue.h"
#include "storage/features/tiering/maintenance/partition_sweep.h"
#include "storage/features/tiering/tasks/task_scope.h"

namespace weir::tier {

struct SweepRound {
  // The backup has this image or a later one.
  metadata::Image image;
  // The topics that had a folder before `image` was the controller's latest. One that the image
  // lacks was deleted, so no later backup has it either.
  std::vector<TopicId> topics;
  // No backup that stays has an older version of a remote log. Nothing is deleted of a partition
  // that it lacks.
  metadata::Image kept = {};
  // The keys of the backups that go, and those of their tails.
  std::vector<std::string> older_backups = {};
  std::vector<std::string> older_tails = {};
  Duration listing_interval{};
};

host::Task<Result<std::vector<TopicId>>> ListTopicFolders(host::ObjectStore& store,
                                                          ClusterId origin);

class Sweeper {
 public:
  Sweeper(VerifyClaim verify, ReportSuspect report)
      : verify_(std::move(verify)), report_(std::move(report)) {}

  // One round at a time, and `scope` ends no later than the sweeper. A partition that fails does
  // not stop the others; the result is the first failure.
  host::Task<Result<void>> Sweep(TaskScope& scope, SweepRound round);

 private:
  struct Pass;

  host::Task<Result<void>> SweepPartitions(Pass& pass);
  host::Task<Result<void>> SweepIfChanged(Pass& pass, PartitionId id);

  const VerifyClaim verify_;
  const ReportSuspect report_;
  std::map<PartitionId, SweptPartition> swept_;
};

}  // namespace weir::tier
