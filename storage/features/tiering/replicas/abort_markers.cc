// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/replicas/abort_markers.h"

#include <algorithm>
#include <cstdint>

#include "common/records/batch.h"
#include "common/records/batch_builder.h"
#include "common/records/marker.h"

namespace weir::tier {
namespace {

Bytes WithoutRecords(records::BatchHeader header) {
  header.attributes = records::kTransactionalBit;
  header.base_timestamp = {-1};
  header.count = 0;
  return records::AssembleBatch(header, "");
}

}  // namespace

void AbortMarkers::Find(const Bytes& batches) {
  records::BatchRun run(batches, records::BatchRun::Check::kHeaders);
  while (const auto batch = *run.Next()) {
    const auto marker =
        records::MarkerIn(batch->header, batch->bytes.view().substr(records::kHeaderBytes));
    if (!marker) continue;
    const Offset offset = batch->header.base_offset;
    Offset& latest = latest_.try_emplace(batch->header.producer_id, -1).first->second;
    if (!marker->commits) {
      previous_.try_emplace({offset, batch->header.producer_id},
                            latest < offset ? latest : Offset(-1));
    }
    latest = offset;
  }
}

Pieces AbortMarkers::WithoutUnmarked(const Bytes& batches,
                                     std::vector<log::AbortedTransaction>& aborted) const {
  const auto is_unmarked = [this](const auto& each) { return !Has(each); };
  if (std::ranges::none_of(aborted, is_unmarked)) return {batches};
  Pieces kept;
  records::BatchRun run(batches, records::BatchRun::Check::kHeaders);
  while (const auto batch = *run.Next()) {
    const records::BatchHeader& header = batch->header;
    const bool is_void = header.is_transactional() && !header.is_control() &&
                         std::ranges::any_of(aborted, [&](const log::AbortedTransaction& each) {
                           return each.producer == header.producer_id && is_unmarked(each) &&
                                  each.Overlaps(header.base_offset, header.end_offset());
                         });
    kept.push_back(is_void ? WithoutRecords(header) : batch->bytes);
  }
  std::erase_if(aborted, is_unmarked);
  return kept;
}

}  // namespace weir::tier
