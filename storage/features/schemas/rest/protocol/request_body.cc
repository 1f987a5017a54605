// SPDX-License-Identifier: Apache-2.0
#include "storage/features/schemas/rest/protocol/request_body.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "common/pattern/json_reader.h"
#include "common/schema/limits.h"
#include "common/text/utf8.h"
#include "storage/features/schemas/core/subject.h"
#include "storage/features/schemas/rest/protocol/scalars.h"

namespace weir::registry::rest {
namespace {

using Token = pattern::JsonReader::Token;

// Walks a valid JSON document, and keeps the first mistake. It stands at one value at a time, and
// skips the values that nobody reads.
class BodyReader {
 public:
  explicit BodyReader(std::string_view json) : json_(json), reader_(json), value_(reader_.Next()) {}

  // Calls `visit(name)` at each member that is not null.
  template <class Visit>
  void ForEachMember(Visit visit) {
    if (!Expect(value_ == Token::kObject, "a JSON object")) return;
    while (!mistake_ && reader_.Next() == Token::kName) {
      std::string buffer;
      const std::string name(reader_.Text(buffer));
      name_ = name;
      value_ = reader_.Next();
      if (value_ != Token::kNull) visit(name);
      SkipValue();
    }
    value_ = Token::kClose;
  }

  template <class Visit>
  void ForEachElement(Visit visit) {
    if (!Expect(value_ == Token::kArray, "an array")) return;
    const std::string array = name_;
    while (!mistake_ && (value_ = reader_.Next()) != Token::kClose) {
      name_ = array + "[]";
      visit();
      SkipValue();
    }
  }

  std::string String() {
    if (!Expect(value_ == Token::kString, "a string")) return "";
    std::string buffer;
    std::string text(reader_.Text(buffer));
    return Expect(IsUtf8(text), "Unicode, without a lone surrogate") ? text : "";
  }

  int32_t Integer() {
    const std::optional<int32_t> number = ParseInteger(Scalar());
    return Expect(number.has_value(), "a 32-bit integer") ? *number : 0;
  }

  bool Boolean() {
    const std::optional<bool> boolean = ParseBoolean(Scalar());
    return Expect(boolean.has_value(), "true or false") && *boolean;
  }

  template <class Enum>
  Enum Enumerator(Code code) {
    const auto& type = *google::protobuf::GetEnumDescriptor<Enum>();
    const std::string name = String();
    const std::optional<int> number = ParseEnum(type, name);
    if (!number && !name.empty()) {
      Fail(code, Quoted(name_) + " must be one of " + EnumNames(type) + ", not " + Quoted(name));
    }
    return static_cast<Enum>(number.value_or(0));
  }

  // The object as it is written.
  std::string Object() {
    if (!Expect(value_ == Token::kObject, "a JSON object")) return "";
    const size_t start = reader_.offset() - 1;
    SkipValue();
    return std::string(json_.substr(start, reader_.offset() - start));
  }

  void Fail(Code code, std::string message) {
    if (!mistake_) mistake_ = Rejection{code, std::move(message)};
  }
  const std::optional<Rejection>& mistake() const { return mistake_; }

 private:
  bool Expect(bool is_right, const char* what) {
    if (is_right) return true;
    Fail(Code::kBadRequest, (name_.empty() ? "the body" : Quoted(name_)) + " must be " + what);
    return false;
  }

  // Confluent's registry takes a number or a boolean in quotes too.
  std::string_view Scalar() const {
    return value_ == Token::kObject || value_ == Token::kArray ? "" : reader_.raw();
  }

  void SkipValue() { reader_.SkipValue(std::exchange(value_, Token::kClose)); }

