// SPDX-License-Identifier: Apache-2.0
// A decoder for tests of those who use one. An id of the prefix decides the result.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <variant>

#include "common/schema/decoded_record.h"

namespace weir::schema {

class ReversingDecoder final : public FieldDecoder {
 public:
  // The payload of kReversed is its JSON backwards, and that of kHuge is left out for a MiB of it.
  enum Id : char { kReversed = 1, kInvalid, kOverLimit, kDenied, kHuge, kUnknown, kAmbiguous };

  static std::string Framed(Id id, std::string_view json = {}) {
    return std::string(4, '\0') + static_cast<char>(id) + std::string(json.rbegin(), json.rend());
  }

  std::optional<DecodedField> Decode(const Frame& frame, Part /*part*/) override {
    using Status = DecodedField::Status;
    ++calls_;
    const int32_t id = std::get<int32_t>(frame.id);
    const std::string_view payload = frame.bare_payload.value_or(frame.rest);
    switch (id) {
      case kReversed:
        return DecodedField{Status::kDecoded, id, "AVRO", {payload.rbegin(), payload.rend()}};
      case kInvalid:
        return DecodedField{Status::kInvalid, id, "AVRO", "", "it is cut short"};
      case kOverLimit:
        return DecodedField{Status::kOverLimit, id, "AVRO", "", "it is too deep"};
      case kDenied:
        return DecodedField{Status::kDenied, id, "", "", "decoding needs READ"};
      case kAmbiguous:
        return DecodedField{Status::kUndecidable, id, "", "", "two schemas have this id", true};
      case kHuge:
        return DecodedField{Status::kDecoded, id, "AVRO", "[" + std::string(1 << 20, ' ') + "]"};
      default:
        return std::nullopt;
    }
  }

  bool HasSubject(Part /*part*/) const override { return has_subjects_; }

  void AddSubjects() { has_subjects_ = true; }
  int calls() const { return calls_; }

 private:
  bool has_subjects_ = false;
  int calls_ = 0;
};

}  // namespace weir::schema
