// SPDX-License-Identifier: Apache-2.0
// Finds a page of matches in one partition. It says what to read next and is given the batches, so
// it does no I/O itself. A log can only be read forwards: for the newest records first it reads
// windows of offsets that end where the previous one began.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/ids.h"
#include "common/records/batch.h"
#include "proto/node/leader_records.pb.h"
#include "storage/features/search/core/record_filter.h"
#include "storage/features/search/core/search_limits.h"

namespace weir::search {

class PartitionScan {
 public:
  // The offsets that may be read: [start, end).
  struct Range {
    Offset start;
    Offset end;
  };
  struct Read {
    Offset from;
    size_t max_bytes = 0;
  };
  // The result of a Read.
  struct Fetched {
    // Whole batches, without those of aborted transactions.
    Bytes batches;
    // The offset after all that was read, including what was left out.
    Offset next;
    // The size of all that was read.
    size_t read_bytes = 0;
  };

  // `search` and `filter` outlive it. `position` as in Cursor.
  PartitionScan(const Search& search, const RecordFilter& filter, int32_t partition, Range range,
                Offset position, int64_t budget_bytes);

  // Nothing once the page is full, the range is read or the budget is used up.
  std::optional<Read> NextRead() const;
  // For a search that runs oldest first: no record before `next` matches.
  void SkipTo(Offset next);
  // Decompresses, decodes and filters, which may take long. Without a registry `decoder` is null.
  void Consume(const Fetched& fetched, schema::FieldDecoder* decoder = nullptr);
  // Moves what it found into `response`.
  void Finish(node::v1::ScanResponse& response) &&;

 private:
  bool is_full() const { return result_.has_next_timestamp_ms(); }
  bool is_at_end() const;
  bool has_budget() const;
  Offset WindowStart() const;
  void ConsumeForwards(const std::vector<records::BatchRun::Batch>& batches, Offset next);
  void ConsumeBackwards(const std::vector<records::BatchRun::Batch>& batches, Offset next);
  // Tests the records of `batch` that lie in `range`, in the direction of the search.
  void ScanBatch(const records::BatchRun::Batch& batch, Range range);
  // `decoded_bytes` is the sum for one batch. Returns false if that is too much to go on.
  bool Count(const schema::DecodedRecord& decoded, size_t& decoded_bytes);
  void Skip(const records::BatchHeader& header, const Refusal& why);
  void Add(admin::v1::Record record);

  const Search& search_;
  const RecordFilter& filter_;
  const Range range_;
  const int64_t budget_bytes_;
  // Only during Consume.
  schema::FieldDecoder* decoder_ = nullptr;
  Offset position_;
  // Both start small, for a page is often near the end, and grow.
  size_t read_bytes_ = 32 << 10;
  int64_t window_ = 1;
  // Where the last read ended that did not cover its window. Later windows bisect what lies above
  // it, and one of a single offset is always covered.
  Offset short_read_end_ = Offset::Max();
  int reads_ = 0;
  bool has_seen_batch_ = false;
  node::v1::ScannedPartition result_;
  size_t page_bytes_ = 0;
  // Only the counts and the skipped batches.
  node::v1::ScanResponse totals_;
};

}  // namespace weir::search
