// SPDX-License-Identifier: Apache-2.0
// Joins the records of small batches into one, in their order, so that they cost one append. Pure.
#pragma once

#include <cstddef>

#include "common/base/bytes.h"
#include "common/records/batch.h"
#include "common/records/batch_builder.h"

namespace weir::partition {

class PendingBatch {
 public:
  // Whether `header` says nothing that its records would lose in another batch: it is not
  // transactional, idempotent, compressed or a marker.
  static bool IsPlain(const records::BatchHeader& header);
  // An upper bound on the size of a batch that holds only these records.
  static size_t SizeBound(const records::BatchHeader& header);

  bool empty() const { return builder_.empty(); }
  // An upper bound on the size after Add.
  size_t SizeWith(const records::BatchHeader& header) const;

  // `batch` is plain and valid, and `header` is its header.
  void Add(const records::BatchHeader& header, const Bytes& batch);
  // Leaves it empty.
  Bytes Take() { return builder_.Build(); }

 private:
  records::BatchBuilder builder_;
};

}  // namespace weir::partition
