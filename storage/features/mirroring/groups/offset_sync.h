// SPDX-License-Identifier: Apache-2.0
// Copies the offsets of a source's groups to their coordinators here. Each pass sends all of them,
// and the coordinators write what has changed, so the node that runs it stores nothing. One strand.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "storage/features/mirroring/account/core/source_snapshot.h"
#include "storage/features/mirroring/core/problem.h"
#include "storage/features/mirroring/link/scope.h"

namespace weir::mirror {

struct CopiedGroups {
  std::set<std::string> following;
  // Left alone in some or all partitions, because they are in use in this cluster.
  std::set<std::string> active;
  // With the reason. An empty name stands for several.
  std::map<std::string, std::string> left_out;
  // The first reason why an offset is not copied.
  std::optional<Problem> problem;
  // Nothing was missed that another pass could bring.
  bool is_complete = true;
};

class OffsetSync {
 public:
  OffsetSync(const Scope& scope, SourceSnapshot& snapshot) : scope_(scope), snapshot_(snapshot) {}

  // For all copied topics. No offset gets ahead of its partition's high watermark.
  host::Task<CopiedGroups> Follow();
  // For topics that have caught up to `ends`. Follow leaves them out until Release, because a new
  // leader's high watermark can be lower.
  host::Task<CopiedGroups> CopyLast(std::vector<TopicId> topics,
                                    std::map<PartitionId, Offset> ends);
  void Release() { held_.clear(); }
  void SweepInNextPass() { sweep_at_ = {}; }

 private:
  class Pass;

  const Scope& scope_;
  SourceSnapshot& snapshot_;
  std::set<TopicId> held_;
  Instant sweep_at_;
};

}  // namespace weir::mirror
