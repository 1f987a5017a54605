// SPDX-License-Identifier: Apache-2.0
#include "storage/features/schemas/validation/core/schema_resolver.h"

#include <string>
#include <utility>
#include <variant>

#include "storage/features/schemas/core/queries.h"
#include "storage/features/schemas/core/subject.h"

namespace weir::registry {
namespace {

using Sources = SchemaResolver::Sources;

constexpr size_t kResolutionsMax = 256;

std::string IdText(const schema::SchemaId& id) {
  if (const Uuid* guid = std::get_if<Uuid>(&id)) return "the GUID " + schema::GuidText(*guid);
  return "the id " + std::to_string(std::get<int32_t>(id));
}

// Each context has its own ids, and a record does not say which one its producer uses.
std::vector<SchemaKey> SchemasWith(const State& state, const schema::SchemaId& id) {
  if (const Uuid* guid = std::get_if<Uuid>(&id)) return SchemasWithGuid(state, *guid);
  std::vector<SchemaKey> keys;
  for (const auto& [context, next_id] : state.next_ids) {
    SchemaKey key{context, std::get<int32_t>(id)};
    if (state.schemas.Contains(key)) keys.push_back(std::move(key));
  }
  return keys;
}

Resolution Invalid(std::string reason, std::string cure) {
  return {.problem = schema::Problem{"", std::move(reason), std::move(cure)}};
}

Resolution NotRegistered(std::string reason, std::string cure) {
  Resolution resolution = Invalid(std::move(reason), std::move(cure));
  resolution.is_miss = true;
  return resolution;
}

Resolution Ambiguous(const schema::SchemaId& id, const SchemaKey& one, const SchemaKey& other) {
  return Invalid("different schemas of the topic have " + IdText(id),
                 one.context == other.context
                     ? "name the schema by its id, or register a new version of it"
                     : "set confluent.schema.validation.context.name on the topic");
}

std::string StrategySetting(schema::Part part) {
  return "confluent." + PartName(part) + ".subject.name.strategy";
}

std::expected<std::string, Resolution> RecordNameOf(const SchemaClaim& claim, const SchemaKey& key,
                                                    const Sources& sources) {
  const auto parsed = sources.parse(key);
  // Without its record's name, any subject may be the right one.
  if (!parsed) return std::unexpected(Resolution{.is_unchecked = true, .key = key});
  const bool is_protobuf = (*parsed)->format() == schema::Format::kProtobuf;
  if (is_protobuf && !claim.indexes) {
    Resolution resolution = Invalid("the message indexes after the schema id are not valid",
                                    "write a zero byte there for the schema's first message");
    resolution.lacks_indexes = true;
    return std::unexpected(std::move(resolution));
  }
  const bool has_topic = sources.rules.Of(claim.part).strategy == NameStrategy::kTopicRecord;
  for (const std::string& each :
       (*parsed)->PossibleNames(claim.indexes.value_or(std::vector<int32_t>()))) {
    if (IsUnder(sources.state, key, has_topic ? sources.rules.topic + "-" + each : each))
      return each;
  }
  std::string name = (*parsed)->RecordName(is_protobuf ? schema::MessageIndexes(*claim.indexes)
                                                       : schema::MessageIndexes());
  if (!name.empty()) return name;
  return std::unexpected(Invalid(
      "the schema with " + IdText(claim.id) + " has no name for this record",
      "use a named record, a message of that schema or a JSON schema with a title, or set " +
          StrategySetting(claim.part) + "=TopicNameStrategy"));
}

std::expected<std::string, Resolution> SubjectFor(const SchemaClaim& claim, const SchemaKey& key,
                                                  const Sources& sources) {
  const NameStrategy strategy = sources.rules.Of(claim.part).strategy;
  if (strategy == NameStrategy::kTopic) {
    return schema::DefaultSubjectOf(sources.rules.topic, claim.part);
  }
  auto name = RecordNameOf(claim, key, sources);
  if (!name || strategy == NameStrategy::kRecord) return name;
  return sources.rules.topic + "-" + *name;
}

// The alias may be set in the schema's context, or lead there from the default one.
bool IsUnderOrAliased(const State& state, const SchemaKey& key, const std::string& subject) {
  return IsUnder(state, key, subject) ||
         IsUnder(state, key, subject + std::string(kReplacedSuffix)) ||
         IsUnder(state, key, Unaliased(state, Canonical(subject, key.context))) ||
         IsUnder(state, key, Unaliased(state, subject));
}

Resolution ResolveAs(const SchemaClaim& claim, const SchemaKey& key, const Sources& sources) {
  const auto subject = SubjectFor(claim, key, sources);
  if (!subject) return subject.error();
  const std::string own = schema::DefaultSubjectOf(sources.rules.topic, claim.part);
  const bool is_hidden = sources.rules.hides_other_subjects &&
                         (!key.context.empty() || !IsUnder(sources.state, key, own));
  if (!IsUnderOrAliased(sources.state, key, *subject)) {
    return NotRegistered(
        "the schema with " + IdText(claim.id) + " is not registered under the subject " +
            (is_hidden && *subject != own ? "of its record name" : Quoted(*subject)),
        "register it there, or give the producer the same strategy as the topic's " +
            StrategySetting(claim.part));
  }
  if (!sources.rules.checks_payloads) return {.key = key};
  const auto parsed = sources.parse(key);
  return {.is_unchecked = !parsed,
          .is_hidden = is_hidden,
          .key = key,
          .parsed = parsed.value_or(nullptr)};
}

Resolution ResolveAnew(const SchemaClaim& claim, const Sources& sources) {
  const std::string& context = sources.rules.context;
  std::optional<Resolution> first;
  std::optional<Resolution> accepted;
  bool lacks_indexes = false;
  for (const SchemaKey& key : SchemasWith(sources.state, claim.id)) {
    if (!context.empty() && key.context != PartsOf(context).context) continue;
    Resolution resolution = ResolveAs(claim, key, sources);
    lacks_indexes = lacks_indexes || resolution.lacks_indexes;
    if (resolution.problem) {
      if (!first) first = std::move(resolution);
    } else if (!sources.rules.checks_payloads) {
      return resolution;
    } else if (!accepted) {
      accepted = std::move(resolution);
    } else if (!ReadAlike(sources.state, accepted->key, key)) {
      return Ambiguous(claim.id, accepted->key, key);
    }
  }
  if (accepted) {
    accepted->lacks_indexes = lacks_indexes;
    return *std::move(accepted);
  }
  if (!first) {
    return NotRegistered("no schema has " + IdText(claim.id) +
                             (context.empty() ? "" : " in the topic's context " + Quoted(context)),
                         "point the producer's schema.registry.url at this cluster, or import the "
                         "schema with its id");
  }
  // Another context may just have given out the same id.
  first->is_miss = first->is_miss || sources.state.next_ids.size() > 1;
  first->lacks_indexes = lacks_indexes;
  return *std::move(first);
}

}  // namespace

SchemaClaim ClaimOf(const schema::Frame& frame, schema::Part part, NameStrategy strategy) {
  SchemaClaim claim{part, frame.id};
  if (strategy == NameStrategy::kTopic) return claim;
  if (auto body = schema::BodyOf(frame, schema::Format::kProtobuf)) {
    claim.indexes = std::move(body->indexes);
  }
  return claim;
}

// In the other formats the indexes are the start of a payload, and differ from record to record.
Resolution& SchemaResolver::Resolve(const SchemaClaim& claim, const Sources& sources) {
  Resolution& by_id = Remembered({claim.part, claim.id}, sources);
  return by_id.lacks_indexes && claim.indexes ? Remembered(claim, sources) : by_id;
}

Resolution& SchemaResolver::Remembered(const SchemaClaim& claim, const Sources& sources) {
  if (const auto known = resolved_.find(claim); known != resolved_.end()) return known->second;
  if (resolved_.size() >= kResolutionsMax) Clear();
  return resolved_.emplace(claim, ResolveAnew(claim, sources)).first->second;
}

}  // namespace weir::registry
