// SPDX-License-Identifier: Apache-2.0
#include "storage/features/schemas/rest/protocol/responses.h"

#include <algorithm>

#include "common/text/utf8.h"
#include "storage/features/schemas/core/candidate.h"
#include "storage/features/schemas/core/subject.h"
#include "storage/features/schemas/rest/protocol/scalars.h"

namespace weir::registry::rest {
namespace {

template <class Enum>
std::string_view ConfluentName(Enum value) {
  return EnumName(*google::protobuf::GetEnumDescriptor<Enum>(), value);
}

std::string ReferencesJson(const v1::Schema& schema) {
  if (schema.references().empty()) return "";
  JsonArray references;
  for (const v1::SchemaReference& reference : schema.references()) {
    references.Add(JsonObject()
                       .String("name", reference.name())
                       .String("subject", reference.subject())
                       .Number("version", reference.version())
                       .Finish());
  }
  return references.Finish();
}

JsonObject& AddSchema(const v1::Schema& schema, JsonObject& json) {
  return json.String("schemaType", ConfluentName(schema.type()))
      .Json("references", ReferencesJson(schema))
      .Json("metadata", schema.metadata())
      .Json("ruleSet", schema.rule_set())
      .String("schema", schema.text());
}

std::string EntryJson(const v1::SchemaVersion& version, const std::string& warning = "") {
  JsonObject json;
  if (!warning.empty()) json.String("warning", warning);
  json.String("subject", version.subject())
      .Number("version", version.version())
      .Number("id", version.id())
      .String("guid", version.guid())
      .Number("ts", version.created_at_ms())
      .Boolean("deleted", version.deleted());
  return AddSchema(version.schema(), json).Finish();
}

// Responses to a PUT call the level "compatibility", and the others "compatibilityLevel".
std::string ConfigJson(const Settings& settings, std::string_view level_name) {
  JsonObject json;
  if (settings.compatibility() != Settings::COMPATIBILITY_UNSPECIFIED) {
    json.String(level_name, ConfluentName(settings.compatibility()));
  }
  if (settings.compatibility_policy() != Settings::POLICY_UNSPECIFIED) {
    json.String("compatibilityPolicy", ConfluentName(settings.compatibility_policy()));
  }
  if (settings.has_compatibility_group()) {
    json.String("compatibilityGroup", settings.compatibility_group());
  }
  if (settings.has_normalize()) json.Boolean("normalize", settings.normalize());
  if (settings.has_alias()) json.String("alias", settings.alias());
  return json.Json("defaultMetadata", settings.default_metadata())
      .Json("overrideMetadata", settings.override_metadata())
      .Json("defaultRuleSet", settings.default_rule_set())
      .Json("overrideRuleSet", settings.override_rule_set())
      .Finish();
}

std::string ModeJson(Settings::Mode mode) {
  return JsonObject().String("mode", ConfluentName(mode)).Finish();
}

bool HasPart(Settings settings, SettingsPart part) {
  if (part == SettingsPart::kMode) return settings.mode() != Settings::MODE_UNSPECIFIED;
  settings.clear_mode();
  return settings.ByteSizeLong() > 0;
}

// Clients expect a level in every config, and a mode.
std::string SettingsJson(Settings shown, const Settings& effective, SettingsPart part) {
  if (shown.mode() == Settings::MODE_UNSPECIFIED) shown.set_mode(effective.mode());
  if (shown.compatibility() == Settings::COMPATIBILITY_UNSPECIFIED) {
    shown.set_compatibility(effective.compatibility());
  }
  return part == SettingsPart::kMode ? ModeJson(shown.mode())
                                     : ConfigJson(shown, "compatibilityLevel");
}

std::string NoneOfItsOwn(const std::string& subject, SettingsPart part) {
  return "Subject " + Quoted(subject) + " has no " +
         (part == SettingsPart::kMode ? "mode" : "config") + " of its own.";
}

}  // namespace

Body BodyOf(Probe probe, std::string_view cluster_id, std::string_view version) {
  if (probe == Probe::kRoot) return "{}";
  if (probe == Probe::kSchemaTypes) return R"(["JSON","PROTOBUF","AVRO"])";
  if (probe == Probe::kVersion) {
    return JsonObject().String("version", version).String("commitId", "").Finish();
  }
  const std::string clusters = JsonObject()
                                   .String("kafka-cluster", cluster_id)
                                   .String("schema-registry-cluster", "schema-registry")
                                   .Finish();
  const std::string scope = JsonObject().Json("path", "[]").Json("clusters", clusters).Finish();
  return JsonObject().Json("scope", scope).String("id", cluster_id).Finish();
}

Body BodyOf(const Registration&, const v1::RegisterSchemaResponse& response) {
  return EntryJson(response.version(), response.warning());
}

Body BodyOf(const Lookup&, const v1::LookUpSchemaResponse& response) {
  return EntryJson(response.version());
}

Body BodyOf(const CompatibilityTest& operation, const v1::TestCompatibilityResponse& response) {
  JsonArray messages;
  for (const auto& each : response.incompatibilities()) messages.Add(JsonString(TextOf(each)));
  return JsonObject()
      .Boolean("is_compatible", response.compatible())
      .Json("messages", operation.is_verbose ? messages.Finish() : "")
      .Finish();
}

Body BodyOf(const SchemaRead& operation, const v1::GetSchemaResponse& response) {
  if (operation.is_bare) return response.schema().text();
  JsonObject json;
  json.String("guid", response.guid());
  if (operation.shows_max_id) json.Number("maxId", response.max_id());
  return AddSchema(response.schema(), json).Finish();
}

Body BodyOf(const VersionRead& operation, const v1::GetSchemaVersionResponse& response) {
  return operation.is_bare ? response.version().schema().text() : EntryJson(response.version());
}

Body BodyOf(const Deletion& operation, const v1::DeleteSchemasResponse& response) {
  if (operation.request.version() != 0 && response.versions_size() == 1) {
    return std::to_string(response.versions(0));
  }
  JsonArray versions;
  for (const int32_t version : response.versions()) versions.Add(std::to_string(version));
  return versions.Finish();
}

Body BodyOf(const SettingsRead& operation, const v1::GetSchemaSettingsResponse& response) {
  if (!operation.shows_inherited && !HasPart(response.own(), operation.part)) {
    return Reject(
        operation.part == SettingsPart::kMode ? Code::kNoSubjectMode : Code::kNoSubjectConfig,
        NoneOfItsOwn(operation.request.subject(), operation.part) +
            " Add defaultToGlobal=true to read what applies to it.");
  }
  Settings shown = operation.shows_inherited ? response.effective() : response.own();
  // READONLY_OVERRIDE wins over a scope's own mode, and the default policy goes without saying.
  shown.clear_mode();
  if (shown.compatibility_policy() == Settings::POLICY_STRICT) {
    shown.set_compatibility_policy(response.own().compatibility_policy());
  }
  return SettingsJson(std::move(shown), response.effective(), operation.part);
}

Body BodyOf(const SettingsChange& operation, const v1::UpdateSchemaSettingsResponse& response) {
  const v1::UpdateSchemaSettingsRequest& request = operation.request;
  if (request.reset().empty()) {
    return operation.part == SettingsPart::kMode ? ModeJson(request.settings().mode())
                                                 : ConfigJson(request.settings(), "compatibility");
  }
  if (!HasPart(response.previous(), operation.part) && !Canonical(request.subject()).empty()) {
    return Reject(Code::kSubjectNotFound, NoneOfItsOwn(request.subject(), operation.part));
  }
  return SettingsJson(response.previous(), response.effective(), operation.part);
}

Body BodyOf(const ContextList& operation, const v1::ListSchemaContextsResponse& response) {
  JsonArray contexts(operation.window);
  for (const std::string& context : response.contexts()) {
    if (context.starts_with(operation.prefix)) contexts.Add(JsonString(context));
  }
  return contexts.Finish();
}

Body BodyOf(const ContextDeletion& operation, const v1::ListSubjectsResponse& response) {
  if (response.subjects().empty()) return "";
  return Reject(Code::kContextNotEmpty, "the context " + Quoted(operation.request.prefix()) +
                                            " has subjects: delete them permanently first");
}

void Listing::Add(const v1::ListSubjectsResponse& page) {
  for (const auto& subject : page.subjects()) array_.Add(JsonString(subject.latest().subject()));
}

void Listing::Add(const v1::ListSchemaVersionsResponse& page) {
  for (const v1::SchemaVersion& version : page.versions()) Add(version);
}

void Listing::Add(const v1::SchemaVersion& version) {
  using enum VersionList::Item;
  const int32_t number = version.version();
  switch (item_) {
    case kEntry:
      return array_.Add(EntryJson(version));
    case kNumber:
      return array_.Add(std::to_string(number));
    case kSignedNumber:
      return array_.Add(std::to_string(version.deleted() ? -int64_t{number} : number));
    case kSubjectAndNumber:
      return array_.Add(
          JsonObject().String("subject", version.subject()).Number("version", number).Finish());
    case kSubject:
      return AddSorted(version.subject(), 0);
    case kId:
      return AddSorted("", version.id());
    case kContextAndId:
      return AddSorted(PartsOf(version.subject()).context, version.id());
  }
}

void Listing::AddSorted(std::string_view name, int32_t id) {
  constexpr size_t kNodeBytes = 80;
  if (sorted_.emplace(name, id).second) sorted_bytes_ += kNodeBytes + name.size();
}

std::string Listing::Finish() {
  using enum VersionList::Item;
  for (const auto& [name, id] : sorted_) {
    if (item_ == kSubject) array_.Add(JsonString(name));
    if (item_ == kId) array_.Add(std::to_string(id));
    if (item_ != kContextAndId) continue;
    array_.Add(JsonObject().String("context", name.empty() ? "." : name).Number("id", id).Finish());
  }
  return array_.Finish();
}

int StatusOf(int code) { return code < 1000 ? code : code / 100; }

std::string ErrorBody(int code, std::string message) {
  // A message may quote bytes of a Protobuf descriptor.
  if (!IsUtf8(message)) {
    std::ranges::replace_if(message, [](unsigned char byte) { return byte >= 0x80; }, '?');
  }
  return JsonObject().Number("error_code", code).String("message", message).Finish();
}

}  // namespace weir::registry::rest
