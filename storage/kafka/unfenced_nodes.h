// SPDX-License-Identifier: Apache-2.0
// What a response that lists the brokers needs. A client that is told of no broker, or of a
// controller that is not among them, has nobody left to ask. One strand.
#pragma once

#include <optional>
#include <utility>

#include "storage/broker/catalog.h"

namespace weir::kafka {

// `self` if it is not fenced, or else any node that is not.
inline std::optional<NodeId> UnfencedNode(const metadata::Image& image, NodeId self) {
  std::optional<NodeId> found;
  for (const auto& [id, node] : image.nodes) {
    if (node.state != metadata::NodeState::kFenced && (!found || id == self)) found = id;
  }
  return found;
}

// `done` comes once the image has such a node, perhaps at once. It fails as Catalog::Await does.
inline void AwaitUnfencedNode(broker::Catalog& catalog, Callback<void(Answer<void>)> done) {
  if (UnfencedNode(catalog.image(), kNoNode)) return done({});
  catalog.Await(metadata::NextIndex(catalog.image()),
                [&catalog, done = std::move(done)](Answer<void> applied) mutable {
                  if (!applied) return done(std::move(applied));
                  AwaitUnfencedNode(catalog, std::move(done));
                });
}

}  // namespace weir::kafka
