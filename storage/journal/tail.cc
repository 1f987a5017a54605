// SPDX-License-Identifier: Apache-2.0
#include "storage/journal/tail.h"

#include <utility>

#include "common/base/planted_bug.h"

namespace weir::journal {

void TailFold::Apply(const RecordHead& head, std::optional<uint64_t> position, Ticket ticket) {
  if (head.kind == RecordKind::kForget) {
    found_.erase(head.partition);
    return;
  }
  auto [at, added] = found_.try_emplace(head.partition);
  Found& found = at->second;
  // An offset is used again only after a Forget, so an overlap proves that one was lost.
  if (added || (head.offset < found.tail.back().end &&
                !PLANTED_BUG("journal: records outlive a lost Forget"))) {
    found = {.tail = {}, .first = ticket};
  }
  found.tail.push_back({position.value_or(0), head.length, head.offset, head.end, head.epoch,
                        position.has_value(), head.checksum});
  found.last = ticket;
}

std::map<PartitionId, TailFold::Found> TailFold::Take() { return std::exchange(found_, {}); }

}  // namespace weir::journal
