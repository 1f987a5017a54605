// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/compaction/core/key_scan.h"

#include <algorithm>
#include <utility>

#include "common/base/planted_bug.h"
#include "common/records/batch.h"
#include "storage/compaction/core/dirty_scan.h"

namespace weir::tier {
namespace {

// An index speaks only for its own object. An unclean election or a restore can drop a marker
// beyond it, and the producer may then commit records at those offsets.
log::AbortedTransaction WithinObject(log::AbortedTransaction aborted, const DataObject& object) {
  if (PLANTED_BUG("tier: an abort beyond the remote end is trusted")) return aborted;
  const auto first_batch = records::ParseHeader(object.batches.view());
  aborted.first =
      std::max(aborted.first, first_batch ? first_batch->base_offset : object.index.base);
  aborted.marker = std::min(aborted.marker, object.index.end - int64_t{1});
  return aborted;
}

}  // namespace

Result<bool> KeyScan::Take(const DataObject& object) {
  compaction::AbortedRanges aborted;
  for (const log::AbortedTransaction& listed : object.index.aborted) {
    const log::AbortedTransaction each = WithinObject(listed, object);
    aborted.Add(each.producer, each.first, each.marker);
    aborted_.Add(each.producer, each.first, each.marker);
  }
  aborted_count_ += object.index.aborted.size();
  compaction::DirtyScan scan(mapped_end_, &map_, std::move(aborted));
  records::BatchRun batches(object.batches);
  while (true) {
    auto batch = batches.Next();
    if (!batch) return Fail(Error::Kind::kCorrupt, batch.error().message);
    if (!*batch) break;
    if (scan.Take((*batch)->header, (*batch)->bytes.view())) continue;
    mapped_end_ = scan.mapped_end();
    return false;
  }
  mapped_end_ = std::max(mapped_end_, object.index.end);
  return aborted_count_ < kAbortedMax;
}

// It names no producers: each object stores their state, so their batches need not stay.
compaction::FilterScope KeyScan::Scope() const {
  compaction::FilterScope scope;
  scope.map = &map_;
  scope.mapped_end = mapped_end_;
  scope.aborted = aborted_;
  return scope;
}

}  // namespace weir::tier
