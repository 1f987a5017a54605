// SPDX-License-Identifier: Apache-2.0
// The batches that one read of a log returned, without those that hold nothing to deliver: markers,
// and batches that compaction has emptied. It shares the bytes that were read. Immutable.
#pragma once

#include <cstddef>
#include <span>
#include <vector>

#include "common/base/bytes.h"
#include "common/records/batch.h"

namespace weir::share {

class BatchList {
 public:
  // `batches` are whole, and no header spans two pieces. They are all that the log has to deliver
  // in [from, end), and the first may begin below `from`.
  BatchList(Offset from, Offset end, Pieces batches);

  Offset from() const { return from_; }
  Offset end() const { return end_; }
  size_t size() const { return entries_.size(); }
  const records::BatchHeader& header(size_t index) const { return entries_[index].header; }

  // A whole batch, and what follows its header. They copy only if that spans several pieces.
  Bytes BatchAt(size_t index) const;
  Bytes RecordsAt(size_t index) const;

  // These batches, in ascending order. Nothing is copied.
  Pieces Select(std::span<const size_t> indexes) const;

 private:
  struct Entry {
    records::BatchHeader header;
    // Counts through all pieces.
    size_t position = 0;
    size_t end() const { return position + header.size(); }
  };

  Pieces Cut(size_t begin, size_t end) const;

  Offset from_;
  Offset end_;
  Pieces pieces_;
  std::vector<size_t> piece_ends_;
  std::vector<Entry> entries_;
};

}  // namespace weir::share
