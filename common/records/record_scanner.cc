// SPDX-License-Identifier: Apache-2.0
#include "common/records/record_scanner.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

#include "common/codec/varint.h"

namespace weir::records {
namespace {

constexpr std::string_view kShorterThanFields = "is shorter than its fields say";

// A batch that compaction has emptied may name a compression and have no stream.
Compression CompressionOfRecords(const BatchHeader& header) {
  return header.count == 0 ? Compression::kNone : header.compression();
}

// Reads fields from contiguous bytes. After a failure, what it returns has no meaning.
class FieldCursor {
 public:
  explicit FieldCursor(std::string_view bytes) : at_(bytes.data()), end_(at_ + bytes.size()) {}

  bool is_ok() const { return is_ok_; }
  size_t left() const { return static_cast<size_t>(end_ - at_); }

  [[gnu::always_inline]] uint8_t Byte() {
    if (at_ != end_) [[likely]]
      return static_cast<uint8_t>(*at_++);
    is_ok_ = false;
    return 0;
  }
  // Of up to three bytes, which is enough for any number below a million.
  [[gnu::always_inline]] int32_t Varint() {
    uint32_t groups = Byte();
    if (groups >= 1U << 7U) groups = (groups & 0x7fU) | uint32_t{Byte()} << 7U;
    if (groups >= 1U << 14U) [[unlikely]] {
      groups = (groups & 0x3fffU) | uint32_t{Byte()} << 14U;
      if (groups >= 1U << 21U) is_ok_ = false;
    }
    return static_cast<int32_t>(groups >> 1U) ^ -static_cast<int32_t>(groups & 1U);
  }
  // A length and that many bytes. Returns the length, which is -1 for null.
  [[gnu::always_inline]] int32_t Field() {
    const int32_t length = Varint();
    if (length < -1 || length > end_ - at_) [[unlikely]] {
      is_ok_ = false;
    } else if (length > 0) {
      at_ += length;
    }
    return length;
  }

