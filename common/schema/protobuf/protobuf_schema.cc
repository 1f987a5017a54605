// SPDX-License-Identifier: Apache-2.0
#include "common/schema/protobuf/protobuf_schema.h"

#include <glog/logging.h>
#include <google/protobuf/stubs/logging.h>

#include <algorithm>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "common/base/concat.h"
#include "common/base/strings.h"
#include "common/schema/protobuf/compatibility.h"
#include "common/schema/protobuf/payload/json_decoder.h"
#include "common/schema/protobuf/payload/json_encoder.h"
#include "common/schema/protobuf/payload/legible.h"
#include "common/schema/protobuf/payload/message_choice.h"
#include "common/schema/protobuf/payload/validator.h"
#include "common/schema/protobuf/source/linker.h"
#include "common/schema/protobuf/source/source_printer.h"
#include "common/schema/protobuf/source/table_builder.h"
#include "common/text/utf8.h"

namespace weir::schema::protobuf {
namespace {

struct CompiledFile {
  std::string text;
  std::string normalized_text;
  // A serialized FileDescriptorProto.
  std::string descriptor;
  TypeTable types;
  // In Order::kMapsFirst. Empty without a map field.
  std::string equivalence_text = {};
  // Why it is compiled without its custom options.
  Checked<void> options = {};
};

class ProtobufSchema final : public Schema {
 public:
  ProtobufSchema(CompiledFile file, std::span<const Reference> references)
      : file_(std::move(file)), references_(references.begin(), references.end()) {}

  static const ProtobufSchema& Of(const Schema& schema) {
    CHECK(schema.format() == Format::kProtobuf);
    return static_cast<const ProtobufSchema&>(schema);
  }

  Format format() const override { return Format::kProtobuf; }
  std::string Text() const override { return file_.text; }
  std::string NormalizedText() const override { return file_.normalized_text; }
  // A higher index than here would not be among those of CandidateMessages.
  bool StandsFor(const Schema& other) const override {
    const CompiledFile& theirs = Of(other).file_;
    const auto keeps_index = [&](const auto& entry) {
      const MessageType* their = theirs.types.FindMessage(entry.first);
      return their == nullptr ||
             std::ranges::equal(their->indexes, entry.second.indexes, std::less_equal());
    };
    return !file_.equivalence_text.empty() && file_.equivalence_text == theirs.equivalence_text &&
           std::ranges::all_of(file_.types.messages, keeps_index);
  }
  std::vector<std::string> PossibleNames(MessageIndexes indexes) const override {
    std::vector<std::string> names;
    for (const MessageType* each : CandidateMessages(file_.types, indexes))
      names.emplace_back(each->name);
    return names;
  }
  Checked<void> CheckAsNew() const override { return file_.options; }
  std::string SerializedText() const override { return EncodeBase64(file_.descriptor); }

  std::string RecordName(MessageIndexes indexes) const override {
    const Checked<const MessageType*> type = file_.types.Resolve(indexes);
    return type ? std::string((*type)->name) : "";
  }

  size_t memory_bytes() const override {
    size_t bytes = sizeof(*this) + file_.text.capacity() + file_.normalized_text.capacity() +
                   file_.descriptor.capacity() + file_.equivalence_text.capacity() +
                   file_.types.memory_bytes();
    for (const Reference& each : references_) bytes += sizeof(each) + each.name.capacity();
    return bytes;
  }

  std::vector<Problem> Incompatibilities(const Schema& writer,
                                         CompatibilityOptions options) const override {
    return FindIncompatibilities(file_.types, Of(writer).file_.types, options.is_forward);
  }

  Checked<void> Validate(std::string_view payload, MessageIndexes indexes) const override {
    return ValidatePayload(file_.types, indexes, payload);
  }

  Checked<std::string> DecodeAs(JsonStyle style, std::string_view payload,
                                MessageIndexes indexes) const override {
    const Checked<const MessageType*> type = style == JsonStyle::kUntagged
                                                 ? file_.types.Resolve(indexes)
                                                 : ChooseMessage(file_.types, indexes, payload);
    if (!type) return std::unexpected(type.error());
    Checked<std::string> json = DecodeMessage(file_.types, **type, payload, style);
    const bool is_exact = style == JsonStyle::kExact || style == JsonStyle::kIsoTimes;
    if (!json || !is_exact || (*type)->well_known == WellKnown::kNone) return json;
    // A well-known type has no place for its name, so it is wrapped as in an Any.
    if (*type == file_.types.top_level.all.front() && !NamesMessage(*json)) return json;
    return Concat(R"({"@type":")", (*type)->name, R"(","value":)", *json, "}");
  }

  Checked<Encoded> Encode(std::string_view json, std::string_view message) const override {
    Checked<const MessageType*> type = FindOwnMessage(message);
    const bool may_be_named =
        type && ((*type)->well_known == WellKnown::kNone || NamesMessage(json));
    if (const std::string name = may_be_named ? MessageNamedIn(file_.types, json) : "";
        !name.empty()) {
      const MessageType* chosen = *std::exchange(type, FindOwnMessage(name));
      if (type && !message.empty() && *type != chosen)
        return Reject("@type", "the record is not a " + Legible(chosen->name),
                      "name its message only once");
    }
    if (!type) return std::unexpected(type.error());
    Checked<std::string> payload = EncodeMessage(file_.types, **type, json);
    if (!payload) return std::unexpected(payload.error());
    Encoded encoded{std::move(*payload)};
    if (*type != file_.types.top_level.all.front()) encoded.indexes = (*type)->indexes;
    return encoded;
  }

  const std::string& descriptor() const { return file_.descriptor; }
  std::span<const Reference> references() const { return references_; }

