// SPDX-License-Identifier: Apache-2.0
#include "storage/log/transactions.h"

#include <algorithm>

#include "common/base/planted_bug.h"
#include "common/records/marker.h"

namespace weir::log {

void Transactions::Apply(const records::BatchHeader& header, std::string_view records) {
  // What compaction has emptied may have lost its marker too.
  if (!header.is_transactional() || header.count == 0) return;
  facts_.changed_end = header.end_offset();
  if (!header.is_control()) {
    facts_.open.try_emplace(header.producer_id, header.base_offset, header.producer_epoch);
    return;
  }
  const auto marker = records::MarkerIn(header, records);
  if (!marker) return;
  const auto open = facts_.open.extract(header.producer_id);
  if (open.empty()) return;
  const Offset first = open.mapped().first;
  ended_.push_back({first, header.base_offset});
  if (marker->commits || PLANTED_BUG("log: aborted transactions are forgotten")) return;
  facts_.aborted.push_back(
      {header.producer_id, first, header.base_offset, FirstOpenOr(header.end_offset())});
}

void Transactions::Miss(Offset from) {
  facts_.unsure_from = std::min(facts_.unsure_from, FirstOpenOr(from));
}

void Transactions::DropAbortedBefore(Offset end) {
  auto& aborted = facts_.aborted;
  const auto kept = std::ranges::lower_bound(aborted, end, {}, &Aborted::marker);
  // A new vector gives the memory back.
  if (kept != aborted.begin()) aborted = std::vector(kept, aborted.end());
}

void Transactions::Forget(Offset start, Offset high_watermark) {
  DropAbortedBefore(start);
  ended_.erase(ended_.begin(),
               std::ranges::lower_bound(ended_, high_watermark, {}, &Ended::marker));
}

Offset Transactions::FirstOpenOr(Offset end) const {
  for (const auto& [producer, open] : facts_.open) end = std::min(end, open.first);
  return end;
}

Offset Transactions::StableEnd(Offset high_watermark) const {
  if (!has_any()) return high_watermark;
  Offset end = FirstOpenOr(std::min(high_watermark, facts_.unsure_from));
  for (auto at = ended_.rbegin(); at != ended_.rend() && at->marker >= high_watermark; ++at) {
    end = std::min(end, at->first);
  }
  return end;
}

std::vector<Transactions::Aborted> Transactions::AbortedIn(Offset from, Offset to) const {
  std::vector<Aborted> found;
  if (from >= to) return found;
  auto at = std::ranges::lower_bound(facts_.aborted, from, {}, &Aborted::marker);
  for (; at != facts_.aborted.end(); ++at) {
    if (at->first < to) found.push_back(*at);
    if (at->stable_end >= to) break;
  }
  return found;
}

const Transactions::Open* Transactions::OpenOf(ProducerId producer) const {
  const auto found = facts_.open.find(producer);
  return found == facts_.open.end() ? nullptr : &found->second;
}

}  // namespace weir::log
