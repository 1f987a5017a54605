// SPDX-License-Identifier: Apache-2.0
// A record's key and value as JSON, for those who match or show records and know no registry. Pure.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "common/records/record.h"
#include "common/schema/framing.h"
#include "proto/admin/records.pb.h"

namespace weir::schema {

struct DecodedField {
  enum class Status : uint8_t {
    kDecoded,
    // The payload does not fit the schema.
    kInvalid,
    // It may fit, but it exceeds one of limits.h.
    kOverLimit,
    // The reader may not read the schema.
    kDenied,
    // Weir cannot parse the schema, or cannot tell which schema or which of its messages this is.
    kUndecidable,
  };

  Status status = Status::kDecoded;
  int32_t schema_id = 0;
  // The name of the format, which is a constant. Empty with kDenied.
  std::string_view type = {};
  std::string json = {};
  std::string error = {};
  // With kUndecidable: the record may mean another schema than `schema_id`.
  bool is_ambiguous = false;

  bool is_decoded() const { return status == Status::kDecoded; }
  // What it counts against a budget. One over a limit may have come as far as the largest JSON.
  size_t cost_bytes() const;
  // The JSON is cut before the character that would take it above `bytes_max`.
  admin::v1::DecodedField ToMessage(size_t bytes_max) const;
};

// It decodes the records of one topic for one reader, on one thread at a time.
class FieldDecoder {
 public:
  virtual ~FieldDecoder() = default;

  // Returns nothing if the registry has no such schema.
  virtual std::optional<DecodedField> Decode(const Frame& frame, Part part) = 0;
  // How often it has found no schema, or has ignored one that is newer than its reader's view.
  virtual int64_t miss_count() const { return 0; }
  // Those of them whose id another registry may have given out.
  virtual int64_t foreign_miss_count() const { return 0; }
  // Whether the registry has the topic's own subject for that part.
  virtual bool HasSubject(Part /*part*/) const { return false; }
};

// Decodes a key or a value when it is first asked for. It borrows the record's bytes.
class DecodedRecord {
 public:
  DecodedRecord() = default;
  // Without a `decoder`, nothing has a schema.
  DecodedRecord(const records::Record& record, FieldDecoder* decoder);

  // Null if it is null, or names no known schema.
  const DecodedField* Field(Part part);
  // Nothing unless it is decoded.
  std::optional<std::string_view> Json(Part part);
  // Sets decoded_key and decoded_value, or clears them.
  void Show(size_t bytes_max, admin::v1::Record& record);

  // As FieldDecoder::HasSubject.
  bool HasSubject(Part part) const { return decoder_ != nullptr && decoder_->HasSubject(part); }
  // Of what it has decoded so far.
  size_t cost_bytes() const { return cost_bytes_; }

 private:
  struct Slot {
    // Until it is decoded.
    std::optional<Frame> frame;
    std::optional<DecodedField> field;
  };

  FieldDecoder* decoder_ = nullptr;
  // By Part.
  std::array<Slot, 2> slots_;
  size_t cost_bytes_ = 0;
};

}  // namespace weir::schema
