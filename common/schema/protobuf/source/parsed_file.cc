// SPDX-License-Identifier: Apache-2.0
#include "common/schema/protobuf/source/parsed_file.h"

#include <google/protobuf/io/tokenizer.h>
#include <google/protobuf/io/zero_copy_stream_impl_lite.h>
#include <google/protobuf/reflection.h>

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "common/base/strings.h"
#include "common/schema/protobuf/payload/legible.h"
#include "common/schema/protobuf/payload/scalar_text.h"

namespace weir::schema::protobuf {
namespace {

constexpr std::string_view kBase64Alphabet =
    "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/-_=";

std::unexpected<Problem> RejectEditions(std::string path) {
  return Reject(std::move(path), "Protobuf editions are not supported",
                R"(write the schema with syntax = "proto3" or "proto2")");
}

// Source text that ends soon after its first error. While the parser skips over what is wrong, it
// loses count of the braces, and recurses deeper than they are nested.
class SourceStream : public pb::io::ZeroCopyInputStream, public pb::io::ErrorCollector {
 public:
  explicit SourceStream(std::string_view text)
      : blocks_(text.data(), static_cast<int>(text.size()), /*block_size=*/256) {}

  bool Next(const void** data, int* size) override { return !error_ && blocks_.Next(data, size); }
  void BackUp(int count) override { blocks_.BackUp(count); }
  bool Skip(int count) override { return blocks_.Skip(count); }
  int64_t ByteCount() const override { return blocks_.ByteCount(); }

  void AddError(int line, int column, const std::string& message) override {
    if (!error_) error_ = Problem{SourcePosition(line, column), AsReason(message)};
  }
  const std::optional<Problem>& error() const { return error_; }

 private:
  pb::io::ArrayInputStream blocks_;
  std::optional<Problem> error_;
};

struct Nesting {
  void Count(char symbol) {
    if (symbol == '{') ++braces;
    if (symbol == '}') braces = std::max(0, braces - 1);
    if (symbol == '<') ++angles;
    if (symbol == '>') angles = std::max(0, angles - 1);
    if (symbol == '.') ++dots;
    if (std::string_view(";=,:{").contains(symbol)) dots = 0;
  }

