// SPDX-License-Identifier: Apache-2.0
// What the journal is told of one partition's log: a head of fixed size and, for an append, the
// batch as it lies in a segment. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "common/base/ids.h"

namespace weir::journal {

enum class RecordKind : uint8_t {
  kAppend = 1,      // Batches that begin at `offset` and end at `end`.
  kForget = 2,      // All that was told before is in the segments, synced, or no longer matters.
  kIdentifier = 3,  // Like kAppend, but the batch is only in its segment.
};

struct RecordHead {
  static constexpr size_t kBytes = 45;

  PartitionId partition;
  RecordKind kind = RecordKind::kForget;
  // From here on not of a kForget.
  Offset offset;
  Offset end;
  LeaderEpoch epoch;
  // Of the batch.
  uint32_t length = 0;
  // The checksum in the header of a kIdentifier's batch, or 0 if that is not known. The frame's
  // table has it in the place of a copy's checksum, so it is no part of the encoded head.
  uint32_t checksum = 0;

  // How many bytes of batches the journal stores for this record.
  uint32_t body_bytes() const { return kind == RecordKind::kAppend ? length : 0; }

  // Appends to `bytes`.
  void Encode(std::string* bytes) const;
  static std::optional<RecordHead> Decode(std::string_view bytes);
  bool operator==(const RecordHead&) const = default;
};

}  // namespace weir::journal
