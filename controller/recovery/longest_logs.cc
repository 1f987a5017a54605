// SPDX-License-Identifier: Apache-2.0
#include "controller/recovery/longest_logs.h"

#include "common/era/era.h"
#include "common/metadata/topic_config.h"

namespace weir::recovery {
namespace {

// Who is only a little late may have what was acknowledged by a leader alone.
constexpr Duration kPatience = std::chrono::seconds(10);

}  // namespace

std::optional<LongestLog> LongestLogs::Heard(const metadata::Image& image, const PartitionId& id,
                                             NodeId node, LogEnd end, Instant now) {
  const metadata::Partition* partition = image.partitions.Find(id);
  const metadata::Node* speaker = image.nodes.Find(node);
  if (!partition || !speaker || !era::AwaitsLongestLog(image, *partition)) return std::nullopt;
  Comparison& comparison = comparisons_.try_emplace(id, Comparison{now, {}}).first->second;
  comparison.said[node] = {speaker->epoch, end};

  std::optional<NodeId> longest;
  int32_t unknown = 0;
  for (const metadata::Replica& replica : partition->replicas) {
    const metadata::Node* known = image.nodes.Find(replica.node);
    const auto said = comparison.said.find(replica.node);
    const bool has_spoken = said != comparison.said.end() && known && known->is_active() &&
                            known->epoch == said->second.life && known->Offers(replica.directory);
    if (!has_spoken || partition->IsOutdated(replica.node)) ++unknown;
    if (has_spoken && (!longest || said->second.end > comparison.said.at(*longest).end))
      longest = replica.node;
  }
  if (unknown >= metadata::EffectiveMinInsync(image, id, *partition)) return std::nullopt;
  if (unknown > 0 && now < comparison.begun + kPatience) return std::nullopt;
  std::optional<LongestLog> found;
  if (longest) found = {*longest, comparison.said.at(*longest).end.last_epoch};
  comparisons_.erase(id);
  return found;
}

}  // namespace weir::recovery
