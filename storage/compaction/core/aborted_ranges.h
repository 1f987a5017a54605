// SPDX-License-Identifier: Apache-2.0
// Which batches of a log belong to transactions that were aborted. A value.
#pragma once

#include <map>
#include <utility>

#include "common/records/batch.h"

namespace weir::compaction {

class AbortedRanges {
 public:
  void Add(ProducerId producer, Offset first, Offset marker) {
    firsts_[{producer, marker}] = first;
  }

  // True of their markers too.
  bool Has(const records::BatchHeader& header) const {
    if (!header.is_transactional()) return false;
    const auto next = firsts_.lower_bound({header.producer_id, header.base_offset});
    return next != firsts_.end() && next->first.first == header.producer_id &&
           next->second <= header.base_offset;
  }

 private:
  // By producer and marker.
  std::map<std::pair<ProducerId, Offset>, Offset> firsts_;
};

}  // namespace weir::compaction
