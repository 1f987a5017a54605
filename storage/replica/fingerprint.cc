// SPDX-License-Identifier: Apache-2.0
#include "storage/replica/fingerprint.h"

#include <algorithm>

#include "common/base/planted_bug.h"

namespace weir::replica {

TailComparison Compare(const LogTail& leader, const LogTail& follower) {
  TailComparison comparison;
  for (const Fingerprint& batch : follower.batches) {
    const auto other = std::ranges::upper_bound(leader.batches, batch.base, {}, &Fingerprint::end);
    if (other == leader.batches.end() || other->base >= batch.end) continue;
    if (other->epoch != batch.epoch) break;
    if (*other != batch && !PLANTED_BUG("tails: checksums are not compared")) {
      comparison.conflict = {.batch = batch,
                             .is_confirmed_at_leader = other->end <= leader.unconfirmed_from,
                             .is_confirmed_at_follower = batch.end <= follower.unconfirmed_from};
      break;
    }
    comparison.agreed_end = batch.end;
  }
  return comparison;
}

}  // namespace weir::replica
