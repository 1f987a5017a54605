// SPDX-License-Identifier: Apache-2.0
#include "storage/features/routes/core/record_matcher.h"

namespace weir::route {

bool NeedsDecoding(const pattern::RuleSet& rules, pattern::Version version) {
  return version >= pattern::Version::kSchemas && (rules.reads_key() || rules.reads_value());
}

RecordMatcher::RecordMatcher(const pattern::RuleSet& rules, pattern::Version version)
    : matcher_(rules),
      decodes_key_(NeedsDecoding(rules, version) && rules.reads_key()),
      decodes_value_(NeedsDecoding(rules, version) && rules.reads_value()) {}

RecordMatcher::Verdict RecordMatcher::Evaluate(const records::Record& record,
                                               schema::DecodedRecord& decoded,
                                               pattern::JsonSupport json) {
  using Status = schema::DecodedField::Status;
  const schema::DecodedField* key = decodes_key_ ? decoded.Field(schema::Part::kKey) : nullptr;
  const schema::DecodedField* value =
      decodes_value_ ? decoded.Field(schema::Part::kValue) : nullptr;
  pattern::DecodedJson texts;
  // Binary keys, such as numbers, can look like an id by chance. They stay bytes.
  if (key != nullptr && key->is_decoded()) texts.key = key->json;
  // It is empty after an error, which is not JSON.
  if (value != nullptr) texts.value = value->json;
  const pattern::Match& match = matcher_.Evaluate(record, json, texts);
  for (const schema::DecodedField* field : {value, key}) {
    if (field != nullptr && field->status == Status::kDenied) return {match, field};
  }
  if (value != nullptr && value->status == Status::kUndecidable) return {match, nullptr, value};
  if (value == nullptr || value->status != Status::kOverLimit) return {match};
  over_limit_ = match;
  over_limit_.exceeds_limit = true;
  return {over_limit_};
}

}  // namespace weir::route
