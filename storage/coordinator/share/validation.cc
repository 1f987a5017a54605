// SPDX-License-Identifier: Apache-2.0
#include "storage/coordinator/share/validation.h"

#include <algorithm>
#include <utility>

namespace weir::coordinator::share {
namespace {

constexpr size_t kMemberIdBytesMax = 36;
// A page's record, without the page and the group's id.
constexpr size_t kPageOverheadBytes = 50;

std::unexpected<Refusal> Invalid(std::string why) {
  return Refuse(ErrorCode::kInvalidRequest, std::move(why));
}

Answer<void> CheckGroupId(const std::string& id) {
  if (!id.empty()) return {};
  return Refuse(ErrorCode::kInvalidGroupId, "the group id must not be empty");
}

Answer<void> CheckPartition(const metadata::Image& image, const PartitionId& partition) {
  if (image.partitions.Contains(partition)) return {};
  return Refuse(ErrorCode::kUnknownTopicId,
                "the coordinator does not know the partition: it is new, or was deleted");
}

bool IsConsistent(const Progress& progress) {
  return Offset(0) <= progress.start_offset && progress.start_offset <= progress.frontier &&
         std::min({progress.unfinished_count, progress.delayed_count, progress.dead_letter_count,
                   progress.expired_count}) >= 0;
}

Refusal AsFenced(Refusal not_found) {
  return {ErrorCode::kFencedStateEpoch, "the state was deleted: " + std::move(not_found.message)};
}

}  // namespace

Answer<void> Validate(const metadata::Image&, const std::string& id, const Heartbeat& heartbeat) {
  if (id.empty()) return Invalid("the group id must not be empty");
  if (heartbeat.member.empty() || heartbeat.member.size() > kMemberIdBytesMax) {
    return Invalid("the member id must have 1 to " + std::to_string(kMemberIdBytesMax) + " bytes");
  }
  if (heartbeat.rack == "") return Invalid("the rack id must be null or not empty");
  if (heartbeat.epoch < -1) return Invalid("the member epoch must be -1 or more");
  if (heartbeat.epoch == 0 && (!heartbeat.topics || heartbeat.topics->empty())) {
    return Invalid("a member that joins must name at least one topic");
  }
  return {};
}

Answer<void> Validate(const metadata::Image& image, const std::string& id, const LoadState& load) {
  RETURN_IF_ERROR(CheckGroupId(id));
  if (load.writer.leader_epoch < LeaderEpoch(0) || load.first_page < 0) {
    return Invalid("the leader epoch and the first page must not be negative");
  }
  RETURN_IF_ERROR(CheckPartition(image, load.partition));
  // The stored writer fences earlier ones too, but only until the group is deleted.
  if (load.writer.leader_epoch < image.partitions.Find(load.partition)->leader_epoch) {
    return Refuse(ErrorCode::kFencedLeaderEpoch, "the partition is in a later leader epoch");
  }
  return {};
}

Answer<void> Validate(const metadata::Image& image, const std::string& id,
                      const WriteState& write) {
  if (write.progress && (write.sequence < 1 || !IsConsistent(*write.progress))) {
    return Invalid("a write needs a sequence from 1, 0 <= start offset <= frontier, counts from 0");
  }
  if (!write.progress && !write.pages.empty()) return Invalid("pages need a summary");
  size_t bytes = write.progress ? write.progress->dead_letter_plan.size() : 0;
  for (const Page& page : write.pages) {
    if (page.index < 0) return Invalid("the index of a page must not be negative");
    bytes += id.size() + kPageOverheadBytes + page.records.size();
  }
  if (bytes > kDecisionBytesMax) {
    return Refuse(ErrorCode::kMessageTooLarge, "the pages of one write may take up to " +
                                                   std::to_string(kDecisionBytesMax) + " bytes");
  }
  return CheckPartition(image, write.partition);
}

Answer<void> Validate(const metadata::Image&, const std::string& id, const DescribeOffsets&) {
  return CheckGroupId(id);
}

Answer<void> Validate(const metadata::Image&, const std::string& id, const AlterOffsets& alter) {
  RETURN_IF_ERROR(CheckGroupId(id));
  return CheckPartitionCount(id, alter.offsets.size());
}

Answer<void> Validate(const metadata::Image&, const std::string& id, const DeleteOffsets&) {
  return CheckGroupId(id);
}

Answer<void> Validate(const metadata::Image& image, const std::string& id,
                      const CopyOffsets& command) {
  RETURN_IF_ERROR(CheckGroupId(id));
  const auto is_copied = [&](const MirroredOffsets::Entry& entry) {
    return Concerns(image, command.copy, entry.partition);
  };
  // The group is not created for nothing.
  if (std::ranges::none_of(command.copy.entries, is_copied)) {
    return Refuse(ErrorCode::kUnknownTopicId, "the mirror copies none of these partitions");
  }
  return CheckCopySize(id, command.copy);
}

Answer<void> CheckPartitionCount(const std::string& id, size_t partitions) {
  const size_t most = kDecisionBytesMax / (id.size() + kCheckpointBytes);
  if (partitions <= most) return {};
  return Invalid("one request may change the group's offsets in up to " + std::to_string(most) +
                 " partitions, not " + std::to_string(partitions));
}

Refusal WithoutGroup(const LoadState& load, Refusal not_found) {
  return load.first_page > 0 ? AsFenced(std::move(not_found)) : not_found;
}

Refusal WithoutGroup(const WriteState&, Refusal not_found) {
  return AsFenced(std::move(not_found));
}

}  // namespace weir::coordinator::share
