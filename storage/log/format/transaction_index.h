// SPDX-License-Identifier: Apache-2.0
// The aborted transactions whose markers are in one segment: Kafka's file "<base>.txnindex", with
// entries of 34 bytes in the order of their markers. A footer follows them, with a checksum and the
// offset up to which the file is complete. It is shorter than an entry, so Kafka's reader skips it.
//
// The entries stay on disk. This value holds one summary for each block of them, enough to tell
// which blocks a lookup must read. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/ids.h"

namespace weir::log {

struct AbortedTransaction {
  ProducerId producer;
  Offset first;
  Offset marker;
  // No transaction that ends later began below it.
  Offset stable_end;

  bool Overlaps(Offset from, Offset to) const { return marker >= from && first < to; }
  bool operator==(const AbortedTransaction&) const = default;
};

class TransactionIndex {
 public:
  static constexpr size_t kEntryBytes = 34;
  static constexpr size_t kBlockEntries = 256;

  struct Block {
    uint64_t position = 0;
    uint32_t bytes = 0;
    uint32_t checksum = 0;
    Offset first_min = Offset::Max();
    Offset marker_max;

    // Nothing if `entries` is not what was written there.
    std::optional<std::vector<AbortedTransaction>> Decode(std::string_view entries) const;
  };

  // Adds the entries with markers in [end(), end), which are sorted by them. Returns what the file
  // must hold from the previous entry_bytes() to its end. `salt` is from SaltOf.
  std::string Extend(std::span<const AbortedTransaction> entries, Offset end, uint32_t salt = 0);

  // Of a file that is intact and complete up to `required`, the part below `end`.
  static std::optional<TransactionIndex> Decode(std::string_view file, Offset required, Offset end,
                                                uint32_t salt = 0);

  // It has every transaction with a marker below this offset.
  Offset end() const { return end_; }
  uint64_t entry_bytes() const { return entry_bytes_; }
  const std::vector<Block>& blocks() const { return blocks_; }

 private:
  void Add(const AbortedTransaction& entry, std::string_view encoded);

  std::vector<Block> blocks_;
  Offset end_;
  uint64_t entry_bytes_ = 0;
  uint32_t checksum_ = 0;
};

}  // namespace weir::log
