// SPDX-License-Identifier: Apache-2.0
// What tiered storage still has to do for a partition that nobody writes to: upload, apply both
// kinds of retention, and compact the bucket. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/metadata/remote_log.h"
#include "common/metadata/topic_config.h"
#include "storage/log/log.h"

namespace weir::checker {

struct IdlePartition {
  struct LocalLog {
    std::string node;
    int64_t bytes = 0;
    std::optional<log::ClosedSegment> oldest = {};
  };

  metadata::TopicConfig config;
  metadata::RemoteLog remote;
  WallTime now;
  // The leader's.
  Offset high_watermark;
  std::vector<LocalLog> local_logs = {};
  // Of the bucket.
  std::optional<WallTime> largest_timestamp = {};
  size_t records = 0;
  size_t obsolete_records = 0;
};

// In words; empty if nothing is left to do.
std::string PendingWork(const IdlePartition& partition);

}  // namespace weir::checker
