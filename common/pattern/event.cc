// SPDX-License-Identifier: Apache-2.0
#include "common/pattern/event.h"

namespace weir::pattern {

bool Event::Assign(const records::Record& record, bool parses_value) {
  using enum JsonValue::Kind;
  values_.clear();
  values_.push_back({.kind = kObject});
  if (record.key) values_.push_back({.kind = kString, .name = kKeyField, .text = *record.key});
  values_.push_back({.kind = kObject,
                     .descendants = static_cast<uint32_t>(record.headers.size()),
                     .name = kHeadersField});
  for (const records::Header& header : record.headers) {
    values_.push_back({.kind = header.value ? kString : kNull,
                       .name = header.key,
                       .text = header.value.value_or("")});
  }
  const size_t value_at = values_.size();
  const bool is_valid = !parses_value || !record.value || parser_.Parse(*record.value, values_);
  if (values_.size() == value_at) values_.push_back({.kind = is_valid ? kNull : kInvalid});
  values_[value_at].name = kValueField;
  values_.front().descendants = static_cast<uint32_t>(values_.size() - 1);
  return is_valid;
}

}  // namespace weir::pattern