  const std::string_view json_;
  pattern::JsonReader reader_;
  Token value_;
  std::string name_;
  std::optional<Rejection> mistake_;
};

Outcome<void> CheckSyntax(std::string_view json) {
  if (json.empty()) return Reject(Code::kBadRequest, "the request needs a JSON object as its body");
  if (!IsUtf8(json)) return Reject(Code::kBadRequest, "the body must be UTF-8");
  pattern::JsonReader reader(json);
  if (reader.SkipValue(reader.Next()) && reader.Next() == Token::kEnd) return {};
  return Reject(Code::kBadRequest,
                "the body is not valid JSON at byte " + std::to_string(reader.offset()));
}

template <class Message>
Outcome<Message> ReadObject(std::string_view body,
                            void (*read_member)(BodyReader&, const std::string&, Message&)) {
  body = WithoutByteOrderMark(body);
  RETURN_IF_ERROR(CheckSyntax(body));
  BodyReader in(body);
  Message message;
  in.ForEachMember([&](const std::string& name) { read_member(in, name, message); });
  if (const auto& mistake = in.mistake()) return std::unexpected(*mistake);
  return message;
}

void ReadReference(BodyReader& in, v1::Schema& schema) {
  if (static_cast<size_t>(schema.references_size()) == schema::kReferencesMax) {
    return in.Fail(Code::kTooLarge, "a schema may have at most " +
                                        std::to_string(schema::kReferencesMax) + " references");
  }
  v1::SchemaReference& reference = *schema.add_references();
  in.ForEachMember([&](const std::string& name) {
    if (name == "name") reference.set_name(in.String());
    if (name == "subject") reference.set_subject(in.String());
    if (name == "version") reference.set_version(in.Integer());
  });
}

void ReadSchemaMember(BodyReader& in, const std::string& name, v1::RegisterSchemaRequest& request) {
  v1::Schema& schema = *request.mutable_schema();
  if (name == "schema") schema.set_text(in.String());
  if (name == "schemaType") schema.set_type(in.Enumerator<v1::Schema::Type>(Code::kInvalidSchema));
  if (name == "references") in.ForEachElement([&] { ReadReference(in, schema); });
  if (name == "metadata") schema.set_metadata(in.Object());
  if (name == "ruleSet") schema.set_rule_set(in.Object());
  if (name == "guid") request.set_guid(in.String());
  // Clients send -1 for an id or a version that the registry is to choose.
  if (name == "version") request.set_version(std::max(in.Integer(), -1));
  if (const int32_t id = name == "id" ? in.Integer() : -1; id >= 0) request.set_id(id);
}

void ReadConfigMember(BodyReader& in, const std::string& name, v1::SchemaSettings& settings) {
  using Settings = v1::SchemaSettings;
  constexpr Code kInvalid = Code::kInvalidCompatibility;
  // The second name is that of responses, which a client may edit and send back.
  if (name == "compatibility" || (name == "compatibilityLevel" && settings.compatibility() == 0)) {
    settings.set_compatibility(in.Enumerator<Settings::Compatibility>(kInvalid));
  }
  if (name == "compatibilityPolicy") {
    settings.set_compatibility_policy(in.Enumerator<Settings::Policy>(kInvalid));
  }
  if (name == "compatibilityGroup") settings.set_compatibility_group(in.String());
  if (name == "normalize") settings.set_normalize(in.Boolean());
  if (name == "alias") settings.set_alias(in.String());
  if (name == "defaultMetadata") settings.set_default_metadata(in.Object());
  if (name == "overrideMetadata") settings.set_override_metadata(in.Object());
  if (name == "defaultRuleSet") settings.set_default_rule_set(in.Object());
  if (name == "overrideRuleSet") settings.set_override_rule_set(in.Object());
}

void ReadModeMember(BodyReader& in, const std::string& name, v1::SchemaSettings& settings) {
  if (name != "mode") return;
  settings.set_mode(in.Enumerator<v1::SchemaSettings::Mode>(Code::kInvalidMode));
}

}  // namespace

Outcome<v1::RegisterSchemaRequest> ReadSchemaBody(std::string_view body) {
  return ReadObject(body, ReadSchemaMember);
}

Outcome<v1::SchemaSettings> ReadSettingsBody(std::string_view body, SettingsPart part) {
  const bool is_mode = part == SettingsPart::kMode;
  auto settings = ReadObject(body, is_mode ? ReadModeMember : ReadConfigMember);
  if (!settings || settings->ByteSizeLong() > 0) return settings;
  if (is_mode) return Reject(Code::kInvalidMode, R"(the body must be like {"mode": "READONLY"})");
  return Reject(Code::kInvalidCompatibility,
                R"(the body has no known setting; it must be like {"compatibility": "FULL"})");
}

}  // namespace weir::registry::rest
