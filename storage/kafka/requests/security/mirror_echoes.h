// SPDX-License-Identifier: Apache-2.0
// Tells another cluster's mirror what this cluster copies from it, so that two clusters that mirror
// each other do not bring back what one of them has removed. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>
#include "common/metadata/image.h"
#include "common/metadata/mirror.h"
#include "common/mirroring/fingerprints.h"

namespace weir::kafka {

inline void AddEchoes(const metadata::Image& image, std::optional<std::string_view> cluster,
                      std::vector<uint64_t> metadata::Mirror::* copied,
                      std::vector<int64_t>& echoes) {
  for (const auto& [name, mirror] : image.mirrors) {
    if (mirror.is_finished || mirror.source_cluster_id != cluster) continue;
    echoes.push_back(mirror::kEchoOfMirror);
    for (const uint64_t fingerprint : mirror.*copied)
      echoes.push_back(static_cast<int64_t>(fingerprint));
  }
}

}  // namespace weir::kafka
