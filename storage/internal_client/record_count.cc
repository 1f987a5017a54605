// SPDX-License-Identifier: Apache-2.0
#include "storage/internal_client/record_count.h"

#include <algorithm>

#include "common/base/concat.h"

namespace weir::storage {

RecordCount RecordCount::Of(const node::v1::LeaderOffsetsResponse& found) {
  RecordCount count;
  for (const auto& each : found.partitions()) {
    count.AddBefore(each, each.offsets().high_watermark());
  }
  if (!found.unavailable().empty()) count.AddUnknown();
  return count;
}

void RecordCount::AddBefore(const node::v1::LeaderOffsetsResponse::Partition& partition,
                            int64_t end) {
  Add(std::max<int64_t>(end - partition.offsets().log_start_offset(), 0), partition.is_dense());
}

void RecordCount::Add(int64_t offsets, bool is_exact) {
  count_ += offsets;
  is_exact_ &= is_exact || offsets == 0;
}

std::string RecordCount::Text() const {
  if (!is_known_) return "an unknown number of records";
  return Concat(is_exact_ ? "" : "up to ", count_, count_ == 1 ? " record" : " records");
}

}  // namespace weir::storage
