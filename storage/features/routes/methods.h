// SPDX-License-Identifier: Apache-2.0
// What both sides of weir.node.v1.Routing share.
#pragma once

#include <chrono>
#include <optional>
#include <string>

#include "common/metadata/internal_topics.h"

namespace weir::route {

// How long a target's leader waits for its followers. Its caller waits a little longer.
inline constexpr Duration kAppendTimeout = std::chrono::seconds(2);

// The partition of `__consumer_offsets` that stores the checkpoint, if that topic exists.
inline std::optional<PartitionId> CheckpointPartition(const metadata::Image& image,
                                                      const std::string& route,
                                                      PartitionIndex source) {
  return metadata::HomeOf(image, metadata::kOffsetsTopic,
                          route + "/" + std::to_string(source.value()));
}

}  // namespace weir::route
