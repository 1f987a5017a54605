// SPDX-License-Identifier: Apache-2.0
#include "cli/schemas/schema_words.h"

#include <google/protobuf/stubs/common.h>

#include <algorithm>
#include <charconv>

#include "common/base/strings.h"
#include "common/text/nearest.h"

namespace weir::cli {
namespace {

namespace admin = weir::admin::v1;
using google::protobuf::FieldDescriptor;

// "MODE_READONLY" as "READONLY".
std::string WithoutEnumPrefix(const std::string& name) { return name.substr(name.find('_') + 1); }

// Those of the values 1, 2 and so on. The value 0 means that none is set.
std::vector<std::string> EnumWords(const google::protobuf::EnumDescriptor& type) {
  std::vector<std::string> words;
  for (int i = 1; i < type.value_count(); ++i) {
    words.push_back(WithoutEnumPrefix(type.value(i)->name()));
  }
  return words;
}

std::optional<int> EnumNumber(const google::protobuf::EnumDescriptor& type, std::string_view text) {
  const std::vector<std::string> words = EnumWords(type);
  const auto found = std::ranges::find(words, UpperCase(text));
  if (found == words.end()) return std::nullopt;
  return type.value(static_cast<int>(found - words.begin()) + 1)->number();
}

const FieldDescriptor* SettingField(const std::string& key) {
  return admin::SchemaSettings::descriptor()->FindFieldByName(key);
}

}  // namespace

std::optional<int32_t> ParseSchemaVersion(std::string_view text) {
  if (text == "latest") return kLatestVersion;
  int32_t version = 0;
  const auto [end, error] = std::from_chars(text.begin(), text.end(), version);
  if (error != std::errc() || end != text.end() || version < 1) return std::nullopt;
  return version;
}

Result<admin::SchemaReference> ParseSchemaReference(std::string_view text) {
  const size_t equals = text.find('=');
  std::string_view subject = equals == std::string_view::npos ? "" : text.substr(equals + 1);
  std::optional<int32_t> version = kLatestVersion;
  if (const size_t at = subject.rfind('@'); at != std::string_view::npos) {
    version = ParseSchemaVersion(subject.substr(at + 1));
    subject = subject.substr(0, at);
  }
  if (equals == 0 || subject.empty() || !version) {
    return Fail(Error::Kind::kInvalid,
                "--reference takes NAME=SUBJECT@VERSION, as in shop.Money=money@1 or "
                "money.proto=money@latest");
  }
  admin::SchemaReference reference;
  reference.set_name(std::string(text.substr(0, equals)));
  reference.set_subject(std::string(subject));
  reference.set_version(*version);
  return reference;
}

std::string WordOf(const admin::SchemaReference& reference) {
  const int32_t version = reference.version();
  return reference.name() + "=" + reference.subject() + "@" +
         (version == kLatestVersion ? "latest" : std::to_string(version));
}

std::string WordOf(admin::Schema::Type type) {
  return WithoutEnumPrefix(admin::Schema::Type_Name(type));
}

std::string WordOf(admin::SchemaSettings::Compatibility compatibility) {
  return WithoutEnumPrefix(admin::SchemaSettings::Compatibility_Name(compatibility));
}

std::string WordOf(admin::SchemaSettings::Mode mode) {
  return WithoutEnumPrefix(admin::SchemaSettings::Mode_Name(mode));
}

std::optional<admin::Schema::Type> ParseSchemaType(std::string_view text) {
  const std::optional<int> number = EnumNumber(*admin::Schema::Type_descriptor(), text);
  if (!number) return std::nullopt;
  return static_cast<admin::Schema::Type>(*number);
}

Result<std::string> ParseSchemaContext(std::string_view text) {
  if (text.empty() || text.contains(':')) {
    return Fail(Error::Kind::kInvalid, "a context is a name without colons, such as .staging");
  }
  if (text.starts_with('.')) text.remove_prefix(1);
  return text.empty() ? "" : "." + std::string(text);
}

std::vector<std::string> SchemaConfigKeys() {
  const auto* settings = admin::SchemaSettings::descriptor();
  std::vector<std::string> keys;
  for (int i = 0; i < settings->field_count(); ++i) keys.push_back(settings->field(i)->name());
  std::erase(keys, "mode");
  return keys;
}

Result<void> CheckSchemaConfigKey(const std::string& key) {
  const std::vector<std::string> keys = SchemaConfigKeys();
  if (std::ranges::count(keys, key) > 0) return {};
  if (key == "mode") return Fail(Error::Kind::kInvalid, "change the mode with weir schema mode");
  const auto nearest = Nearest(key, keys);
  return Fail(Error::Kind::kInvalid,
              "there is no setting '" + key + "'; " +
                  (nearest ? "did you mean " + *nearest + "?" : "there are " + Joined(keys, ", ")));
}

Result<void> SetSchemaSetting(admin::SchemaSettings& settings, const std::string& key,
                              const std::string& value) {
  const FieldDescriptor* field = SettingField(key);
  const auto* reflection = admin::SchemaSettings::GetReflection();
  const auto must_be = [&](const std::string& what) {
    return Fail(Error::Kind::kInvalid, key + " must be " + what);
  };
  if (field->type() == FieldDescriptor::TYPE_ENUM) {
    const std::optional<int> number = EnumNumber(*field->enum_type(), value);
    if (!number) return must_be("one of " + Joined(EnumWords(*field->enum_type()), ", "));
    reflection->SetEnumValue(&settings, field, *number);
  } else if (field->type() == FieldDescriptor::TYPE_BOOL) {
    const std::string word = UpperCase(value);
    if (word != "TRUE" && word != "FALSE") return must_be("true or false");
    reflection->SetBool(&settings, field, word == "TRUE");
  } else {
    if (!google::protobuf::internal::IsStructurallyValidUTF8(value)) return must_be("UTF-8");
    reflection->SetString(&settings, field, value);
  }
  return {};
}

std::optional<std::string> SchemaSettingOf(const admin::SchemaSettings& settings,
                                           const std::string& key) {
  const FieldDescriptor* field = SettingField(key);
  const auto* reflection = admin::SchemaSettings::GetReflection();
  if (!reflection->HasField(settings, field)) return std::nullopt;
  switch (field->type()) {
    case FieldDescriptor::TYPE_ENUM:
      return WithoutEnumPrefix(reflection->GetEnum(settings, field)->name());
    case FieldDescriptor::TYPE_BOOL:
      return reflection->GetBool(settings, field) ? "true" : "false";
    default:
      return reflection->GetString(settings, field);
  }
}

}  // namespace weir::cli
