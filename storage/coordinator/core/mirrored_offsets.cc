// SPDX-License-Identifier: Apache-2.0
#include "storage/coordinator/core/mirrored_offsets.h"

#include "common/metadata/mirror.h"
#include "common/metadata/topic_name.h"

namespace weir::coordinator {
namespace {

// Half of what a coordinator's log accepts before it has to commit.
constexpr size_t kCopyBytesMax = 4 << 20;
// An offset's record, without the group's id and the metadata.
constexpr size_t kCopiedRecordBytesMax = metadata::kTopicNameMax + 130;
// A stored time further ahead is from a wrong clock, and must not freeze the offset.
constexpr int64_t kClockSkewMsMax = 60'000;

}  // namespace

bool IsCopiedBy(const metadata::Image& image, const std::string& mirror,
                const PartitionId& partition) {
  const metadata::MirroredTopic* topic = image.mirrored_topics.Find(partition.topic);
  return topic != nullptr && topic->mirror == mirror && topic->is_copied() &&
         image.partitions.Contains(partition);
}

bool Concerns(const metadata::Image& image, const MirroredOffsets& copy,
              const PartitionId& partition) {
  if (!copy.only_lowers) return IsCopiedBy(image, copy.mirror, partition);
  const metadata::MirroredTopic* topic = image.mirrored_topics.Find(partition.topic);
  return topic != nullptr && topic->mirror == copy.mirror &&
         (topic->phase == metadata::MirrorPhase::kHeld ||
          topic->phase == metadata::MirrorPhase::kSealing);
}

bool IsErasable(const metadata::Image& image, const PartitionId& partition,
                const OffsetOrigin& stored) {
  return stored.mirrored_at >= image.mirrored_topics.Find(partition.topic)->mirrored_since;
}

Answer<void> CheckCopySize(const std::string& group, const MirroredOffsets& copy) {
  size_t bytes = 0;
  for (const MirroredOffsets::Entry& entry : copy.entries) {
    if (entry.offset < MirroredOffsets::kErased || entry.metadata.size() > kStringBytesMax) {
      return Refuse(ErrorCode::kInvalidRequest,
                    "an offset is -1 or more, and its metadata has at most 32767 bytes");
    }
    bytes += group.size() + entry.metadata.size() + kCopiedRecordBytesMax;
  }
  if (bytes <= kCopyBytesMax) return {};
  return Refuse(ErrorCode::kInvalidCommitOffsetSize, "copy fewer offsets at a time");
}

ErrorCode CheckCopy(const Surroundings& around, const MirroredOffsets& copy,
                    const PartitionId& partition, const OffsetOrigin& stored) {
  if (!Concerns(around.image, copy, partition)) return ErrorCode::kUnknownTopicId;
  if (copy.only_lowers) return ErrorCode::kNone;
  const WallTime since = around.image.mirrored_topics.Find(partition.topic)->mirrored_since;
  if (stored.claimed_at && *stored.claimed_at >= since && !OverwritesActiveGroups()) {
    return ErrorCode::kNonEmptyGroup;
  }
  const bool is_overtaken = stored.mirrored_at && copy.read_at < *stored.mirrored_at &&
                            stored.mirrored_at->ms <= around.wall.ms + kClockSkewMsMax;
  return is_overtaken ? ErrorCode::kFencedStateEpoch : ErrorCode::kNone;
}

}  // namespace weir::coordinator
