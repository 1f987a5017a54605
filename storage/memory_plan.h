// SPDX-License-Identifier: Apache-2.0
// A node's budgets, fitted into the memory that its process may have. Pure; all in MiB.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "common/base/error.h"

namespace weir::storage {

struct Budget {
  int64_t mib = 0;
  // Somebody has asked for just so much.
  bool is_fixed = false;
};

struct MemoryPlan {
  // What leaders and followers may have under way where nothing is short.
  static constexpr int64_t kReplicationMib = 192;

  Budget append;
  Budget read;
  Budget kafka;
  // Of all data folders together.
  Budget compaction;
  Budget recent;
  Budget replication = {kReplicationMib};
  // That of a feature which is off is 0.
  std::vector<Budget> features = {};

  // Overheads hold no records that a client waits for.
  Budget io_buffers = {};
  // What the allocator keeps for the next requests.
  Budget freed = {};
  std::vector<Budget> feature_overheads = {};

  // For the indexes of segments. It is 0, which means no limit, until the plan is fitted.
  int64_t index_mib = 0;
};

// Of what is above 64 MiB, budgets take half, overheads a quarter and indexes an eighth. The rest
// is for partitions, connections and groups. In each part, those that are not fixed shrink by one
// factor, and none grows.
Result<MemoryPlan> FitInto(int64_t limit_mib, MemoryPlan plan);

// The default of --threads. One core is left to the disk's threads and the kernel. Each thread gets
// an equal part of every budget, so there are only as many as leave each enough for a busy
// partition.
size_t DefaultThreads(size_t cores, const MemoryPlan& plan);

}  // namespace weir::storage
