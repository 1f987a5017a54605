// SPDX-License-Identifier: Apache-2.0
// A data object: record batches as they are in the log, an index, and the producer state at the
// object's end. Its ManifestEntry has the size of each section, so one ranged GET reads any of
// them. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/error.h"
#include "common/base/ids.h"
#include "common/base/time.h"
#include "common/records/marker.h"
#include "storage/features/tiering/core/manifest.h"
#include "storage/log/format/epoch_checkpoint.h"
#include "storage/log/format/transaction_index.h"
#include "storage/log/producers.h"

namespace weir::tier {

// Of an object's batches, unless a single batch is larger.
inline constexpr int64_t kObjectBytesMax = 16 << 20;
inline constexpr size_t kBlockBytes = 1 << 20;

// Whole batches: at most kBlockBytes of them, or a single larger one.
struct Block {
  // The batches of earlier blocks end at or below it.
  Offset first;
  uint64_t position = 0;
  uint32_t bytes = 0;
  WallTime largest_timestamp = kNoTime;
  uint32_t checksum = 0;

  // kCorrupt unless `content` is exactly this block.
  Result<void> Verify(std::string_view content) const;
  bool operator==(const Block&) const = default;
};

struct ObjectIndex {
  Offset base;
  Offset end;
  // Back to back from position 0. Empty if compaction left no batch.
  std::vector<Block> blocks;
  // Those that overlap [base, end), in the order of their markers.
  std::vector<log::AbortedTransaction> aborted;
  // Of the object's batches.
  log::LeaderEpochs epochs;

  // The first block that can have a batch that ends above `offset`; 0 if there are no blocks. After
  // compaction, that batch may be in a later block or object.
  size_t BlockOf(Offset offset) const;
  bool operator==(const ObjectIndex&) const = default;
};

struct BuiltObject {
  // Without an id, because each attempt to upload it gets a new one.
  ManifestEntry entry;
  Pieces content;
  // Of its last batch.
  LeaderEpoch last_epoch = kNoLeaderEpoch;
};

// Shares the bytes that it is given, and copies none.
class ObjectBuilder {
 public:
  explicit ObjectBuilder(Offset base, size_t block_bytes = kBlockBytes);

  // Adds whole batches whose checksums the caller has verified, and applies them to `producers`.
  // kCorrupt if they are malformed or out of order; the builder is then of no further use.
  Result<void> Add(const Bytes& batches, log::Producers* producers = nullptr);

  int64_t bytes() const { return entry_.bytes; }
  // The end of the last batch, or the base.
  Offset end() const { return entry_.end; }

  // `end` is at least end(), and above the base. `producers` is the state at `end`.
  BuiltObject Finish(Offset end, std::vector<log::AbortedTransaction> aborted,
                     const log::Producers& producers, WallTime now) &&;

 private:
  void AddBatch(const records::BatchHeader& header);

  size_t block_bytes_;
  ManifestEntry entry_;
  ObjectIndex index_;
  Pieces content_;
};

// These return kCorrupt unless the bytes are intact and belong to `entry`, and kInvalid for a later
// version of the format.

// `section` is entry.index_bytes from position entry.bytes.
Result<ObjectIndex> DecodeIndex(const ManifestEntry& entry, std::string_view section);
// `section` is the last entry.producers_bytes of the object.
Result<log::Producers> DecodeProducers(const ManifestEntry& entry, std::string_view section);

struct DataObject {
  Bytes batches;
  ObjectIndex index;
  log::Producers producers;
};
// Verifies all of an object, including each block.
Result<DataObject> DecodeObject(const ManifestEntry& entry, const Bytes& content);

// The runs of intact blocks in a damaged object, in order and without producer state. There are
// none without the index, which alone knows the aborted transactions.
std::vector<DataObject> IntactParts(const ManifestEntry& entry, const Bytes& content);

// A new object with the batches that end in (start, end]. `producers` is the state at `end`.
Result<BuiltObject> SliceObject(const DataObject& object, Offset start, Offset end,
                                const log::Producers& producers, WallTime created_at);

// The markers that lie beyond the object, of transactions that have begun in it or before it. All
// uploaded transactions are decided. The aborts come first, in the order of `index.aborted`.
std::vector<records::Marker> MarkersBeyond(const ObjectIndex& index,
                                           const log::Producers& producers);

// The entry, without an id, of an object that no manifest describes. If it has no timestamps, its
// age counts from `now`. kCorrupt unless its sections can be told apart.
Result<ManifestEntry> EntryOfObject(const Bytes& content, WallTime now);

// Stands for records whose object is not known. No object is written under its id, so it is
// reported and repaired like any other missing one.
ManifestEntry MissingEntry(Offset base, Offset end, WallTime now);

}  // namespace weir::tier
