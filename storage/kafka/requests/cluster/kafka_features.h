// SPDX-License-Identifier: Apache-2.0
// Kafka's features, from which its clients and tools infer what a cluster can do. Their levels
// follow from Weir's version and its own features, and cannot be set.
#pragma once

#include <cstdint>
#include <map>
#include <string_view>

#include "common/metadata/cluster_config.h"

namespace weir::kafka {

inline std::map<std::string_view, int16_t> KafkaFeatureLevels(const metadata::Image& image) {
  // 4.4-IV2: the release of Kafka whose API versions Weir serves.
  constexpr int16_t kMetadataVersion = 33;
  std::map<std::string_view, int16_t> levels = {{"group.version", 1},
                                                {"metadata.version", kMetadataVersion}};
  if (metadata::HasTransactions(image)) levels.emplace("transaction.version", 2);
  // Level 2 has dead letters (KIP-1191).
  if (metadata::RequireQueuesLevel(image, "share groups")) levels.emplace("share.version", 2);
  if (metadata::RequireQueuesLevel(image, "streams groups")) levels.emplace("streams.version", 1);
  return levels;
}

}  // namespace weir::kafka
