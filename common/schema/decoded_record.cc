// SPDX-License-Identifier: Apache-2.0
#include "common/schema/decoded_record.h"

#include <algorithm>
#include <utility>

#include "common/schema/limits.h"

namespace weir::schema {
namespace {

std::string_view WholeCharacters(std::string_view text, size_t bytes_max) {
  size_t end = std::min(text.size(), bytes_max);
  const auto continues = [](unsigned char byte) { return (byte & 0xc0) == 0x80; };
  while (end > 0 && end < text.size() && continues(text[end])) --end;
  return text.substr(0, end);
}

}  // namespace

size_t DecodedField::cost_bytes() const {
  return status == Status::kOverLimit ? kDecodedBytesMax : json.size() + error.size();
}

admin::v1::DecodedField DecodedField::ToMessage(size_t bytes_max) const {
  admin::v1::DecodedField message;
  message.set_schema_id(schema_id);
  message.set_type(std::string(type));
  message.set_json(std::string(WholeCharacters(json, bytes_max)));
  message.set_json_size(static_cast<int32_t>(json.size()));
  message.set_error(error);
  message.set_is_ambiguous(is_ambiguous);
  return message;
}

DecodedRecord::DecodedRecord(const records::Record& record, FieldDecoder* decoder)
    : decoder_(decoder) {
  if (decoder == nullptr) return;
  for (const Part part : {Part::kKey, Part::kValue}) {
    const auto& bytes = part == Part::kKey ? record.key : record.value;
    if (bytes) slots_[std::to_underlying(part)].frame = FrameOf(*bytes, record.headers, part);
  }
}

const DecodedField* DecodedRecord::Field(Part part) {
  Slot& slot = slots_[std::to_underlying(part)];
  if (slot.frame) {
    slot.field = decoder_->Decode(*slot.frame, part);
    slot.frame.reset();
    if (slot.field) cost_bytes_ += slot.field->cost_bytes();
  }
  return slot.field ? &*slot.field : nullptr;
}

std::optional<std::string_view> DecodedRecord::Json(Part part) {
  const DecodedField* field = Field(part);
  if (field == nullptr || !field->is_decoded()) return std::nullopt;
  return field->json;
}

void DecodedRecord::Show(size_t bytes_max, admin::v1::Record& record) {
  record.clear_decoded_key();
  record.clear_decoded_value();
  if (const DecodedField* key = Field(Part::kKey)) {
    *record.mutable_decoded_key() = key->ToMessage(bytes_max);
  }
  if (const DecodedField* value = Field(Part::kValue)) {
    *record.mutable_decoded_value() = value->ToMessage(bytes_max);
  }
}

}  // namespace weir::schema
