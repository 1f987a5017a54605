// SPDX-License-Identifier: Apache-2.0
// Matches the aborted transactions of downloaded batches with their markers. The bucket may list
// one whose marker no log has: a restore, an unclean election or a lost object has cut it off. A
// local log cannot express that, so its records are emptied, as compaction would. Pure.
#pragma once

#include <set>
#include <utility>
#include <vector>

#include "common/base/bytes.h"
#include "storage/log/format/transaction_index.h"

namespace weir::tier {

class AbortMarkers {
 public:
  // Notes the abort markers among whole batches.
  void Find(const Bytes& batches);
  bool Has(const log::AbortedTransaction& aborted) const {
    return found_.contains({aborted.marker, aborted.producer});
  }

  // Removes from `aborted`, which describes `batches`, those whose marker was not found, and
  // returns the batches without their records.
  Pieces WithoutUnmarked(const Bytes& batches, std::vector<log::AbortedTransaction>& aborted) const;

 private:
  std::set<std::pair<Offset, ProducerId>> found_;
};

}  // namespace weir::tier
