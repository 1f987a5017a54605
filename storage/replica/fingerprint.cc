// SPDX-License-Identifier: Apache-2.0
#include "storage/replica/fingerprint.h"

#include <algorithm>
#include <ranges>

#include "common/base/planted_bug.h"

namespace weir::replica {
namespace {

// The leader has read its log from this offset to `end`, and found nothing corrupt.
Offset IntactFrom(const LogTail& leader, Offset end) {
  for (const Fingerprint& batch : std::views::reverse(leader.batches)) {
    if (batch.end >= end) end = std::min(end, batch.base);
  }
  return end;
}

}  // namespace

TailComparison Compare(const LogTail& leader, const LogTail& follower) {
  const Offset intact_from = IntactFrom(leader, follower.end);
  TailComparison comparison;
  for (const Fingerprint& batch : follower.batches) {
    const auto other = std::ranges::upper_bound(leader.batches, batch.base, {}, &Fingerprint::end);
    if (other == leader.batches.end() || other->base >= batch.end) continue;
    if (other->epoch != batch.epoch) break;
    const bool is_confirmed = batch.end <= follower.unconfirmed_from;
    if (other->checksum == 0 || batch.checksum == 0) {
      // Nothing can confirm the batch any more, so the follower fetches it again. That must not
      // cost the last intact copy of a later one.
      const bool is_safe = batch.base >= intact_from || PLANTED_BUG("tails: any leader replaces");
      const bool is_believed = is_confirmed || PLANTED_BUG("tails: compaction confirms a batch");
      if (is_safe && !is_believed && !comparison.replaced) comparison.replaced = batch;
    } else if (*other == batch || PLANTED_BUG("tails: checksums are not compared")) {
      comparison.agreed_end = batch.end;
    } else {
      comparison.conflict = {.batch = batch,
                             .is_confirmed_at_leader = other->end <= leader.unconfirmed_from,
                             .is_confirmed_at_follower = is_confirmed};
      comparison.replaced = comparison.replaced.value_or(batch);
      break;
    }
  }
  return comparison;
}

}  // namespace weir::replica