  int braces = 0;
  int angles = 0;
  int dots = 0;
};

Checked<void> CheckTokens(std::string_view text) {
  SourceStream stream(text);
  pb::io::Tokenizer tokenizer(&stream, &stream);
  const pb::io::Tokenizer::Token& token = tokenizer.current();
  const auto here = [&] { return SourcePosition(token.line, token.column); };
  Nesting nesting;
  for (bool is_first = true; tokenizer.Next() && !stream.error(); is_first = false) {
    if (is_first && token.text == "edition") return RejectEditions(here());
    if (token.type != pb::io::Tokenizer::TYPE_SYMBOL) continue;
    nesting.Count(token.text[0]);
    if (std::max(nesting.braces, nesting.angles) > kBracketDepthMax) {
      return OverLimit(here(), "brackets may be nested at most " +
                                   std::to_string(kBracketDepthMax) + " levels deep");
    }
    if (nesting.dots > kDotsMax) {
      return OverLimit(
          here(), "a declaration's names may have at most " + std::to_string(kDotsMax) + " dots");
    }
    // Only a type URL has a slash. It could name any message, beyond kOptionMessagesMax.
    if (token.text == "/" && nesting.braces > 0) {
      return Reject(here(), "unexpected \"/\"",
                    "begin a comment with //, and write an Any in an option as type_url and value");
    }
  }
  if (stream.error()) return std::unexpected(*stream.error());
  return {};
}

// Java's client writes (confluent.field_meta) also in a package such as io.confluent.shop, where
// protoc would look for io.confluent.field_meta.
void QualifyConfluentOption(pb::UninterpretedOption::NamePart& name) {
  for (const std::string kind : {"file", "message", "field", "enum", "enum_value"}) {
    if (name.name_part() == "confluent." + kind + "_meta") name.mutable_name_part()->insert(0, ".");
  }
}

std::string WithoutLineBreaks(std::string_view text) {
  std::string joined(Trimmed(text));
  std::erase_if(joined, [](char each) { return each == '\r' || each == '\n'; });
  return joined;
}

// Many short words are the base64 of some unknown field.
bool HasKnownField(const pb::Message& message) {
  std::vector<const pb::FieldDescriptor*> fields;
  message.GetReflection()->ListFields(message, &fields);
  return !fields.empty();
}

// In source text the parser sees to these, and the linker relies on it.
Checked<void> CheckDescriptorPart(const pb::Message& part) {
  if (part.GetDescriptor() == pb::UninterpretedOption::descriptor()) {
    return Reject("", "the descriptor has uninterpreted options", "send it as protoc compiles it");
  }
  const auto* field = pb::DynamicCastToGenerated<pb::FieldDescriptorProto>(&part);
  if (field != nullptr && !field->has_type() && !field->has_type_name()) {
    return Reject(Legible(field->name()), "the field has no type", "send it as protoc compiles it");
  }
  return {};
}

}  // namespace

bool IsEncodedDescriptor(std::string_view text) {
  const std::string joined = WithoutLineBreaks(text);
  return !joined.starts_with("//") && joined.find_first_not_of(kBase64Alphabet) == joined.npos;
}

Checked<std::unique_ptr<ParsedFile>> ParseSource(std::string_view text) {
  if (!IsUtf8(text)) return Reject("", "the schema is not valid UTF-8", "save it as UTF-8");
  if (auto bounded = CheckTokens(text); !bounded) return std::unexpected(bounded.error());
  auto file = std::make_unique<ParsedFile>();
  SourceStream stream(text);
  pb::io::Tokenizer tokenizer(&stream, &stream);
  pb::compiler::Parser parser;
  parser.RecordErrorsTo(&stream);
  parser.RecordSourceLocationsTo(&file->locations);
  if (!parser.Parse(&tokenizer, &file->proto) || stream.error()) {
    return std::unexpected(stream.error().value_or(Problem{"", "this is not a .proto file"}));
  }
  file->proto.clear_source_code_info();
  if (auto bounded = CheckBounds(file->proto); !bounded) return std::unexpected(bounded.error());
  ForEachPart(file->proto, [&](pb::Message& part, int) {
    auto* name = pb::DynamicCastToGenerated<pb::UninterpretedOption::NamePart>(&part);
    if (name == nullptr || !name->is_extension()) return;
    file->has_custom_options = true;
    QualifyConfluentOption(*name);
  });
  return file;
}

Checked<std::unique_ptr<ParsedFile>> ParseDescriptor(std::string_view base64) {
  constexpr std::string_view kCure =
      "send a .proto file's text, or a FileDescriptorProto in base64";
  const std::optional<std::string> bytes = ParseBase64(WithoutLineBreaks(base64));
  if (bytes && bytes->empty()) return Reject("", "the schema is empty", std::string(kCure));
  auto file = std::make_unique<ParsedFile>();
  pb::FileDescriptorProto& proto = file->proto;
  if (!bytes || !proto.ParseFromString(*bytes) || !HasKnownField(proto)) {
    return Reject("", "the schema is neither source text nor a descriptor", std::string(kCure));
  }
  if (proto.syntax() == "editions") return RejectEditions("");
  proto.clear_source_code_info();
  Checked<void> valid = CheckBounds(proto);
  ForEachPart(proto, [&](pb::Message& part, int) {
    if (valid) valid = CheckDescriptorPart(part);
  });
  if (!valid) return std::unexpected(valid.error());
  return file;
}

void ImportConfluentOptions(ParsedFile& file) {
  const std::string path = "confluent/meta.proto";
  if (std::ranges::count(file.proto.dependency(), path) == 0) file.proto.add_dependency(path);
}

void DropCustomOptions(ParsedFile& file) {
  std::vector<pb::Message*> owners;
  ForEachPart(file.proto, [&](pb::Message& part, int) {
    if (part.GetDescriptor()->name().ends_with("Options")) owners.push_back(&part);
  });
  for (pb::Message* owner : owners) {
    const auto options =
        owner->GetReflection()->GetMutableRepeatedFieldRef<pb::UninterpretedOption>(
            owner, owner->GetDescriptor()->FindFieldByName("uninterpreted_option"));
    for (int i = options.size() - 1; i >= 0; --i) {
      if (pb::UninterpretedOption scratch; !options.Get(i, &scratch).name(0).is_extension())
        continue;
      options.SwapElements(i, options.size() - 1);
      options.RemoveLast();
    }
  }
}

std::string SourcePosition(int line, int column) {
  return "line " + std::to_string(line + 1) + ", column " + std::to_string(column + 1);
}

std::string AsReason(std::string_view sentence) {
  if (sentence.ends_with('.')) sentence.remove_suffix(1);
  return Legible(sentence, 400);
}

}  // namespace weir::schema::protobuf
