// SPDX-License-Identifier: Apache-2.0
// The one way to read a segment: batch by batch, each compared with its identifier. Reads,
// recovery, scrubbing, truncation and repair all use it, so they agree on what is corrupt.
//
// A batch has no identifier if an earlier version or Kafka wrote it, or if its slot is corrupt. It
// then counts as intact if its checksum holds and it fits between its neighbours. Otherwise the
// corruption extends to the next intact batch that its length or an index entry
// points to, or to the next identifier. One strand only.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "common/base/bytes.h"
#include "common/base/error.h"
#include "common/base/ids.h"
#include "common/host/task.h"
#include "common/records/batch.h"
#include "storage/log/damage.h"
#include "storage/log/files.h"
#include "storage/log/format/epoch_checkpoint.h"
#include "storage/log/format/identifier.h"
#include "storage/log/format/segment.h"
#include "storage/log/identifier_reader.h"
#include "storage/log/sector_reader.h"

namespace weir::log {

// An intact batch, or a corrupt range.
struct ScannedBatch {
  // As it is stored, or else as the batch or its neighbours imply it.
  Identifier identifier;
  bool is_identified = false;
  // It has no identifier and may begin an epoch or follow a gap, but the next batch bounds both.
  bool is_bounded = false;
  // It has no identifier, and the next batch is known to have this leader epoch.
  LeaderEpoch next_epoch = kNoLeaderEpoch;
  // Set if the identifier is from the segment's own file.
  std::optional<uint64_t> slot;
  // Says why it is corrupt. Only if that is empty are the header and the bytes set.
  std::string fault;
  records::BatchHeader header;
  // They are valid until the scan reads more.
  std::string_view bytes;

  bool is_intact() const { return fault.empty(); }
  // The file ends within or before the batch.
  bool is_cut_short() const;
};

struct ScanOptions {
  PageCache cache = PageCache::kUse;
  size_t read_bytes = 1 << 20;
  // If this returns false, the batch comes with only its header, and is not verified any further.
  std::function<bool(const records::BatchHeader&)> wants_records = nullptr;
  // Identifies the next batch if the segment's own file does not.
  std::function<std::optional<Identifier>(Boundary)> identify = nullptr;

  // The rest judges batches without identifiers. `epochs` outlives the scan.
  bool may_have_gaps = true;
  std::shared_ptr<const Indexes> indexes = nullptr;
  const LeaderEpochs* epochs = nullptr;
};

class SegmentScan {
 public:
  // It begins at the front of the segment. `records` is null if the file is missing.
  SegmentScan(std::string path, FilePointer records, IdentifierReader identifiers, Offset base,
              Boundary end, ScanOptions options);

  void SetEnd(Boundary end) { end_ = end; }
  // Continues where an earlier scan of the same files has stopped.
  void MoveTo(Boundary boundary, uint64_t slot);
  // Moves to `position`, where the batch with `offset` begins, or the first one above it.
  host::Task<Result<void>> MoveTo(uint64_t position, Offset offset);
  // Moves to the batch with `offset`, or to an earlier one. It needs the indexes.
  host::Task<Result<void>> Seek(Offset offset);

  bool is_done() const { return at_.position >= end_.position; }
  // Returns nothing if Read must come first. The scan is not done.
  std::optional<ScannedBatch> Next();
  host::Task<Result<void>> Read();
  // Both in one, for a caller that waits between batches.
  host::Task<Result<ScannedBatch>> ReadNext();
  // Visits the rest, or until `visit` returns false.
  host::Task<Result<void>> ForEach(std::function<bool(const ScannedBatch&)> visit);

  // The next Read replaces the bytes of the batches that were returned.
  bool needs_records() const { return needed_bytes_ > 0; }
  // Of batches that were returned since then. It holds little more memory than its size.
  Bytes BytesAt(uint64_t position, size_t size) const;
  Damage DamageOf(const ScannedBatch& corrupt) const;
  Offset base() const { return base_; }
  Boundary end() const { return end_; }
  const std::string& path() const { return path_; }
  SectorReader& records() { return records_; }
  IdentifierReader& identifiers() { return identifiers_; }

 private:
  host::Task<Result<void>> SeekByIndex(Offset offset);
  std::optional<ScannedBatch> NextIdentified(const Identifier& identifier);
  std::optional<ScannedBatch> NextUnidentified();
  // The batch at `position`, which must pass `check` and end at or before `limit`.
  template <class Check>
  std::optional<ScannedBatch> Parse(uint64_t position, uint64_t limit, Check check);
  // They may be fewer than `size` at the end of the file. Nothing if they must be read first.
  std::optional<std::string_view> Peek(uint64_t position, size_t size);
  std::string WhyMisplaced(const records::BatchHeader& header, uint64_t position,
                           const Identifier& successor) const;

  std::string path_;
  SectorReader records_;
  IdentifierReader identifiers_;
  Offset base_;
  Boundary end_;
  ScanOptions options_;

  Boundary at_;
  // Nothing at the first batch, where `at_.offset` is only a lower bound.
  std::optional<LeaderEpoch> previous_epoch_;
  // Why the unidentified batch at `at_` is corrupt, and where the next intact one is looked for.
  std::string fault_;
  uint64_t candidate_ = 0;

  Bytes chunk_;
  uint64_t chunk_position_ = 0;
  uint64_t file_end_ = UINT64_MAX;
  uint64_t needed_position_ = 0;
  size_t needed_bytes_ = 0;
};

}  // namespace weir::log
