// SPDX-License-Identifier: Apache-2.0
// Reads a segment's identifiers in order, and passes over corrupt slots. A missing file is one
// without identifiers. One strand only.
#pragma once

#include <cstdint>
#include <optional>
#include <utility>

#include "common/base/bytes.h"
#include "common/base/error.h"
#include "common/base/ids.h"
#include "common/host/task.h"
#include "storage/log/files.h"
#include "storage/log/format/identifier.h"
#include "storage/log/identifier_writer.h"
#include "storage/log/sector_reader.h"

namespace weir::log {

// What the end of a ".batchindex" says about its segment.
struct IdentifiedEnd {
  // Where the last identified batch ends.
  uint64_t position = 0;
  // The segment was synced at least this far.
  uint64_t synced_position = 0;
  // The file ends with an intact identifier, so nothing suggests that later ones are lost.
  bool looks_complete = false;
  // Where the last batch ends whose identifier is not inferred.
  std::optional<Boundary> confirmed;
};

class IdentifierReader {
 public:
  IdentifierReader(SectorReader file, IdentifierCodec codec)
      : file_(std::move(file)), codec_(codec) {}
  // It has no file.
  explicit IdentifierReader(IdentifierCodec codec)
      : IdentifierReader({nullptr, PageCache::kUse}, codec) {}

  // The slots from `slot` on are in memory.
  void AddBuffer(uint64_t slot, Bytes slots);

  void MoveTo(uint64_t slot);
  // About so many slots will be needed, so the next read gets them at once.
  void Expect(uint64_t slots) { expected_slots_ = slots; }
  // Moves to the first identifier that ends above `offset`, or to some slot shortly before it.
  // The segment has about the offsets in [base, end).
  host::Task<Result<void>> Seek(Offset offset, Offset base, Offset end);
  host::Task<Result<uint64_t>> CountSlots();
  // Apart from inferred identifiers, it looks no further back than the batch that ends at
  // `position`.
  host::Task<Result<IdentifiedEnd>> FindEnd(uint64_t position);

  // Passes the identifiers that lie before `boundary`. Returns false if Read must come first.
  bool AdvanceTo(Boundary boundary);
  host::Task<Result<void>> Read();

  // After AdvanceTo, the next identifier if there is one.
  const std::optional<SlottedIdentifier>& next() const { return next_; }
  // The slot that follows the last identifier that was passed.
  uint64_t passed_slots() const { return passed_slots_; }
  const SectorReader& file() const { return file_; }

 private:
  host::Task<Result<Bytes>> ReadSlots(uint64_t slot, uint64_t count);
  std::optional<Identifier> DecodeIn(const Bytes& slots, uint64_t first, uint64_t index) const;

  SectorReader file_;
  IdentifierCodec codec_;
  uint64_t buffer_slot_ = UINT64_MAX;
  Bytes buffer_;
  // The slots from `window_slot_` on. The next one to decode is `slot_`.
  Bytes window_;
  uint64_t window_slot_ = 0;
  uint64_t slot_ = 0;
  uint64_t passed_slots_ = 0;
  uint64_t expected_slots_ = 0;
  bool is_at_end_ = false;
  std::optional<SlottedIdentifier> next_;
};

}  // namespace weir::log
