// SPDX-License-Identifier: Apache-2.0
// Splits the decompressed contents of a batch, which come in pieces, into records. It copies only a
// record that spans pieces, and accepts any bytes. Pure.
//
//   splitter.Feed(piece);
//   while (const SplitRecord* record = splitter.Next()) ...
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "common/records/record.h"
#include "common/schema/framing.h"

namespace weir::registry {

// Of one record in a compressed batch, which has to be copied to be validated.
inline constexpr size_t kSplitRecordBytesMax = size_t{32} << 20;

struct SplitRecord {
  std::optional<std::string_view> key;
  std::optional<std::string_view> value;
  // The last header that names the schema of the key, and that of the value. They may be unset.
  std::array<records::Header, 2> id_headers;
  size_t bytes = 0;

  const std::optional<std::string_view>& Field(schema::Part part) const {
    return part == schema::Part::kKey ? key : value;
  }
};

class RecordSplitter {
 public:
  enum class Failure : uint8_t { kNone, kMalformed, kTooLarge };

  // It copies no record that has more than `bytes_max`.
  explicit RecordSplitter(size_t bytes_max = kSplitRecordBytesMax) : bytes_max_(bytes_max) {}

  // `piece` lives until Next has returned null.
  void Feed(std::string_view piece) { piece_ = piece; }
  // The record is valid until the next call. Null when the piece is used up, and after a failure.
  const SplitRecord* Next();

  Failure failure() const { return failure_; }
  // Whether all that was fed has been returned as records.
  bool is_drained() const {
    return failure_ == Failure::kNone && piece_.empty() && !is_collecting_;
  }

 private:
  const SplitRecord* Collect();
  void CollectLength();
  const SplitRecord* Parse(std::string_view bytes);
  bool ParseHeaders(std::string_view& bytes);

  const size_t bytes_max_;
  std::string_view piece_;
  bool is_collecting_ = false;
  // The bytes of the record's length until that is known, and then those of the record.
  std::string collected_;
  std::optional<size_t> length_;
  SplitRecord record_;
  Failure failure_ = Failure::kNone;
};

}  // namespace weir::registry
