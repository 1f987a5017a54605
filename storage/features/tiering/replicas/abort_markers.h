// SPDX-License-Identifier: Apache-2.0
// Matches the aborted transactions of downloaded batches with their markers. The bucket may list
// one whose marker no log has: a restore, an unclean election or a lost object has cut it off. A
// local log cannot express that, so its records are emptied, as compaction would. Pure.
#pragma once

#include <map>
#include <utility>
#include <vector>

#include "common/base/bytes.h"
#include "storage/log/format/transaction_index.h"

namespace weir::tier {

class AbortMarkers {
 public:
  // Notes the markers among whole batches. They follow those of the previous call, or begin anew.
  void Find(const Bytes& batches);
  // A later transaction of the same producer can have got the lost marker's offset.
  bool Has(const log::AbortedTransaction& aborted) const {
    const auto found = previous_.find({aborted.marker, aborted.producer});
    return found != previous_.end() && found->second < aborted.first;
  }

  // Removes from `aborted`, which describes `batches`, those whose marker was not found, and
  // returns the batches without their records.
  Pieces WithoutUnmarked(const Bytes& batches, std::vector<log::AbortedTransaction>& aborted) const;

 private:
  // For each abort marker, the offset of its producer's previous marker, or -1.
  std::map<std::pair<Offset, ProducerId>, Offset> previous_;
  std::map<ProducerId, Offset> latest_;
};

}  // namespace weir::tier
