// SPDX-License-Identifier: Apache-2.0
// Computes the remote log that a leader proposes as the successor of the current one. Pure.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>

#include "common/base/ids.h"
#include "common/base/time.h"
#include "common/metadata/remote_log.h"
#include "storage/features/tiering/core/manifest.h"
#include "storage/features/tiering/core/root.h"

namespace weir::tier {

// A manifest that is in the bucket with all that it references.
struct WrittenManifest {
  // Nothing if no object is left.
  std::optional<ObjectId> id = {};
  std::shared_ptr<const Manifest> content = {};
  // As in EditedManifest.
  Offset start = {};
  int64_t dirty_bytes = 0;
  WallTime dirty_since = kNoTime;
};

struct RemoteLogChange {
  // None of the offsets lowers its counterpart in the remote log.
  Offset start = {};
  Offset end = {};
  Offset clean_end = {};
  // Of the last batch below `end`.
  LeaderEpoch last_epoch = kNoLeaderEpoch;
  std::optional<WrittenManifest> manifest = {};

  Serial floor = {};
  bool leaves_garbage = false;
  WallTime complete_until = kNoTime;
  // This one does lower the clean end.
  Offset dirty_from = Offset::Max();
  // They replace those of the root.
  std::optional<OffsetRanges> damaged = {};
  std::optional<bool> is_draining = {};
};

// `root` is the decoded root of `current`, which has generation 0 before the first commit.

metadata::RemoteLog ChangedLog(const metadata::RemoteLog& current, const Root& root,
                               const RemoteLogChange& change);
// Empty, at `change.start`.
metadata::RemoteLog ActivatedLog(const metadata::RemoteLog& current, const Root& root,
                                 const RemoteLogChange& change, WallTime now);
metadata::RemoteLog DeactivatedLog(const metadata::RemoteLog& current, const Root& root,
                                   Serial floor);

}  // namespace weir::tier
