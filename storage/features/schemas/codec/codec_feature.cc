// SPDX-License-Identifier: Apache-2.0
#include "storage/features/schemas/codec/codec_feature.h"

#include <utility>

#include "common/metadata/schema_prefix.h"
#include "storage/features/schemas/admin/steps.h"
#include "storage/features/schemas/codec/registry_decoding.h"
#include "storage/features/schemas/core/queries.h"

namespace weir::registry {
namespace {

Call<FoundVersion> FindShownVersion(Registry* registry, std::string subject, int32_t version) {
  co_return FindVersion(registry->state(), subject, version == 0 ? kLatest : version,
                        Deleted::kHidden);
}

// `field` outlives the task.
Call<FoundVersion> FindChosenVersion(Registry* registry, const storage::JsonToEncode* field) {
  const std::string named = field->schema.subject().empty()
                                ? schema::DefaultSubjectOf(field->topic, field->part)
                                : field->schema.subject();
  const Outcome<std::string> subject = co_await ResolveSubjectFor(registry, field->topic, named);
  if (!subject) co_return std::unexpected(subject.error());
  const SubjectAccess access(*registry, field->caller, admin::v1::Records::kProduceRecord.name);
  const Outcome<void> allowed = access.Authorize(security::Operation::kRead, *subject);
  if (!allowed) co_return std::unexpected(allowed.error());
  const auto found = co_await ConfirmingMisses(
      registry, [&] { return FindShownVersion(registry, *subject, field->schema.version()); });
  if (found && InContextOfTopic(*registry, field->topic, "").empty()) {
    CO_RETURN_IF_ERROR(CheckReadsBack(registry->state(), field->topic, *found));
  }
  co_return found;
}

Answer<std::string> EncodeWith(const schema::Schema& by, const FoundVersion& found,
                               const storage::JsonToEncode& field) {
  const std::string version =
      "version " + std::to_string(found.key.version) + " of " + Quoted(found.key.subject);
  if (by.format() != schema::Format::kProtobuf && !field.schema.message().empty()) {
    return Refuse(ErrorCode::kInvalidRequest,
                  version + " is no Protobuf schema, so leave the message out");
  }
  const auto encoded = by.Encode(field.json, field.schema.message());
  if (encoded) return schema::Framed(found.version.id, by.format(), *encoded);
  const std::string part = field.part == schema::Part::kKey ? "the key" : "the value";
  return Refuse(ErrorCode::kInvalidRecord,
                part + " does not fit " + version + ": " + encoded.error().ToString());
}

}  // namespace

std::shared_ptr<storage::Decoding> CodecFeature::Open(const storage::TopicReader& reader) {
  // This node's metadata may be too old to have a log that exists, which only Confirm finds out.
  const bool may_have_log = reader.needs_certainty && registry_.config().is_enabled;
  if (!registry_.has_log() && !may_have_log) return nullptr;
  storage::TopicReader placed = reader;
  if (!placed.context) placed.context = metadata::SchemaContextOf(core_.image(), reader.topic);
  placed.has_foreign_records = reader.needs_certainty && registry_.limits().has_foreign_records;
  return std::make_shared<RegistryDecoding>(registry_, std::move(placed));
}

host::Task<Answer<std::string>> CodecFeature::Encode(storage::JsonToEncode field) {
  const Outcome<FoundVersion> found = co_await FindChosenVersion(&registry_, &field);
  if (!found) co_return std::unexpected(RefusalOf(found.error()));
  auto encode = [state = registry_.state(), chosen = *found,
                 json = std::move(field)](ParsedSchemas& parsed) -> Answer<std::string> {
    const auto by = parsed.Get(state, chosen.schema_key());
    if (by) return EncodeWith(**by, chosen, json);
    return Refuse(ErrorCode::kInvalidRequest, "the schema is not valid: " + by.error().ToString());
  };
  co_return co_await registry_.Compute(std::move(encode));
}

}  // namespace weir::registry
