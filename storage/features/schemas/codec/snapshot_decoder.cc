// SPDX-License-Identifier: Apache-2.0
#include "storage/features/schemas/codec/snapshot_decoder.h"

#include "common/schema/parse.h"
#include "storage/features/schemas/core/queries.h"
#include "storage/features/schemas/core/subject.h"

namespace weir::registry {
namespace {

using schema::DecodedField;

// They are held outside the memory limit of ParsedSchemas.
constexpr size_t kFoundSchemasMax = 32;

schema::Checked<std::string> JsonOf(const schema::Frame& frame, const schema::Schema& by,
                                    schema::JsonStyle style) {
  const auto body = schema::BodyOf(frame, by.format());
  if (!body) return std::unexpected(body.error());
  // Otherwise a few bytes could expand to megabytes before they fail, which no budget would count.
  // JSON does not expand, and is shown even if it breaks its schema. Protobuf's decoder validates
  // first.
  if (by.format() == schema::Format::kAvro) {
    const auto valid = by.Validate(body->payload, body->indexes);
    if (!valid) return std::unexpected(valid.error());
  }
  return by.Decode(body->payload, body->indexes, style);
}

}  // namespace

SnapshotDecoder::SnapshotDecoder(State state, ParsedSchemas parsed,
                                 const storage::TopicReader& reader, std::set<SchemaKey> denied)
    : state_(std::move(state)),
      parsed_(std::move(parsed)),
      style_(reader.style),
      until_ms_(reader.registered_until.ms),
      has_foreign_ids_(reader.has_foreign_records || state_.first_id > 1),
      denied_(std::move(denied)) {
  if (reader.topic.empty()) return;
  for (const schema::Part part : {schema::Part::kKey, schema::Part::kValue}) {
    const std::string subject =
        reader.context.value_or("") + schema::DefaultSubjectOf(reader.topic, part);
    subjects_[std::to_underlying(part)] =
        PartsOf(subject).is_qualified ? subject : Unaliased(state_, subject);
  }
}

std::optional<DecodedField> SnapshotDecoder::Decode(const schema::Frame& frame, schema::Part part) {
  using enum DecodedField::Status;
  const Found* found = Find(frame.id, part);
  if (found == nullptr || found->is_outdated) ++miss_count_;
  if (found == nullptr) {
    if (MayBeForeign(frame.id, part)) ++foreign_miss_count_;
    return std::nullopt;
  }
  const int32_t id = found->id;
  if (const auto why = WhyNotDecoded(found->doubt)) {
    return DecodedField{
        .status = kUndecidable, .schema_id = id, .error = std::string(*why), .is_ambiguous = true};
  }
  if (!found->schema) {
    return DecodedField{
        .status = kUndecidable,
        .schema_id = id,
        .error = "Weir cannot parse the schema: " + found->schema.error().ToString()};
  }
  const schema::Schema* by = found->schema->get();
  if (by == nullptr) {
    return DecodedField{
        .status = kDenied,
        .schema_id = id,
        .error = "decoding needs READ on a subject that has the schema " + std::to_string(id)};
  }
  const std::string_view type = schema::NameOf(by->format());
  auto json = JsonOf(frame, *by, style_);
  if (json) return DecodedField{.schema_id = id, .type = type, .json = *std::move(json)};
  return DecodedField{.status = json.error().is_over_limit    ? kOverLimit
                                : json.error().is_undecidable ? kUndecidable
                                                              : kInvalid,
                      .schema_id = id,
                      .type = type,
                      .error = json.error().ToString()};
}

bool SnapshotDecoder::MayBeForeign(const schema::SchemaId& id, schema::Part part) const {
  if (!has_foreign_ids_) return false;
  const int32_t* number = std::get_if<int32_t>(&id);
  if (number == nullptr) return true;
  // Many keys are serialized longs, which begin like an id.
  return *number > 0 && (part == schema::Part::kValue || HasSubject(part));
}

bool SnapshotDecoder::HasSubject(schema::Part part) const {
  return registry::HasSubject(state_, Canonical(subjects_[std::to_underlying(part)], ""));
}

const SnapshotDecoder::Found* SnapshotDecoder::Find(const schema::SchemaId& id, schema::Part part) {
  if (const auto known = found_.find({part, id}); known != found_.end()) return &known->second;
  const std::string& subject = subjects_[std::to_underlying(part)];
  const std::optional<SchemaKey> key = FindSchema(state_, id, subject, until_ms_);
  if (!key) return nullptr;
  named_.insert(*key);
  if (found_.size() == kFoundSchemasMax) found_.clear();
  Found& found = found_[{part, id}];
  found.id = key->id;
  found.doubt = DoubtAbout(state_, id, *key, subject);
  found.is_outdated =
      key != FindSchema(state_, id, subject) || found.doubt == ContextDoubt::kElsewhere;
  if (!denied_.contains(*key)) found.schema = parsed_.Get(state_, *key);
  return &found;
}

}  // namespace weir::registry
