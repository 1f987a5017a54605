// SPDX-License-Identifier: Apache-2.0
// An echo is an ACL, role member or quota value of the source that came from this cluster. A mirror
// neither copies it back nor takes it over (docs/design/mirroring.md). Pure.
#pragma once

#include <algorithm>
#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/metadata/image.h"
#include "common/metadata/mirror.h"
#include "common/mirroring/fingerprints.h"

namespace weir::mirror {

inline constexpr std::string_view kRemovedHere =
    "it came from this cluster, which has removed it or has a wider one, but the source still has "
    "it: add it here if it should apply, and otherwise remove it there";

// The mirror's record, with the copies and echoes of other mirrors of the same source.
inline metadata::Mirror WithKnownOrigins(const metadata::Image& image, const std::string& name) {
  const metadata::Mirror* stored = image.mirrors.Find(name);
  if (stored == nullptr) return {};
  metadata::Mirror mirror = *stored;
  for (const auto& [other_name, other] : image.mirrors) {
    if (other_name == name || other.source_cluster_id != mirror.source_cluster_id) continue;
    AddFingerprints(other.copied_acls, SIZE_MAX, mirror.copied_acls);
    AddFingerprints(other.copied_members, SIZE_MAX, mirror.copied_members);
    AddFingerprints(other.copied_quotas, SIZE_MAX, mirror.copied_quotas);
    if (other.is_finished) continue;
    AddFingerprints(other.acl_echoes, kEchoesMax, mirror.acl_echoes);
    AddFingerprints(other.quota_echoes, kEchoesMax, mirror.quota_echoes);
  }
  return mirror;
}

// For one response of the source. `mirror` outlives it.
class EchoFinder {
 public:
  EchoFinder(std::set<uint64_t> reported, const metadata::Mirror& mirror)
      : reported_(std::move(reported)), mirror_(mirror) {
    if (!reported_.empty() || !mirror.acl_echoes.empty() || !mirror.quota_echoes.empty())
      found_.insert(kEchoOfMirror);
  }

  // Whether the clusters mirror each other, or once did.
  bool is_mutual() const { return !found_.empty(); }
  // Whether the source's mirror still follows this cluster's changes of it.
  bool IsReported(uint64_t fingerprint) const { return reported_.contains(fingerprint); }

  // Takes each of the source's entries, and returns whether it is an echo that this cluster lacks.
  // The source's mirror may have ended right after copying, so any of this cluster's own counts.
  bool NoteAndCheckStale(uint64_t fingerprint, bool exists_here) {
    const auto is_in = [&](const std::vector<uint64_t>& list) {
      return std::ranges::binary_search(list, fingerprint);
    };
    const bool is_own = exists_here && !is_in(mirror_.copied_acls) &&
                        !is_in(mirror_.copied_members) && !is_in(mirror_.copied_quotas);
    const bool is_echo = is_own || IsReported(fingerprint) || is_in(mirror_.acl_echoes) ||
                         is_in(mirror_.quota_echoes);
    if (is_echo) found_.insert(fingerprint);
    return is_echo && !exists_here;
  }

  const std::set<uint64_t>& found() const { return found_; }

 private:
  const std::set<uint64_t> reported_;
  const metadata::Mirror& mirror_;
  std::set<uint64_t> found_;
};

}  // namespace weir::mirror
