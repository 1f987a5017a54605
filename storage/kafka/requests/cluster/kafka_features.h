// SPDX-License-Identifier: Apache-2.0
// Kafka's features, from which its clients and tools infer what a cluster can do. Their levels
// follow from Weir's version, and cannot be set.
#pragma once

#include <cstdint>
#include <map>
#include <string_view>

namespace weir::kafka {

inline const std::map<std::string_view, int16_t>& KafkaFeatureLevels() {
  static const std::map<std::string_view, int16_t> levels = {
      {"group.version", 1},
      // 4.4-IV2: the release of Kafka whose API versions Weir serves.
      {"metadata.version", 33},
      // Level 2 has dead letters (KIP-1191).
      {"share.version", 2},
      {"streams.version", 1},
      {"transaction.version", 2}};
  return levels;
}

}  // namespace weir::kafka
