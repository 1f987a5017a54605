// SPDX-License-Identifier: Apache-2.0
// Whether any mirror has copied an ACL, a role member or a quota value. Pure.
#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>
#include "common/metadata/image.h"
#include "common/metadata/mirror.h"
#include "common/mirroring/fingerprints.h"

namespace weir::service {

template <class Fingerprint>
bool IsMirrored(const metadata::Image& image, std::vector<uint64_t> metadata::Mirror::* copied,
                Fingerprint fingerprint_of) {
  if (image.mirrors.empty()) return false;
  const uint64_t fingerprint = fingerprint_of();
  return std::ranges::any_of(image.mirrors, [&](const auto& entry) {
    return std::ranges::binary_search(entry.second.*copied, fingerprint);
  });
}

}  // namespace weir::service
