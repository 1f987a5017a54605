// SPDX-License-Identifier: Apache-2.0
// The identifier of a batch says what was written where. Kafka's checksum omits a batch's offset,
// length and leader epoch, and is lost with the batch, so identifiers are stored apart from the
// batches: one in each slot of the segment's file ".batchindex", in the order of offsets. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "common/base/ids.h"
#include "common/records/batch.h"

namespace weir::log {

// A place between two batches of a segment. The next batch has this offset or a higher one.
struct Boundary {
  uint64_t position = 0;
  Offset offset;
};

// What a marker says.
struct TransactionOutcome {
  ProducerId producer;
  bool commits = false;
  bool operator==(const TransactionOutcome&) const = default;
};

struct Identifier {
  // The batch has the offsets in [base, end).
  Offset base;
  Offset end;
  uint64_t position = 0;
  uint64_t size = 0;
  LeaderEpoch epoch = kNoLeaderEpoch;
  // The batch's own checksum, or 0 if that is not known.
  uint32_t checksum = 0;
  // The segment was synced up to the end of this batch when the identifier was written.
  bool is_synced = false;
  // It is set for a marker, whose loss would otherwise change the meaning of intact records.
  std::optional<TransactionOutcome> outcome = std::nullopt;
  // Recovery has made it from the batch itself, so it does not prove that this batch was written.
  bool is_inferred = false;

  // `batch` begins with `header`. It matters only for a marker.
  static Identifier Of(const records::BatchHeader& header, uint64_t position,
                       std::string_view batch);

  Boundary front() const { return {position, base}; }
  Boundary back() const { return {position + size, end}; }
  // The batch's checksum must be verified too, because it covers the number of offsets.
  bool Describes(const records::BatchHeader& header) const;

  bool operator==(const Identifier&) const = default;
};

// Goes into the checksums of a log's files, so that those of another partition or segment fail.
// `folder` is the partition's directory. The suffix that it has during a move does not count.
uint32_t SaltOf(std::string_view folder, Offset segment_base = Offset(0));

// The disk space that these batches take in a log, with their identifiers.
uint64_t StoredSizeOf(std::string_view batches);

// A slot's checksum also covers the partition, the segment and the slot's number. Bytes that were
// written to the wrong place are therefore no identifier. A marker's end and size are always the
// same, so its slot has the outcome in their place. An inferred identifier's checksum is inverted.
class IdentifierCodec {
 public:
  static constexpr size_t kSlotBytes = 28;

  IdentifierCodec(std::string_view folder, Offset segment_base)
      : segment_base_(segment_base), seed_(SaltOf(folder, segment_base)) {}

  void Encode(const Identifier& identifier, uint64_t slot, std::string* out) const;
  // Reads the front of `bytes`. Returns nothing if the slot is corrupt or short.
  std::optional<Identifier> Decode(std::string_view bytes, uint64_t slot) const;

 private:
  uint32_t ChecksumOf(std::string_view fields, uint64_t slot) const;

  Offset segment_base_;
  uint32_t seed_;
};

}  // namespace weir::log
