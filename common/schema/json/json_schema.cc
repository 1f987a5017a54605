// SPDX-License-Identifier: Apache-2.0
#include "common/schema/json/json_schema.h"

#include <glog/logging.h>

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "common/schema/json/compatibility/compatibility.h"
#include "common/schema/json/compiler/compiler.h"
#include "common/schema/json/document/parser.h"
#include "common/schema/json/document/printer.h"
#include "common/schema/json/validator/validator.h"

namespace weir::schema {
namespace {

class JsonSchema final : public Schema {
 public:
  explicit JsonSchema(std::shared_ptr<const json::CompiledSchema> compiled)
      : compiled_(std::move(compiled)), memory_bytes_(sizeof *this + compiled_->MemoryBytes()) {}

  static const std::shared_ptr<const json::CompiledSchema>& CompiledOf(const Schema& schema) {
    CHECK(schema.format() == Format::kJson);
    return static_cast<const JsonSchema&>(schema).compiled_;
  }

  Format format() const override { return Format::kJson; }
  std::string Text() const override { return json::Print(compiled_->document); }
  size_t memory_bytes() const override { return memory_bytes_; }

  std::string NormalizedText() const override {
    return json::PrintNormalized(compiled_->document, compiled_->string_sets);
  }

  std::string RecordName(MessageIndexes) const override {
    return std::string(compiled_->root().title);
  }

  std::string ValidationGap() const override {
    for (const json::CompiledSchema* each : compiled_->WithReferences()) {
      for (const auto& [source, regex] : each->patterns) {
        if (regex.obstacle().empty()) continue;
        return "the pattern " + json::Shown(source) + " cannot be applied: " + regex.obstacle();
      }
    }
    return {};
  }

  std::vector<Problem> Incompatibilities(const Schema& writer,
                                         CompatibilityOptions options) const override {
    return json::FindIncompatibilities(*compiled_, *CompiledOf(writer), options);
  }

  Checked<void> Validate(std::string_view payload, MessageIndexes) const override {
    return json::ValidatePayload(compiled_->root(), payload);
  }

  // An invalid record is shown too, because that is the one that somebody has to look at.
  Checked<std::string> DecodeAs(JsonStyle, std::string_view payload,
                                MessageIndexes) const override {
    return json::Compact(payload);
  }

  // The step budget depends on the size, so the compact payload is the one that is validated.
  Checked<Encoded> Encode(std::string_view text, std::string_view) const override {
    Checked<std::string> payload = json::Compact(text);
    if (!payload) return std::unexpected(payload.error());
    if (auto valid = Validate(*payload, {}); !valid && !valid.error().is_undecidable)
      return std::unexpected(valid.error());
    return Encoded{.payload = std::move(*payload)};
  }

 private:
  const std::shared_ptr<const json::CompiledSchema> compiled_;
  const size_t memory_bytes_;
};

}  // namespace

Checked<SchemaPtr> ParseJsonSchema(std::string_view text, std::span<const Reference> references) {
  std::vector<json::NamedSchema> named;
  for (const Reference& reference : references) {
    named.push_back({reference.name, JsonSchema::CompiledOf(*reference.schema)});
  }
  auto compiled = json::Compile(text, named);
  if (!compiled) return std::unexpected(compiled.error());
  return std::make_shared<const JsonSchema>(std::move(*compiled));
}

}  // namespace weir::schema
