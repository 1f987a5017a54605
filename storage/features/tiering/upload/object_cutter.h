// SPDX-License-Identifier: Apache-2.0
// Builds a partition's next data object from the leader's log. The batches are read once and not
// copied, and a worker thread computes the index and the producer state. One strand.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "common/base/error.h"
#include "common/host/task.h"
#include "common/metadata/remote_log.h"
#include "storage/features/tiering/core/data_object.h"
#include "storage/features/tiering/upload/upload_services.h"
#include "storage/log/log.h"

namespace weir::tier {

struct CutRequest {
  PartitionId partition;
  // The leader's log. Null once it is deposed or the object is not wanted any more.
  std::function<log::Log*()> log;
  Offset from;
  // At most the last stable offset. If the log begins there or later, this is a gap.
  Offset limit;
  // The expected size, and the largest.
  int64_t bytes = 0;
  int64_t bytes_max = 0;
  // The state at `from`. If it is null, the last object of `remote` has it.
  std::shared_ptr<const log::Producers> producers;
  metadata::RemoteLog remote;
  // Only for the tail of a backup, which passes the last stable offset: the transactions that are
  // open at `limit`. The object lists them as aborted.
  std::vector<log::AbortedTransaction> open = {};
};

struct CutObject {
  // Nothing if compaction has left no batch below the limit. A MissingEntry has no content.
  std::optional<BuiltObject> object;
  // The state after the object.
  std::shared_ptr<const log::Producers> producers;
  UploadBudget::Granted memory;
};

// Waits for memory first. It never finishes after `services` is destroyed.
host::Task<Result<CutObject>> CutNextObject(UploadServices& services, CutRequest request);

}  // namespace weir::tier
