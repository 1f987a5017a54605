// SPDX-License-Identifier: Apache-2.0
// An echo is an ACL, role member or quota value of the source that came from this cluster. A mirror
// neither copies it back nor takes it over (docs/design/mirroring.md). Pure.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string_view>
#include <vector>

#include "common/metadata/mirror.h"

namespace weir::mirror {

inline constexpr std::string_view kRemovedHere =
    "it came from this cluster and was removed here, but the source still has it: remove it there, "
    "or add it here again";

// For what the source does not report as an echo. Its mirror may have ended right after copying
// something, so between clusters that have mirrored each other, all of this one's own entries
// count.
inline bool IsUnreportedEcho(const metadata::Mirror& mirror, uint64_t fingerprint,
                             bool exists_here) {
  if (mirror.acl_echoes.empty() && mirror.quota_echoes.empty()) return false;
  const auto is_in = [&](const std::vector<uint64_t>& list) {
    return std::ranges::binary_search(list, fingerprint);
  };
  const bool is_copied =
      is_in(mirror.copied_acls) || is_in(mirror.copied_members) || is_in(mirror.copied_quotas);
  return is_in(mirror.acl_echoes) || is_in(mirror.quota_echoes) || (exists_here && !is_copied);
}

}  // namespace weir::mirror
