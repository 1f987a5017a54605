// SPDX-License-Identifier: Apache-2.0
// Why a mirror's lag is not exact. A mirror cannot read ahead in its source, so it counts offsets,
// as of the source's last response. Pure.
#pragma once

#include <cstdint>

#include "common/api/caveats.h"
#include "proto/admin/mirrors.pb.h"

namespace weir::mirror {

// A source responds several times in this span, also while it has no records.
inline constexpr int64_t kSourceSilenceMsMax = 5000;

struct SourceContact {
  int64_t age_ms = 0;
  bool is_paused = false;
  // The mirror was paused after that response, or has met a problem.
  bool is_interrupted = false;
};

// For a partition whose lag is known.
inline void AddLagCaveats(const SourceContact& contact, admin::v1::MirrorPartition& partition) {
  if (contact.is_paused || contact.is_interrupted || contact.age_ms > kSourceSilenceMsMax) {
    api::MarkStale(partition, "lag", contact.age_ms,
                   contact.is_paused ? "The mirror is paused, and does not look at its source."
                                     : "The mirror does not know the source's present end.");
  } else if (partition.lag() > 0) {
    api::AddCaveat(partition, "lag", api::kUpperBound,
                   "It counts offsets, some of which may be transaction markers or compacted.");
  }
}

// Call this after a sum has inherited the message's caveats.
template <class Message>
void HideUnfoundedZero(Message& message) {
  if (api::IsUnfoundedZero(message, "lag", message.lag())) {
    api::AddCaveat(message, "lag", api::kUnknown,
                   "The source may have records that the copy lacks.");
  }
}

}  // namespace weir::mirror
