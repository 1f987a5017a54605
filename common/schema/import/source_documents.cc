// SPDX-License-Identifier: Apache-2.0
#include "common/schema/import/source_documents.h"

#include <optional>
#include <utility>

#include "common/base/strings.h"
#include "common/http/url.h"
#include "common/schema/schema_json.h"

namespace weir::schema {
namespace {

namespace admin = admin::v1;

constexpr size_t kSubjectsPerPage = 1'000;

constexpr std::pair<const char*, const char*> kSettingMembers[] = {
    {"compatibilityLevel", "compatibility"},
    {"compatibilityPolicy", "compatibility_policy"},
    {"compatibilityGroup", "compatibility_group"},
    {"normalize", "normalize"},
    {"alias", "alias"},
    {"defaultMetadata", "default_metadata"},
    {"overrideMetadata", "override_metadata"},
    {"defaultRuleSet", "default_rule_set"},
    {"overrideRuleSet", "override_rule_set"},
    {"mode", "mode"}};

std::unexpected<Error> NotA(const std::string& what) {
  return Fail(Error::Kind::kCorrupt, "the response is not " + what);
}

// It is null if the body is not JSON.
Json DocumentIn(std::string_view body) { return ParseJson(body).value_or(Json()); }

Json MemberOf(const Json& object, const char* name) {
  return object.contains(name) ? object.at(name) : Json();
}

std::optional<int32_t> NumberFrom(int32_t least, const Json& json) {
  if (!json.is_number_unsigned() || json.get<uint64_t>() > INT32_MAX) return std::nullopt;
  const auto number = json.get<int32_t>();
  return number >= least ? std::optional(number) : std::nullopt;
}

std::string TextOrEmpty(const Json& json) {
  if (json.is_null()) return "";
  if (json.is_string()) return json.get<std::string>();
  return json.dump(-1, ' ', false, Json::error_handler_t::replace);
}

std::optional<admin::Schema::Type> TypeNamed(const Json& named) {
  const std::string name = named.is_null() ? "avro" : LowerCase(TextOrEmpty(named));
  if (name == "avro") return admin::Schema::TYPE_AVRO;
  if (name == "protobuf") return admin::Schema::TYPE_PROTOBUF;
  if (name == "json") return admin::Schema::TYPE_JSON;
  return std::nullopt;
}

bool AddReferences(const Json& references, admin::Schema& schema) {
  if (!references.is_null() && !references.is_array()) return false;
  for (const Json& each : references) {
    const Json name = MemberOf(each, "name");
    const Json subject = MemberOf(each, "subject");
    const Json number = MemberOf(each, "version");
    const auto version = number == -1 ? -1 : NumberFrom(1, number);
    if (!name.is_string() || !subject.is_string() || !version) return false;
    admin::SchemaReference& reference = *schema.add_references();
    reference.set_name(name.get<std::string>());
    reference.set_subject(subject.get<std::string>());
    reference.set_version(*version);
  }
  return true;
}

std::string InContext(const std::string& context) {
  return context.empty() ? "" : "&subject=" + http::PercentEncoded(QualifiedSubject("", context));
}

}  // namespace

std::string SubjectsRoute(const std::string& context, size_t offset) {
  const std::string prefix = http::PercentEncoded(QualifiedSubject("", context));
  return "subjects?deleted=true" + (prefix.empty() ? "" : "&subjectPrefix=" + prefix) +
         "&offset=" + std::to_string(offset) + "&limit=" + std::to_string(kSubjectsPerPage);
}

std::string VersionsRoute(const std::string& subject, bool includes_deleted) {
  return "subjects/" + http::PercentEncoded(subject) + "/versions" +
         (includes_deleted ? "?deleted=true" : "");
}

std::string VersionRoute(const SubjectVersion& key) {
  return VersionsRoute(key.subject, /*includes_deleted=*/false) + "/" +
         std::to_string(key.version) + "?deleted=true";
}

std::string MaxIdRoute(const std::string& context, int32_t any_id) {
  return "schemas/ids/" + std::to_string(any_id) + "?fetchMaxId=true" + InContext(context);
}

std::string UsesRoute(const std::string& context, int32_t id) {
  return "schemas/ids/" + std::to_string(id) + "/versions?deleted=true" + InContext(context);
}

bool IsPassingStatus(int status) { return status == 429 || (status >= 500 && status != 501); }

Refusal RefusalOfStatus(int status) {
  const std::string what =
      "the source's schema registry responds with status " + std::to_string(status);
  if (status == 404 || status == 405 || status == 501) return {ErrorCode::kResourceNotFound, what};
  if (status == 401) {
    return {ErrorCode::kSaslAuthenticationFailed, what + ": give its user and the right password"};
  }
  if (status == 403) return {ErrorCode::kInvalidRequest, what + ": let the user read it"};
  if (status / 100 == 3) {
    return {ErrorCode::kNetworkException,
            what + ": give the URL that it redirects to, which is not followed"};
  }
  return {IsPassingStatus(status) ? ErrorCode::kNetworkException : ErrorCode::kInvalidRequest,
          what};
}

Result<std::vector<std::string>> ParseNameList(std::string_view body) {
  const Json list = DocumentIn(body);
  if (!list.is_array()) return NotA("a JSON list of names");
  std::vector<std::string> names;
  for (const Json& each : list) {
    if (!each.is_string()) return NotA("a JSON list of names");
    names.push_back(each.get<std::string>());
  }
  return names;
}

Result<std::vector<int32_t>> ParseVersionList(std::string_view body) {
  const Json list = DocumentIn(body);
  if (!list.is_array()) return NotA("a JSON list of versions");
  std::vector<int32_t> versions;
  for (const Json& each : list) {
    const auto version = NumberFrom(1, each);
    if (!version) return NotA("a JSON list of versions from 1");
    versions.push_back(*version);
  }
  return versions;
}

Result<admin::SchemaVersion> ParseVersionDocument(std::string_view body) {
  const Json document = DocumentIn(body);
  const auto id = NumberFrom(0, MemberOf(document, "id"));
  const Json text = MemberOf(document, "schema");
  if (!id || !text.is_string()) return NotA("a schema with an id of 32 bits");
  const auto type = TypeNamed(MemberOf(document, "schemaType"));
  if (!type) return NotA("a schema of the type AVRO, PROTOBUF or JSON");
  admin::SchemaVersion version;
  version.set_subject(TextOrEmpty(MemberOf(document, "subject")));
  version.set_id(*id);
  version.set_guid(TextOrEmpty(MemberOf(document, "guid")));
  admin::Schema& schema = *version.mutable_schema();
  schema.set_type(*type);
  schema.set_text(text.get<std::string>());
  schema.set_metadata(TextOrEmpty(MemberOf(document, "metadata")));
  schema.set_rule_set(TextOrEmpty(MemberOf(document, "ruleSet")));
  if (AddReferences(MemberOf(document, "references"), schema)) return version;
  return NotA("a schema whose references each have a name, a subject and a version from 1");
}

Result<int32_t> ParseVersionId(std::string_view body) {
  const auto id = NumberFrom(0, MemberOf(DocumentIn(body), "id"));
  if (!id) return NotA("a schema with an id of 32 bits");
  return *id;
}

Result<int32_t> ParseMaxId(std::string_view body) {
  const auto id = NumberFrom(0, MemberOf(DocumentIn(body), "maxId"));
  if (!id) return NotA("a schema with a maxId of 32 bits");
  return *id;
}

Result<std::vector<SubjectVersion>> ParseUseList(std::string_view body) {
  const Json list = DocumentIn(body);
  if (!list.is_array()) return NotA("a JSON list of subjects and versions");
  std::vector<SubjectVersion> uses;
  for (const Json& each : list) {
    const Json subject = MemberOf(each, "subject");
    const auto version = NumberFrom(1, MemberOf(each, "version"));
    if (!subject.is_string() || !version) return NotA("a JSON list of subjects and versions");
    uses.push_back({subject.get<std::string>(), *version});
  }
  return uses;
}

Result<SettingTexts> ParseSettingsDocument(std::string_view body) {
  const Json document = DocumentIn(body);
  if (!document.is_object()) return NotA("a JSON object of settings");
  SettingTexts settings;
  for (const auto& [member, key] : kSettingMembers) {
    const std::string value = TextOrEmpty(MemberOf(document, member));
    if (!value.empty()) settings.emplace_back(key, value);
  }
  return settings;
}

}  // namespace weir::schema
