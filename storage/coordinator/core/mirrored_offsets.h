// SPDX-License-Identifier: Apache-2.0
// The offsets that a mirror has read from its source for one group, and which of them it may write
// (docs/design/mirroring.md). Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "common/base/planted_bug.h"
#include "storage/coordinator/core/turn.h"

namespace weir::coordinator {

struct MirroredOffsets {
  static constexpr Offset kErased{-1};

  struct Entry {
    PartitionId partition;
    // kErased: the source has none.
    Offset offset;
    std::string metadata = {};
  };
  std::string mirror;
  // When the mirror began to read them.
  WallTime read_at;
  // A promotion follows. Even those that are unchanged are written, so that no earlier request can
  // replace them, and no deposed coordinator can confirm them.
  bool is_last = false;
  std::vector<Entry> entries = {};
  // For topics that a failback holds. Only higher offsets change, and they keep their origin.
  bool only_lowers = false;
};

// Who wrote the offset that a group has in a partition.
struct OffsetOrigin {
  // A mirror, with this read_at.
  std::optional<WallTime> mirrored_at;
  // A client of this cluster, at this time.
  std::optional<WallTime> claimed_at;
};

inline bool OverwritesActiveGroups() {
  return PLANTED_BUG("mirror: an active group is overwritten");
}

bool IsCopiedBy(const metadata::Image& image, const std::string& mirror,
                const PartitionId& partition);

// Whether the partition is in the phase that `copy` is for.
bool Concerns(const metadata::Image& image, const MirroredOffsets& copy,
              const PartitionId& partition);
// Whether the partition's present mirror has written the offset, and so may erase it.
bool IsErasable(const metadata::Image& image, const PartitionId& partition,
                const OffsetOrigin& stored);

// That the offsets are valid, and that one decision can write them.
Answer<void> CheckCopySize(const std::string& group, const MirroredOffsets& copy);

// UNKNOWN_TOPIC_ID: the mirror does not copy the partition, as far as the coordinator knows.
// NON_EMPTY_GROUP: a client has set the offset since the mirror took the topic over.
// FENCED_STATE_EPOCH: the stored offset was read from the source later.
ErrorCode CheckCopy(const Surroundings& around, const MirroredOffsets& copy,
                    const PartitionId& partition, const OffsetOrigin& stored);

}  // namespace weir::coordinator
