// SPDX-License-Identifier: Apache-2.0
#include "common/gateway/request_json.h"

#include <google/protobuf/util/json_util.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/base/excerpt.h"
#include "common/base/strings.h"
#include "common/gateway/readable_bytes.h"
#include "common/http/url.h"
#include "common/text/nearest.h"
#include "common/text/utf8.h"

namespace weir::gateway {
namespace {

using google::protobuf::Descriptor;
using google::protobuf::FieldDescriptor;
using Json = nlohmann::json;

constexpr size_t kQuotedNameBytesMax = 100;
// A value costs some hundred bytes once it is parsed, however short its text is.
constexpr size_t kValuesMax = 100'000;
constexpr size_t kDepthMax = 32;

std::unexpected<Refusal> Invalid(std::string message) {
  return Refuse(ErrorCode::kInvalidRequest, std::move(message));
}

MessagePointer ParseJson(const Descriptor& type, std::string_view json) {
  MessagePointer message(
      google::protobuf::MessageFactory::generated_factory()->GetPrototype(&type)->New());
  const auto status =
      google::protobuf::util::JsonStringToMessage({json.data(), json.size()}, message.get());
  return status.ok() ? std::move(message) : nullptr;
}

// Protobuf's JSON accepts both spellings.
const FieldDescriptor* FieldNamed(const Descriptor& type, const std::string& name) {
  const FieldDescriptor* field = type.FindFieldByName(name);
  return field != nullptr ? field : type.FindFieldByCamelcaseName(name);
}

// The well-known types, such as FieldMask, are strings in JSON.
bool IsObject(const FieldDescriptor& field) {
  return field.message_type() != nullptr &&
         field.message_type()->file()->package() != "google.protobuf";
}

std::unexpected<Refusal> UnknownField(const Descriptor& type, const std::string& prefix,
                                      const std::string& name) {
  std::vector<std::string> names;
  for (int i = 0; i < type.field_count(); ++i) names.push_back(type.field(i)->name());
  const std::string quoted = Excerpt(name, kQuotedNameBytesMax);
  const std::optional<std::string> nearest = Nearest(quoted, names);
  return Invalid("unknown field \"" + prefix + quoted + "\"" +
                 (nearest ? " (did you mean \"" + prefix + *nearest + "\"?)" : "") + "; " +
                 type.name() + " has " +
                 (names.empty() ? "no fields" : "the fields " + Joined(names, ", ")));
}

std::string ExpectedValue(const FieldDescriptor& field) {
  if (field.type() == FieldDescriptor::TYPE_BYTES) {
    const bool is_readable = HasReadableBytes(*field.containing_type());
    return "a string in base64" + (is_readable ? "; for text, use " + field.name() + "_text" : "");
  }
  if (field.type() == FieldDescriptor::TYPE_STRING) return "a string";
  if (field.type() == FieldDescriptor::TYPE_BOOL) return "true or false";
  if (IsObject(field)) return "an object";
  if (field.message_type() != nullptr) return "a string (" + field.message_type()->name() + ")";
  if (field.enum_type() == nullptr) return "a number of type " + std::string(field.type_name());
  std::vector<std::string> names;
  for (int i = 0; i < field.enum_type()->value_count(); ++i) {
    names.push_back(field.enum_type()->value(i)->name());
  }
  return "one of " + Joined(names, ", ");
}

std::unexpected<Refusal> WrongValue(const std::string& path, const std::string& expected) {
  return Invalid("the field \"" + path + "\" must be " + expected);
}

Answer<void> CheckObject(const Descriptor& type, const Json& object, const std::string& prefix);

// Protobuf judges a scalar, by parsing a message that has only this field.
Answer<void> CheckValue(const FieldDescriptor& field, const Json& value, const std::string& path) {
  if (value.is_null()) return {};
  if (IsObject(field) && value.is_object()) {
    return CheckObject(*field.message_type(), value, path + ".");
  }
  if (value.is_primitive() &&
      ParseJson(*field.containing_type(), Json::object({{field.name(), value}}).dump())) {
    return {};
  }
  return WrongValue(path, ExpectedValue(field));
}

Answer<void> CheckField(const FieldDescriptor& field, const Json& value, const std::string& path) {
  if (!field.is_repeated() || value.is_null()) return CheckValue(field, value, path);
  if (field.is_map() ? !value.is_object() : !value.is_array()) {
    return WrongValue(path, field.is_map() ? "an object" : "an array");
  }
  const FieldDescriptor& item_field = field.is_map() ? *field.message_type()->map_value() : field;
  for (const auto& item : value.items()) {
    const std::string item_path = path + "[" + Excerpt(item.key(), kQuotedNameBytesMax) + "]";
    RETURN_IF_ERROR(CheckValue(item_field, item.value(), item_path));
  }
  return {};
}

Answer<void> CheckObject(const Descriptor& type, const Json& object, const std::string& prefix) {
  std::vector<const FieldDescriptor*> alternatives(static_cast<size_t>(type.oneof_decl_count()));
  for (const auto& item : object.items()) {
    const FieldDescriptor* field = FieldNamed(type, item.key());
    if (field == nullptr) return UnknownField(type, prefix, item.key());
    const std::string path = prefix + field->name();
    RETURN_IF_ERROR(CheckField(*field, item.value(), path));
    if (field->containing_oneof() == nullptr || item.value().is_null()) continue;
    const auto oneof = static_cast<size_t>(field->containing_oneof()->index());
    if (const FieldDescriptor* other = std::exchange(alternatives[oneof], field)) {
      return Invalid("set only one of \"" + prefix + other->name() + "\" and \"" + path + "\"");
    }
  }
  return {};
}

// Protobuf's own errors quote values, and do not say what would be right.
Refusal ExplainFailure(const Descriptor& type, std::string_view text) {
  const Answer<void> checked = CheckObject(type, Json::parse(text, nullptr, false), "");
  return checked ? Invalid("the request is not a valid " + type.name()).error() : checked.error();
}

// Stops at the first syntax error, and at the limits. It keeps nothing.
class SyntaxCheck final : public Json::json_sax_t {
 public:
  bool null() override { return CountValue(); }
  bool boolean(bool) override { return CountValue(); }
  bool number_integer(number_integer_t) override { return CountValue(); }
  bool number_unsigned(number_unsigned_t) override { return CountValue(); }
  bool number_float(number_float_t, const string_t&) override { return CountValue(); }
  bool string(string_t&) override { return CountValue(); }
  bool binary(binary_t&) override { return CountValue(); }
  bool key(string_t&) override { return true; }
  bool start_object(size_t) override { return Descend(); }
  bool start_array(size_t) override { return Descend(); }
  bool end_object() override { return Ascend(); }
  bool end_array() override { return Ascend(); }
  bool parse_error(size_t position, const std::string&, const Json::exception&) override {
    return Stop("is not valid JSON in UTF-8: see byte " + std::to_string(position));
  }