 private:
  bool NamesMessage(std::string_view json) const {
    return file_.types.FindMessage(MessageNamedIn(file_.types, json)) != nullptr;
  }

  // With or without its package.
  Checked<const MessageType*> FindOwnMessage(std::string_view name) const {
    const TypeTable& types = file_.types;
    const Checked<const MessageType*> first = types.Resolve({});
    if (name.empty() || !first) return first;
    const std::string full_name(name.starts_with('.') ? name.substr(1) : name);
    for (const std::string& candidate : {full_name, types.package + "." + std::string(name)}) {
      const MessageType* type = types.FindMessage(candidate);
      if (type != nullptr && !type->indexes.empty()) return type;
    }
    return Reject("", "the schema declares no message \"" + Legible(name) + "\"",
                  "name one of its own, such as " + Legible((*first)->name));
  }

  CompiledFile file_;
  std::vector<Reference> references_;
};

// Breadth first, so that of two versions of a file the nearer one counts.
Imports CollectImports(std::span<const Reference> direct) {
  Imports imports;
  std::vector<std::span<const Reference>> lists = {direct};
  for (size_t next = 0; next < lists.size(); ++next) {
    for (const Reference& reference : std::span(lists[next])) {
      const ProtobufSchema& schema = ProtobufSchema::Of(*reference.schema);
      const bool is_new = imports.emplace(reference.name, &schema.descriptor()).second;
      if (is_new) lists.push_back(schema.references());
    }
  }
  return imports;
}

// JavaScript's runtime does not derive the JSON names itself.
std::string SerializeDescriptor(const pb::FileDescriptor& file) {
  pb::FileDescriptorProto proto;
  file.CopyTo(&proto);
  file.CopyJsonNameTo(&proto);
  return proto.SerializeAsString();
}

TypeTable BuildTable(const pb::FileDescriptor& file, Linker& linker) {
  TableBuilder builder(*file.pool());
  builder.AddOwnFile(file);
  for (const pb::FileDescriptor* each : linker.FilesForAny()) builder.AddImportedFile(*each);
  return builder.Take();
}

Checked<CompiledFile> CompileAmended(std::string_view text, const Imports& imports,
                                     void (*amend)(ParsedFile&)) {
  const auto parsed = ParseSource(text);
  if (!parsed) return std::unexpected(parsed.error());
  if (amend != nullptr) amend(**parsed);
  Linker linker(imports);
  const auto file = linker.Link(**parsed);
  if (!file) return std::unexpected(file.error());
  Checked<std::string> normalized = PrintSource(**file, Order::kNormalized);
  if (!normalized) return std::unexpected(normalized.error());
  normalized->shrink_to_fit();
  const std::string equivalence =
      normalized->contains("map<") ? PrintSource(**file, Order::kMapsFirst).value_or("") : "";
  return CompiledFile{std::string(text), std::move(*normalized), SerializeDescriptor(**file),
                      BuildTable(**file, linker), equivalence};
}

Checked<CompiledFile> CompileSource(std::string_view text, const Imports& imports) {
  Checked<CompiledFile> file = CompileAmended(text, imports, nullptr);
  if (file || file.error().is_over_limit) return file;
  if (auto amended = CompileAmended(text, imports, ImportConfluentOptions)) return amended;
  Checked<CompiledFile> plain = CompileAmended(text, imports, DropCustomOptions);
  if (!plain) return file;
  plain->options = std::unexpected(file.error());
  // Otherwise it would be the same schema as one with other options.
  plain->normalized_text = text;
  plain->equivalence_text.clear();
  return plain;
}

Checked<std::string> PrintDescriptor(std::string_view base64, const Imports& imports) {
  const auto parsed = ParseDescriptor(base64);
  if (!parsed) return std::unexpected(parsed.error());
  Linker linker(imports);
  const auto file = linker.Link(**parsed);
  if (!file) return std::unexpected(file.error());
  return PrintSource(**file, Order::kDeclared);
}

// The registry stores source text. Compiling that text now proves that it can be read back.
Checked<CompiledFile> CompileDescriptor(std::string_view base64, const Imports& imports) {
  const Checked<std::string> text = PrintDescriptor(base64, imports);
  if (!text) return std::unexpected(text.error());
  Checked<CompiledFile> file = CompileSource(*text, imports);
  if (!file) file.error().path.insert(0, "the descriptor as source text, ");
  return file;
}

}  // namespace
}  // namespace weir::schema::protobuf

namespace weir::schema {

Checked<SchemaPtr> ParseProtobuf(std::string_view text, std::span<const Reference> references) {
  // libprotobuf logs some mistakes besides reporting them, and a file without a syntax statement.
  const google::protobuf::LogSilencer silencer;
  text = WithoutByteOrderMark(text);
  const protobuf::Imports imports = protobuf::CollectImports(references);
  Checked<protobuf::CompiledFile> file = protobuf::IsEncodedDescriptor(text)
                                             ? protobuf::CompileDescriptor(text, imports)
                                             : protobuf::CompileSource(text, imports);
  if (!file) return std::unexpected(std::move(file.error()));
  return std::make_shared<const protobuf::ProtobufSchema>(std::move(*file), references);
}

Checked<std::string> SerializeUnlinked(std::string_view text) {
  if (protobuf::IsEncodedDescriptor(text)) return std::string(text);
  const google::protobuf::LogSilencer silencer;
  const auto file = protobuf::ParseSource(text);
  if (!file) return std::unexpected(file.error());
  protobuf::DropCustomOptions(**file);
  (*file)->proto.set_name("default");
  return EncodeBase64((*file)->proto.SerializeAsString());
}

}  // namespace weir::schema
