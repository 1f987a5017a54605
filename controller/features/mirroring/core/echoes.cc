// SPDX-License-Identifier: Apache-2.0
// Stores which of a source's ACLs, role members and quotas came from this cluster.
#include <algorithm>

#include "common/base/concat.h"
#include "common/metadata/mirror_records.h"
#include "common/mirroring/fingerprints.h"
#include "controller/features/mirroring/core/changes.h"

namespace weir::decide {

Answer<void> StoreEchoes(MirrorDraft& draft, std::vector<uint64_t> metadata::Mirror::* list,
                         const std::set<uint64_t>& echoes) {
  if (echoes.size() > mirror::kEchoesMax) {
    draft.Omit("", Concat("the source has more than ", mirror::kEchoesMax,
                          " entries from this cluster, and this mirror would copy some of them "
                          "back after the source's own mirror ends"));
  }
  metadata::Mirror mirror = draft.mirror();
  (mirror.*list).assign(echoes.begin(), echoes.end());
  (mirror.*list).resize(std::min(echoes.size(), mirror::kEchoesMax));
  if (mirror == draft.mirror()) return {};
  return draft.AddStep([&](Draft& step) {
    step.Add(metadata::ToRecord(mirror));
    return Answer<void>();
  });
}

}  // namespace weir::decide
