// SPDX-License-Identifier: Apache-2.0
// One compaction of one remote log: maps the keys of the dirty objects, and then replaces the
// objects from the first one on, a group in each commit. One strand; records are decoded and
// filtered on worker threads.
//
// Objects are replaced in order. So a run that is abandoned at any point has removed a record
// before the tombstone that deletes it, and the next run repeats the rest.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>

#include "common/host/task.h"
#include "common/metadata/remote_log.h"
#include "storage/compaction/core/plan.h"
#include "storage/compaction/core/throttle.h"
#include "storage/features/tiering/core/keys.h"
#include "storage/features/tiering/remote_log_writer.h"
#include "storage/features/tiering/status/status.h"
#include "storage/features/tiering/tasks/task_scope.h"

namespace weir::tier {

// What a run works with. It uses the references only while `scope` exists.
struct CompactionJob {
  TaskScope& scope;
  PartitionKeys keys;
  // The partition's current remote log.
  std::function<metadata::RemoteLog()> remote;
  // Owns the rewrite that is in progress, so that it ends together with the scope.
  std::unique_ptr<Rewrite>& rewrite;
  RemoteLogWriter& writer;
  compaction::Throttle& throttle;
  compaction::CompactionConfig config;
  size_t map_bytes = 0;
  int64_t object_bytes = 0;
  // The time that the cluster agrees on, and Partition::CleanOnReplicas.
  std::optional<WallTime> now;
  Offset clean_everywhere;
  // Has the objects of these offsets verified, and repaired while a replica still has the records.
  std::function<void(const DamagedObject&)> report;
};

struct CompactionReport {
  // False if compaction was not due after all.
  bool has_run = false;
  // Tombstones have expired, but cannot be removed until TombstoneLimit reaches this offset.
  Offset awaited_limit;
  Offset clean_end;
  int64_t replaced_bytes = 0;
  int64_t written_bytes = 0;
};

// kUnavailable: the run was abandoned, and a later one may succeed.
host::Task<Result<CompactionReport>> CompactRemoteLog(CompactionJob job);

}  // namespace weir::tier
