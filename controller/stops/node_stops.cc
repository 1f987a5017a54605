// SPDX-License-Identifier: Apache-2.0
#include "controller/stops/node_stops.h"

#include <algorithm>
#include <set>
#include <sstream>
#include <vector>

#include "controller/decide/election_configs.h"
#include "controller/decide/move.h"

namespace weir::stops {
namespace {

constexpr size_t kNamedMost = 5;

bool IsActive(const metadata::Image& image, NodeId id) {
  const metadata::Node* node = image.nodes.Find(id);
  return node != nullptr && node->is_active();
}

// One who stops may still stand in an ISR: it leaves very many in several decisions.
bool Counts(const metadata::Image& image, const metadata::Partition& partition, NodeId node) {
  return partition.IsInSync(node) && IsActive(image, node);
}

std::vector<PartitionId> Needing(const metadata::Image& image, NodeId node) {
  std::vector<PartitionId> needing;
  decide::ElectionConfigs configs;
  for (const auto& [id, partition] : image.partitions) {
    if (!partition.IsInSync(node)) continue;
    const int32_t least = metadata::EffectiveMinInsync(configs.Of(image, id.topic), partition);
    const bool allows_absence =
        std::ssize(partition.replicas) - std::ssize(partition.adding) > least;
    const auto others = std::ranges::count_if(partition.isr, [&](NodeId other) {
      return other != node && Counts(image, partition, other);
    });
    if (allows_absence && others < least) needing.push_back(id);
  }
  return needing;
}

std::vector<NodeId> MissedBy(const metadata::Image& image, const std::vector<PartitionId>& ids) {
  std::set<NodeId> missed;
  for (const PartitionId& id : ids) {
    const metadata::Partition& partition = *image.partitions.Find(id);
    for (const metadata::Replica& replica : partition.replicas) {
      if (!Counts(image, partition, replica.node)) missed.insert(replica.node);
    }
  }
  return {missed.begin(), missed.end()};
}

}  // namespace

std::optional<std::string> WhyNodeStays(const metadata::Image& tip, NodeId node) {
  if (!IsActive(tip, node)) return std::nullopt;
  const std::vector<PartitionId> needing = Needing(tip, node);
  if (needing.empty()) return std::nullopt;
  std::ostringstream words;
  for (size_t i = 0; i < std::min(needing.size(), kNamedMost); ++i) {
    words << (i > 0 ? ", " : "") << tip.topics.Find(needing[i].topic)->name << '/'
          << needing[i].index;
  }
  if (needing.size() > kNamedMost) words << " and " << needing.size() - kNamedMost << " more";
  words << " would be below min.insync.replicas until the nodes "
        << decide::ListOf(MissedBy(tip, needing)) << " are in sync";
  return words.str();
}

}  // namespace weir::stops
