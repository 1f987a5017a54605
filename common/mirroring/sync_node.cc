// SPDX-License-Identifier: Apache-2.0
#include "common/mirroring/sync_node.h"

#include <vector>

namespace weir::mirror {

NodeId SyncNodeOf(const metadata::Image& image, const metadata::Mirror& mirror) {
  std::vector<NodeId> active;
  for (const auto& [id, node] : image.nodes) {
    if (node.is_active()) active.push_back(id);
  }
  if (active.empty()) return kNoNode;
  return active[static_cast<size_t>(mirror.created_in.value()) % active.size()];
}

}  // namespace weir::mirror
