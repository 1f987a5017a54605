// SPDX-License-Identifier: Apache-2.0
#include "cli/schemas/schema_file.h"

#include <algorithm>
#include <filesystem>
#include <optional>

#include "cli/output/listing.h"
#include "cli/schemas/schema_words.h"
#include "common/base/strings.h"
#include "common/input/bounded_read.h"
#include "common/schema/limits.h"
#include "common/schema/schema_json.h"
#include "common/text/text_file.h"

namespace weir::cli {
namespace {

namespace admin = weir::admin::v1;

constexpr char kBlanks[] = " \t\n";

std::unexpected<Error> Unusable(std::string why) {
  return Fail(Error::Kind::kInvalid, std::move(why));
}

// Avro's Java library accepts comments, so many files begin with a licence. Blanks take their
// place, which keeps the lines and columns of errors right.
std::string WithoutComments(std::string text) {
  bool is_in_string = false;
  for (size_t at = 0; at < text.size(); ++at) {
    if (text[at] == '"') is_in_string = !is_in_string;
    if (is_in_string && text[at] == '\\') ++at;
    if (is_in_string || text[at] != '/') continue;
    size_t end = at;
    if (text[at + 1] == '/') end = std::min(text.find('\n', at), text.size());
    if (text[at + 1] == '*') {
      const size_t close = text.find("*/", at + 2);
      if (close == std::string::npos) break;
      end = close + 2;
    }
    for (size_t i = at; i < end; ++i) text[i] = text[i] == '\n' ? '\n' : ' ';
  }
  return text;
}

bool LooksLikeJson(const std::string& text) {
  const size_t first = text.find_first_not_of(kBlanks);
  return first != std::string::npos && std::string_view("{[\"").contains(text[first]);
}

std::optional<admin::Schema::Type> TypeOfJson(const Json& json) {
  if (json.is_boolean() || json.contains("$schema")) return admin::Schema::TYPE_JSON;
  if (!json.is_object()) return admin::Schema::TYPE_AVRO;
  const Json type = json.value("type", Json());
  for (const char* name :
       {"record", "error", "enum", "fixed", "map", "int", "long", "float", "double", "bytes"}) {
    if (type == name) return admin::Schema::TYPE_AVRO;
  }
  if (!type.is_string() || type == "object" || type == "integer" || type == "number") {
    return admin::Schema::TYPE_JSON;
  }
  // Both formats have the types string, boolean, null and array.
  return std::nullopt;
}

Result<std::optional<admin::Schema::Type>> NamedType(const SchemaArguments& arguments) {
  if (!arguments.type.empty()) {
    const auto type = ParseSchemaType(arguments.type);
    if (!type) return Unusable("--type must be avro, protobuf or json");
    return type;
  }
  const std::string extension =
      LowerCase(std::filesystem::path(arguments.file).extension().string());
  if (extension == ".avsc") return admin::Schema::TYPE_AVRO;
  if (extension == ".proto") return admin::Schema::TYPE_PROTOBUF;
  if (extension != ".avdl") return std::nullopt;
  return Unusable("it is Avro IDL: convert it to JSON with avro-tools idl2schemata");
}

Result<void> SetTypeAndText(std::string text, const SchemaArguments& arguments,
                            admin::Schema& schema) {
  auto type = NamedType(arguments);
  if (!type) return std::unexpected(type.error());
  std::string bare = WithoutComments(text);
  if (bare.find_first_not_of(kBlanks) == std::string::npos) return Unusable("it is empty");
  const bool is_json = LooksLikeJson(bare) || arguments.file.ends_with(".json");
  if (*type ? *type == admin::Schema::TYPE_PROTOBUF : !is_json) {
    schema.set_type(admin::Schema::TYPE_PROTOBUF);
    schema.set_text(std::move(text));
    return {};
  }
  const auto json = schema::ParseJson(bare);
  if (!json) return Unusable(json.error().ToString());
  // JSON Schema ignores unknown members, so this would become a schema that accepts everything.
  if (json->contains("schema") && json->at("schema").is_string() && !json->contains("$schema") &&
      (!*type || !json->contains("type"))) {
    return Unusable(
        "it is a registry's request or response: take the schema out with jq -r .schema");
  }
  if (!*type) *type = TypeOfJson(*json);
  if (!*type) return Unusable("it could be Avro or JSON Schema: give --type avro or --type json");
  schema.set_type(**type);
  schema.set_text(std::move(bare));
  return {};
}

Result<void> SetContent(std::string_view text, const SchemaArguments& arguments,
                        admin::Schema& schema) {
  if (text.size() > schema::kSchemaBytesMax) {
    return Unusable("a schema may have at most " + std::to_string(schema::kSchemaBytesMax) +
                    " bytes");
  }
  return SetTypeAndText(std::string(text), arguments, schema);
}

}  // namespace

Result<admin::Schema> ReadSchema(const SchemaArguments& arguments) {
  const Result<std::string> text = arguments.file == "-"
                                       ? input::ReadStandardInput(input::kSchema)
                                       : input::ReadFile(arguments.file, input::kSchema);
  if (!text) return std::unexpected(text.error());
  return SchemaIn(*text, arguments);
}

Result<admin::Schema> SchemaIn(std::string_view text, const SchemaArguments& arguments) {
  admin::Schema schema;
  if (auto set = SetContent(text, arguments, schema); !set) {
    const std::string name = arguments.file == "-" ? "standard input" : arguments.file;
    return std::unexpected(set.error().While("cannot use " + name));
  }
  for (const std::string& each : arguments.references) {
    auto reference = ParseSchemaReference(each);
    if (!reference) return std::unexpected(reference.error());
    *schema.add_references() = *std::move(reference);
  }
  const auto metadata = TextOrFile(arguments.metadata);
  const auto rule_set = TextOrFile(arguments.rule_set);
  if (!metadata || !rule_set) return std::unexpected((metadata ? rule_set : metadata).error());
  schema.set_metadata(*metadata);
  schema.set_rule_set(*rule_set);
  return schema;
}

Result<std::string> TextOrFile(const std::string& argument) {
  if (!argument.starts_with('@')) return DecodeText(argument);
  return input::ReadFile(argument.substr(1), input::kSchema);
}

}  // namespace weir::cli
