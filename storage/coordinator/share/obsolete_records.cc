// SPDX-License-Identifier: Apache-2.0
#include "storage/coordinator/share/obsolete_records.h"

#include <algorithm>
#include <utility>

#include "storage/coordinator/share/records.h"

namespace weir::coordinator::share {
namespace {

// About a thousand tombstones, which take a few milliseconds to fold.
constexpr size_t kErasureBytes = 48 << 10;

bool IsCheckpointObsolete(const GroupState& stored, const metadata::Image& image,
                          const PartitionId& partition) {
  return !stored.exists() || !image.partitions.Contains(partition);
}

}  // namespace

bool HasVoidPages(const PartitionState& state) {
  return !state.pages.empty() && (!state.checkpoint || state.checkpoint->is_reset);
}

bool HasObsoleteRecords(const GroupState& stored, const metadata::Image& image) {
  if (!stored.exists() && !stored.topics.empty()) return true;
  return std::ranges::any_of(stored.partitions, [&](const auto& each) {
    return IsCheckpointObsolete(stored, image, each.first) || HasVoidPages(each.second);
  });
}

bool EraseObsoleteRecords(group::Turn& turn, const std::string& id) {
  const GroupState& stored = At(turn.state().shares, id);
  size_t bytes = 0;
  auto erase = [&](Record tombstone) {
    bytes += tombstone.key.size();
    turn.Write(std::move(tombstone));
  };
  for (const auto& [partition, state] : stored.partitions) {
    const bool is_obsolete = IsCheckpointObsolete(stored, turn.image, partition);
    if (!is_obsolete && !HasVoidPages(state)) continue;
    for (const auto& [index, page] : state.pages) {
      if (bytes >= kErasureBytes) return true;
      erase(PageRecord(id, partition, index, {}));
    }
    if (bytes >= kErasureBytes) return true;
    if (is_obsolete) erase(CheckpointRecord(id, partition, nullptr));
  }
  if (stored.exists()) return false;
  for (const auto& [topic, is_read] : stored.topics) {
    if (bytes >= kErasureBytes) return true;
    erase(TopicRecord(id, topic, /*is_read=*/false));
  }
  return false;
}

}  // namespace weir::coordinator::share