 private:
  const char* at_;
  const char* const end_;
  bool is_ok_ = true;
};

// Unsigned, because a producer's numbers may overflow.
WallTime TimestampOf(const BatchHeader& header, int64_t delta) {
  return {static_cast<int64_t>(static_cast<uint64_t>(header.base_timestamp.ms) +
                               static_cast<uint64_t>(delta))};
}

}  // namespace

RecordScanner::RecordScanner(const BatchHeader& header, std::string_view batch,
                             OffsetDeltas offset_deltas, size_t decompressed_bytes_max)
    : header_(header),
      offset_deltas_(offset_deltas),
      decompressor_(CompressionOfRecords(header), batch.substr(kHeaderBytes),
                    decompressed_bytes_max) {
  CHECK_EQ(batch.size(), header.size());
}

std::optional<RecordPrefix> RecordScanner::Next() {
  while (position() < record_end_ && !error_) NextBodyPiece();
  if (error_ || index_ == header_.count) return std::nullopt;
  if (++index_ == header_.count) {
    return piece_.empty() && !Refill() ? std::nullopt : Fail("is one more than its header counts");
  }
  const auto length = Varint();
  if (!length || *length < 0) return Fail("has no lawful length");
  record_end_ = position() + static_cast<size_t>(*length);
  const std::string_view first_byte = Take(1);
  const auto attributes = static_cast<int8_t>(first_byte.empty() ? 0 : first_byte.front());
  const auto timestamp_delta = Varlong();
  const auto offset_delta = Varint();
  if (!timestamp_delta || !offset_delta || position() > record_end_) {
    return Fail(kShorterThanFields);
  }
  if (!IsInOrder(*offset_delta)) {
    return Fail("has offset delta " + std::to_string(*offset_delta) + ", which is out of order");
  }
  offset_delta_ = *offset_delta;
  return RecordPrefix{.index = index_,
                      .offset_delta = offset_delta_,
                      .timestamp = TimestampOf(header_, *timestamp_delta),
                      .attributes = attributes,
                      .body_bytes = record_end_ - position()};
}

std::optional<RecordBody> RecordScanner::ScanBody(std::string* keys) {
  const auto key_bytes = SkipField(keys);
  const auto value_bytes = SkipField(nullptr);
  SkipHeaders();
  if (error_) return std::nullopt;
  if (position() < record_end_) return Fail("is longer than its fields say");
  return RecordBody{.key_bytes = key_bytes, .has_value = value_bytes.has_value()};
}

[[gnu::always_inline]] inline bool RecordScanner::TryScanInPlace(ScannedRecord* record) {
  if (error_ || index_ >= header_.count - 1 || position() < record_end_) return false;
  FieldCursor fields(piece_);
  const int32_t length = fields.Varint();
  const size_t left_at_start = fields.left();
  const auto attributes = static_cast<int8_t>(fields.Byte());
  const int32_t timestamp_delta = fields.Varint();
  const int32_t offset_delta = fields.Varint();
  const size_t left_at_body = fields.left();
  const int32_t key_length = fields.Field();
  const int32_t value_length = fields.Field();
  const int32_t headers = fields.Varint();
  for (int32_t i = 0; i < headers; ++i) {
    if (fields.Field() < 0 || !fields.is_ok()) return false;
    fields.Field();
  }
  if (!fields.is_ok() || headers < 0 || std::cmp_not_equal(left_at_start - fields.left(), length) ||
      !IsInOrder(offset_delta)) {
    return false;
  }
  piece_.remove_prefix(piece_.size() - fields.left());
  offset_delta_ = offset_delta;
  record->prefix = {.index = ++index_,
                    .offset_delta = offset_delta,
                    .timestamp = TimestampOf(header_, timestamp_delta),
                    .attributes = attributes,
                    .body_bytes = left_at_body - fields.left()};
  record->body.key_bytes = key_length < 0 ? std::nullopt : std::optional<size_t>(key_length);
  record->body.has_value = value_length >= 0;
  return true;
}

bool RecordScanner::ScanNext(ScannedRecord* record) {
  if (TryScanInPlace(record)) return true;
  const auto prefix = Next();
  const auto body = prefix ? ScanBody() : std::nullopt;
  if (!prefix || !body) return false;
  *record = {*prefix, *body};
  return true;
}

std::string_view RecordScanner::NextBodyPiece() {
  return position() < record_end_ ? Take(record_end_ - position()) : std::string_view();
}

bool RecordScanner::Refill() {
  if (error_) return false;
  const auto piece = decompressor_.Next();
  if (piece) {
    piece_ = *piece;
    return !piece_.empty();
  }
  // The batch's checksum was right, so a retry would bring the same bytes. Clients retry
  // CORRUPT_MESSAGE.
  const bool is_malformed = piece.error().code == ErrorCode::kCorruptMessage;
  error_ = Refusal{is_malformed ? ErrorCode::kInvalidRecord : piece.error().code,
                   "the batch's records cannot be read: " + piece.error().message};
  return false;
}

// What is inlined here runs several times for every record that is produced.
[[gnu::always_inline]] inline std::string_view RecordScanner::Take(size_t bytes_max) {
  if (piece_.empty() && !Refill()) {
    Fail("is longer than what is left of the batch");
    return {};
  }
  const std::string_view taken = piece_.substr(0, bytes_max);
  piece_.remove_prefix(taken.size());
  return taken;
}

[[gnu::always_inline]] inline std::optional<int32_t> RecordScanner::Varint() {
  if (const auto value = codec::TakeShortVarint(&piece_)) return value;
  if (piece_.size() >= codec::kVarlongBytesMax) return codec::TakeVarint(&piece_);
  const std::string bytes = CollectVarint();
  std::string_view view = bytes;
  return codec::TakeVarint(&view);
}

[[gnu::always_inline]] inline std::optional<int64_t> RecordScanner::Varlong() {
  if (const auto value = codec::TakeShortVarint(&piece_)) return value;
  if (piece_.size() >= codec::kVarlongBytesMax) return codec::TakeVarlong(&piece_);
  const std::string bytes = CollectVarint();
  std::string_view view = bytes;
  return codec::TakeVarlong(&view);
}

// The bytes of a number, which may span pieces.
std::string RecordScanner::CollectVarint() {
  constexpr uint8_t kContinues = 0x80;
  std::string bytes;
  while (bytes.size() < codec::kVarlongBytesMax && (!piece_.empty() || Refill())) {
    bytes.push_back(piece_.front());
    piece_.remove_prefix(1);
    if (static_cast<uint8_t>(bytes.back()) < kContinues) break;
  }
  return bytes;
}

[[gnu::always_inline]] inline std::optional<size_t> RecordScanner::SkipField(std::string* copy) {
  const auto length = Varint();
  if (!length || *length < -1) return Fail(kShorterThanFields);
  const auto bytes = static_cast<size_t>(std::max(*length, 0));
  const size_t end = position() + bytes;
  if (end > record_end_) return Fail(kShorterThanFields);
  if (copy != nullptr && copy->size() + bytes > kBatchBytesMax && !error_) {
    error_ = Refusal{ErrorCode::kMessageTooLarge, "the keys of the batch have more than " +
                                                      std::to_string(kBatchBytesMax) + " bytes"};
  }
  while (position() < end && !error_) {
    const std::string_view taken = Take(end - position());
    if (copy != nullptr) copy->append(taken);
  }
  if (*length == -1 || error_) return std::nullopt;
  return bytes;
}

void RecordScanner::SkipHeaders() {
  const auto count = Varint();
  if (!count || *count < 0 || position() > record_end_) {
    Fail(kShorterThanFields);
    return;
  }
  for (int32_t i = 0; i < *count && !error_; ++i) {
    if (!SkipField(nullptr)) Fail("has a header without a key");
    SkipField(nullptr);
  }
}

std::nullopt_t RecordScanner::Fail(std::string_view what) {
  if (!error_) {
    error_ = Refusal{ErrorCode::kInvalidRecord,
                     "record " + std::to_string(index_) + " of the batch " + std::string(what)};
  }
  piece_ = {};
  return std::nullopt;
}

}  // namespace weir::records
