// SPDX-License-Identifier: Apache-2.0
// An entry in the making: the records so far, and the image that they make of the tip. Each part of
// a decision sees what the parts before it have done. A value.
#pragma once

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "common/metadata/apply.h"
#include "common/metadata/cluster_config.h"
#include "common/metadata/leader_racks.h"
#include "common/metadata/records.h"
#include "controller/decide/commands.h"
#include "controller/decide/elect.h"
#include "controller/decide/election_configs.h"

namespace weir::decide {

// Left free for what ends a decision: a node, a request.
inline constexpr size_t kLastRecordsBytes = 64 << 10;
// A controller sends no heartbeats while it decides or applies one part of a large change.
inline constexpr int32_t kPartitionsPerPart = 2000;

class Draft {
 public:
  explicit Draft(const metadata::Image& tip) : image_(tip) {}

  void Add(const metadata::v1::Record& record);

  // Writes the partition with the next partition epoch, if it is another than it was.
  void Change(const PartitionId& id, metadata::Partition partition);

  // One decision holds no more.
  bool is_full() const {
    return partitions_ >= kPartitionsPerPart || bytes_ + kLastRecordsBytes >= kEntryBytesMax;
  }

  // Records of so many bytes may be added.
  bool HasRoomFor(size_t bytes) const {
    return bytes_ + bytes + kLastRecordsBytes <= kEntryBytesMax;
  }
  // No part of a decision may end here: it is too large as a whole.
  bool exceeds_bytes() const { return !HasRoomFor(0); }

  // Who may lead this partition in image(), which outlives them; `leaving` may not.
  ElectionRules RulesFor(const PartitionId& id, const metadata::Partition& partition,
                         NodeId leaving = kNoNode);
  // Of its topic, as of now.
  const metadata::ElectionConfig& ConfigOf(const PartitionId& id) {
    return configs_.Of(image_, id.topic);
  }
  const ElectionConfigs& configs() const { return configs_; }

  const metadata::Image& image() const { return image_; }
  bool empty() const { return entry_.records_size() == 0; }

  // What was drafted, with `outcome` as the answer; no entry if nothing was.
  Decision Finish(Outcome outcome) &&;

 private:
  metadata::Image image_;
  metadata::v1::Entry entry_;
  ElectionConfigs configs_;
  int32_t partitions_ = 0;
  size_t bytes_ = 0;
};

// The same of one partition in any image, which outlives them.
ElectionRules RulesFor(const metadata::Image& image, const PartitionId& id,
                       const metadata::Partition& partition);

// Takes `node` out of the ISR of every partition and finds new leaders, as far as one decision may;
// false if some are left. `keeps_log` says whether what the node had counts afterwards.
// `only_if_others_remain`: where it is the last in sync, it stays (a stop in order).
struct Leaving {
  NodeId node;
  // What was not flushed is lost: replicas of `cache` topics do not count any more.
  bool loses_cache = false;
  bool only_if_others_remain = false;
  // Only what lies in this directory; nothing: all that the node has.
  std::optional<DirectoryId> directory = {};
  // Directories that are older copies: no log in them counts, whatever was flushed.
  std::vector<DirectoryId> outdated = {};
  // As in FenceNode. Of a partition that is left out, the node may know the present state.
  PersistentMap<PartitionId, metadata::Partition> partitions_seen = {};
};
bool Leave(Draft& draft, const Leaving& leaving);

}  // namespace weir::decide
