// SPDX-License-Identifier: Apache-2.0
#include "storage/partition/corrupt_end.h"

#include <algorithm>
#include <map>

namespace weir::partition {
namespace {

// Offsets of the leader's own epoch must not be given twice, so such a range does not count.
const log::Damage* CorruptEnd(const LocalReplica& replica) {
  if (!replica.leading) return nullptr;
  const log::Log& log = *replica.log;
  for (const log::Damage& damage : log.damages()) {
    if (damage.to == log.end() && damage.from >= replica.rules->high_watermark() &&
        log.epochs().latest() < replica.leading) {
      return &damage;
    }
  }
  return nullptr;
}

}  // namespace

Answer<void> CheckEndIsIntact(const LocalReplica& replica) {
  if (CorruptEnd(replica) == nullptr) return {};
  return Refuse(ErrorCode::kNotLeaderOrFollower,
                "the leader's last batch is corrupt, and it waits for another replica; try again");
}

std::optional<Offset> UncommittedCorruptEnd(const LocalReplica& replica) {
  const log::Damage* damage = CorruptEnd(replica);
  // Until it is diagnosed, a range may include intact batches.
  if (damage == nullptr || damage->bytes == 0) return std::nullopt;
  const std::map<NodeId, Offset> ends = replica.rules->ReportedEnds();
  if (std::ranges::any_of(ends, [&](const auto& each) { return each.second > damage->from; })) {
    return std::nullopt;
  }
  const replica::Assignment& assignment = replica.rules->assignment();
  const auto lacks_it = [&](NodeId node) { return ends.contains(node); };
  // In-sync and eligible replicas have every committed record. A crash leaves a `cache` topic none.
  const bool is_known =
      std::ranges::any_of(assignment.isr, lacks_it) ||
      std::ranges::any_of(replica.wanted.eligible_leaders, lacks_it) ||
      (!assignment.flush && !ends.empty() && ends.size() + 1 == assignment.replicas.size());
  return is_known ? std::optional(damage->from) : std::nullopt;
}

}  // namespace weir::partition
