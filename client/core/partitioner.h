// SPDX-License-Identifier: Apache-2.0
// Which partition a record belongs to: the same one that Kafka's own clients choose for its key;
// for one without a key, any, such that batches fill and each partition gets its share.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "client/core/routes.h"
#include "common/base/ids.h"
#include "common/records/key_partition.h"

namespace weir::client {

using records::Murmur2;
using records::PartitionOfKey;

// One of them, by `chance`, that has a leader; any if none has. `partitions` is not empty.
PartitionIndex DrawPartition(const std::vector<PartitionRoute>& partitions, uint64_t chance);

// Where records without a key go: to one partition until about a batch's worth of bytes went there,
// then to the next one that is drawn. Counted in bytes and not in batches, or a slow leader, whose
// batches are larger, would get more (Kafka's KIP-794).
class StickyPartition {
 public:
  // None: the next one must be drawn.
  std::optional<PartitionIndex> index() const { return index_; }
  void MoveTo(PartitionIndex index);
  void Leave() { index_.reset(); }

  // Whether the next record, of `size` bytes, goes there too. `joins`: there is room for it in the
  // batch that is open there, which is better filled than left behind.
  bool Keeps(size_t size, size_t batch_bytes, bool joins) const;
  void Took(size_t size) { bytes_ += size; }

 private:
  std::optional<PartitionIndex> index_;
  // Since it was drawn.
  size_t bytes_ = 0;
};

}  // namespace weir::client
