// SPDX-License-Identifier: Apache-2.0
// What a copy of a log does next to become the same as the log, which may meanwhile grow, lose its
// front, or be truncated. Like a follower, it compares leader epochs. Pure.
#pragma once

#include "common/base/ids.h"
#include "common/collections/epoch_history.h"

namespace weir::broker {

struct LogExtent {
  Offset start;
  Offset end;
  const EpochHistory<LeaderEpoch, Offset>& epochs;
};

struct CopyStep {
  enum class Kind { kRestart, kTruncate, kDeleteBefore, kAppend, kNone };

  Kind kind = Kind::kNone;
  Offset offset = {};
  bool operator==(const CopyStep&) const = default;
};

CopyStep NextCopyStep(const LogExtent& source, const LogExtent& copy);

}  // namespace weir::broker