  const std::string& problem() const { return problem_; }

 private:
  bool CountValue() {
    return ++values_ <= kValuesMax || Stop("may have " + std::to_string(kValuesMax) + " values");
  }
  bool Descend() {
    if (++depth_ > kDepthMax) return Stop("may be nested " + std::to_string(kDepthMax) + " deep");
    return CountValue();
  }
  bool Ascend() {
    --depth_;
    return true;
  }
  bool Stop(std::string problem) {
    problem_ = std::move(problem);
    return false;
  }

  size_t values_ = 0;
  size_t depth_ = 0;
  std::string problem_;
};

// Protobuf's JSON accepts numbers and booleans as strings, so every value stays one.
Answer<void> AddParameter(const Descriptor& type, Json& object, const std::string& prefix,
                          const std::string& name, const std::string& value) {
  const size_t dot = name.find('.');
  const FieldDescriptor* field = FieldNamed(type, name.substr(0, dot));
  if (field == nullptr) return UnknownField(type, prefix, name.substr(0, dot));
  const std::string path = prefix + field->name();
  const bool has_fields = IsObject(*field) && !field->is_repeated();
  if (IsObject(*field) && !has_fields) {
    return Invalid("the field \"" + path + "\" cannot be set in a query: use POST");
  }
  if (has_fields != (dot != std::string::npos)) return WrongValue(path, ExpectedValue(*field));
  if (std::ranges::count(prefix, '.') >= std::ptrdiff_t{kDepthMax}) {
    return Invalid("a query may be nested " + std::to_string(kDepthMax) + " deep");
  }
  Json& slot = object[field->name()];
  if (has_fields) {
    return AddParameter(*field->message_type(), slot, path + ".", name.substr(dot + 1), value);
  }
  if (!google::protobuf::internal::IsStructurallyValidUTF8(value)) return WrongValue(path, "UTF-8");
  if (field->is_repeated()) {
    slot.push_back(value);
    return {};
  }
  if (!slot.is_null()) return Invalid("the field \"" + path + "\" is given twice");
  slot = value;
  return {};
}

}  // namespace

Answer<MessagePointer> RequestFromJson(const Descriptor& type, std::string_view json) {
  // Editors on Windows begin a file with a byte order mark.
  json = WithoutByteOrderMark(json);
  const size_t first = json.find_first_not_of(" \t\r\n");
  if (first == json.npos) return ParseJson(type, "{}");
  if (json[first] != '{') return Invalid("the body must be a JSON object, such as {}");
  if (SyntaxCheck check; !Json::sax_parse(json, &check)) {
    return Invalid("the body " + check.problem());
  }
  Answer<std::string> encoded;
  if (HasReadableBytes(type)) {
    encoded = EncodeReadableBytes(json);
    if (!encoded) return std::unexpected(encoded.error());
    json = *encoded;
  }
  if (MessagePointer message = ParseJson(type, json)) return message;
  return std::unexpected(ExplainFailure(type, json));
}

Answer<MessagePointer> RequestFromQuery(const Descriptor& type, std::string_view query) {
  const auto parameters = http::ParseQuery(query);
  if (!parameters) return Invalid("the query is not percent-encoded: write a % as %25");
  Json object = Json::object();
  for (const auto& [name, value] : *parameters) {
    auto added = AddParameter(type, object, "", name, value);
    if (!added) return std::unexpected(std::move(added.error()));
  }
  return RequestFromJson(type, object.dump());
}

}  // namespace weir::gateway
