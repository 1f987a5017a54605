// SPDX-License-Identifier: Apache-2.0
// The transaction indexes of a log's segments. Together they hold the aborted transactions with
// markers in a range of offsets; later ones are in memory, in Transactions. A log in which nothing
// was aborted has no such files.
//
// The files are synced before the producer snapshot that names their range. What they hold outside
// that range is ignored, and overwritten before the range grows over it, so truncation need not
// touch them. One strand; one change at a time, with lookups beside it.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "common/host/disk.h"
#include "common/host/task.h"
#include "storage/log/format/transaction_index.h"
#include "storage/log/segment.h"

namespace weir::log {

class TransactionIndexes {
 public:
  using Entries = std::vector<AbortedTransaction>;

  TransactionIndexes() = default;
  // `disk` outlives it.
  TransactionIndexes(host::Disk& disk, std::string folder);

  // Offset::Max() while there are no files.
  Offset from() const { return from_; }
  bool Reaches(Offset offset) const { return from_ != Offset::Max() && end_ > offset; }
  // Changes whenever entries may have been removed.
  uint64_t generation() const { return generation_; }

  // Sets the range to that of a snapshot at `end`, and verifies the files that it needs. Returns
  // the base offset of the first segment whose index must be rebuilt, if there is one.
  host::Task<Result<std::optional<Offset>>> Load(std::vector<SegmentPointer> segments, Offset from,
                                                 Offset end);
  // Extends the range to `end`. `entries` has all that are not indexed yet, in their order.
  host::Task<Result<void>> Extend(std::vector<SegmentPointer> segments, Entries entries,
                                  Offset end);
  // The transactions with anything in [from, to). kCorrupt or kNotFound: a file has changed.
  host::Task<Result<Entries>> Find(Offset from, Offset to) const;

  // Before the segments in [base, end) are replaced by one: returns their entries and removes the
  // file at `base`, so that a crash leaves no index of other records there.
  host::Task<Result<Entries>> BeginReplace(Offset base, Offset end);
  // Afterwards: writes the index of the new segment.
  host::Task<Result<void>> FinishReplace(Offset base, Offset end, Entries entries);
  // For a log that is about to grow at its front: the range becomes [0, end), and has `entries`
  // too. Of two with the same marker, the one that begins first stays.
  host::Task<Result<void>> Merge(std::vector<SegmentPointer> segments, Entries entries, Offset end);
  // Then writes the index of the new first segment. From `join` on, it has the batches of the
  // segment at `replaced`.
  host::Task<Result<void>> AddFront(const Segment& segment, Offset join,
                                    std::optional<Offset> replaced, Entries entries);
  // The markers below it are indexed.
  Offset end() const { return end_; }

  // The segments below `base` are deleted.
  void DropBefore(Offset base);
  void Clear();

 private:
  struct Wanted {
    Offset base;
    TransactionIndex::Block block;
  };

  std::string PathOf(Offset base) const;
  // Up to where the index of segments[i] reaches, in a range that ends at `end`.
  static Offset LimitOf(const std::vector<SegmentPointer>& segments, size_t i, Offset end);
  host::Task<Result<void>> Write(Offset base, uint64_t position, std::string bytes);
  // Replaces the file at `base` in one step, with `entries` and those of the index at `source`
  // whose markers are at `kept_from` or above.
  host::Task<Result<void>> Rewrite(Offset base, Offset limit, std::optional<Offset> source,
                                   Offset kept_from, Entries entries);
  host::Task<Result<Entries>> Read(std::vector<Wanted> blocks) const;

  host::Disk* disk_ = nullptr;
  std::string folder_;
  Offset from_ = Offset::Max();
  Offset end_;
  uint64_t generation_ = 0;
  std::map<Offset, TransactionIndex> by_base_;
};

}  // namespace weir::log
