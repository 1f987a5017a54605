// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/groups/core/offset_requests.h"

#include <algorithm>
#include <utility>

#include "common/metadata/mirror.h"
#include "storage/partition/proto_ids.h"

namespace weir::mirror {
namespace {

using node::v1::CopyOffsetsRequest;

// It counts the records that the coordinator writes, each of which has the group's id and the
// topic's name.
constexpr size_t kCopyRequestBytesMax = 1 << 20;
constexpr size_t kBytesPerCopiedOffset = 400;

size_t RecordBytesOf(const std::string& group, const std::string& metadata) {
  return group.size() + metadata.size() + kBytesPerCopiedOffset;
}

size_t RecordBytesOf(const CopyOffsetsRequest& request) {
  size_t bytes = 0;
  for (const auto& group : request.groups()) {
    for (const auto& each : group.offsets())
      bytes += RecordBytesOf(group.group_id(), each.metadata());
  }
  return bytes;
}

}  // namespace

std::optional<Refusal> SelectOffsets(const metadata::Image& image,
                                     const std::map<std::string, TopicId>& topics,
                                     SourceOffsets offsets, GroupCopy& group) {
  std::optional<Refusal> error;
  for (SourceOffset& each : offsets) {
    const auto topic = topics.find(each.topic);
    if (topic == topics.end()) continue;
    const PartitionId id{topic->second, PartitionIndex(each.partition)};
    if (!image.partitions.Contains(id)) continue;
    // The source's offsets then count other records than the copy has.
    const metadata::MirroredPartition* state = image.mirrored_partitions.Find(id);
    if (state != nullptr && (state->is_diverged || state->truncate_to)) continue;
    const auto name = [&] { return each.topic + "-" + std::to_string(each.partition); };
    if (each.error == ErrorCode::kUnstableOffsetCommit) {
      error = {each.error, "an open transaction at the source may change its offset in " + name()};
    } else if (each.error != ErrorCode::kNone) {
      error = SourceRefusal(each.error, "the request for its offset in " + name());
    } else {
      group.entries.push_back({id, each.offset, std::move(each.metadata)});
    }
  }
  return error;
}

bool ClampOffsets(const std::map<PartitionId, Offset>& high_watermarks, GroupCopy& group) {
  const size_t removed = std::erase_if(
      group.entries, [&](const auto& entry) { return !high_watermarks.contains(entry.partition); });
  for (auto& entry : group.entries) {
    entry.offset = std::min(entry.offset, high_watermarks.at(entry.partition));
  }
  return removed == 0;
}

void PackOffsets(const GroupCopy& group, const CopyOffsetsRequest& empty,
                 std::vector<CopyOffsetsRequest>& requests) {
  size_t bytes = requests.empty() ? kCopyRequestBytesMax : RecordBytesOf(requests.back());
  CopyOffsetsRequest::Group* part = nullptr;
  for (const auto& entry : group.entries) {
    const size_t needed = RecordBytesOf(group.id, entry.metadata);
    if (bytes + needed > kCopyRequestBytesMax) {
      requests.push_back(empty);
      bytes = 0;
      part = nullptr;
    }
    if (part == nullptr) {
      part = requests.back().add_groups();
      part->set_group_id(group.id);
      part->set_is_share_group(group.is_share_group);
    }
    CopyOffsetsRequest::Offset* offset = part->add_offsets();
    partition::PutId(entry.partition, offset);
    offset->set_offset(entry.offset.value());
    offset->set_metadata(entry.metadata);
    bytes += needed;
  }
}

coordinator::MirroredOffsets UnpackOffsets(const CopyOffsetsRequest& request,
                                           const CopyOffsetsRequest::Group& group) {
  coordinator::MirroredOffsets copy{request.mirror(), {request.read_at_ms()}, request.is_last()};
  copy.only_lowers = request.only_lowers();
  for (const auto& each : group.offsets()) {
    copy.entries.push_back(
        {partition::IdOf(each).value_or(PartitionId()), Offset(each.offset()), each.metadata()});
  }
  return copy;
}

node::v1::CopyOffsetsResponse::Group CopyResultOf(const Answer<std::vector<ErrorCode>>& verdicts) {
  node::v1::CopyOffsetsResponse::Group result;
  if (!verdicts) {
    const ErrorCode code = verdicts.error().code;
    // The latter means that a group of another type has the id.
    result.set_is_active(code == ErrorCode::kNonEmptyGroup || code == ErrorCode::kGroupIdNotFound);
    if (!result.is_active()) {
      result.set_error(std::string(NameOf(code)) + ": " + verdicts.error().message);
    }
    return result;
  }
  for (const ErrorCode verdict : *verdicts) {
    if (verdict == ErrorCode::kNone) {
      result.set_follows(true);
    } else if (verdict == ErrorCode::kNonEmptyGroup) {
      result.set_is_active(true);
    } else if (verdict == ErrorCode::kFencedStateEpoch) {
      result.set_error("its coordinator has offsets that were read later, by another node's clock");
    } else {
      result.set_error("its coordinator does not know that the mirror copies a partition");
    }
  }
  return result;
}

}  // namespace weir::mirror
