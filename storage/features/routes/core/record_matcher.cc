// SPDX-License-Identifier: Apache-2.0
#include "storage/features/routes/core/record_matcher.h"

#include <optional>

#include "common/schema/framing.h"

namespace weir::route {
namespace {

using schema::Part;
using Status = schema::DecodedField::Status;

// Nothing if the part names no schema. It has not been decoded.
std::optional<std::string> WhyUndecoded(const records::Record& record, Part part,
                                        const schema::DecodedField* field) {
  if (field != nullptr) return field->error;
  const auto& bytes = part == Part::kKey ? record.key : record.value;
  if (!bytes || !schema::FrameOf(*bytes, record.headers, part)) return std::nullopt;
  return "this cluster's registry does not have the schema that it names";
}

// Binary keys, such as numbers, can look like an id by chance. In a topic without a subject for its
// keys, one that has an unknown id or does not fit its schema stays bytes.
std::optional<std::string> WhyKeyIsUndecoded(const records::Record& record,
                                             schema::DecodedRecord& decoded) {
  const schema::DecodedField* key = decoded.Field(Part::kKey);
  if (key != nullptr && key->is_decoded()) return std::nullopt;
  const bool may_be_chance = key == nullptr || key->status == Status::kInvalid;
  if (may_be_chance && !decoded.HasSubject(Part::kKey)) return std::nullopt;
  return WhyUndecoded(record, Part::kKey, key);
}

}  // namespace

bool NeedsDecoding(const pattern::RuleSet& rules, pattern::Version version) {
  return version >= pattern::Version::kSchemas && (rules.reads_key() || rules.reads_value());
}

RecordMatcher::RecordMatcher(const pattern::RuleSet& rules, pattern::Version version,
                             bool has_invalid_target)
    : matcher_(rules),
      decodes_key_(NeedsDecoding(rules, version) && rules.reads_key()),
      decodes_value_(NeedsDecoding(rules, version) && rules.reads_value()),
      has_invalid_target_(has_invalid_target) {}

RecordMatcher::Verdict RecordMatcher::Evaluate(const records::Record& record,
                                               schema::DecodedRecord& decoded,
                                               pattern::JsonSupport json) {
  const schema::DecodedField* key = decodes_key_ ? decoded.Field(schema::Part::kKey) : nullptr;
  const schema::DecodedField* value =
      decodes_value_ ? decoded.Field(schema::Part::kValue) : nullptr;
  pattern::DecodedJson texts;
  if (key != nullptr && key->is_decoded()) texts.key = key->json;
  // It is empty after an error, which is not JSON.
  if (value != nullptr) texts.value = value->json;
  const pattern::Match& match = matcher_.Evaluate(record, json, texts);
  // As an invalid record, its target would depend on when each node learns of an ACL or a schema.
  for (const schema::DecodedField* field : {value, key}) {
    if (field == nullptr) continue;
    if (field->is_ambiguous) return {match, "cannot be decoded: " + field->error, true};
    if (field->status != Status::kDenied) continue;
    return {match, "has the schema " + std::to_string(field->schema_id) +
                       ", and the route's owner needs READ on a subject that has it"};
  }
  if (match.exceeds_limit || (value != nullptr && value->status == Status::kOverLimit)) {
    if (has_invalid_target_) return {match};
    return {match, "exceeds the limits of matching, and the route has no invalid target"};
  }
  std::optional<std::string> why;
  if (decodes_value_ && match.is_invalid && (value == nullptr || !value->is_decoded()))
    why = WhyUndecoded(record, Part::kValue, value);
  if (decodes_key_ && !why) why = WhyKeyIsUndecoded(record, decoded);
  if (!why) return {match};
  invalid_ = match;
  invalid_.is_invalid = true;
  if (has_invalid_target_) return {invalid_};
  return {invalid_, "cannot be decoded, and the route has no invalid target: " + *why};
}

}  // namespace weir::route
