// SPDX-License-Identifier: Apache-2.0
#include "common/schema/avro/avro_schema.h"

#include <glog/logging.h>

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "common/schema/avro/decoder.h"
#include "common/schema/avro/defaults.h"
#include "common/schema/avro/encoder.h"
#include "common/schema/avro/names.h"
#include "common/schema/avro/parser.h"
#include "common/schema/avro/printer.h"
#include "common/schema/avro/resolution.h"
#include "common/schema/avro/type_graph.h"

namespace weir::schema {
namespace avro {
namespace {

class AvroSchema final : public Schema {
 public:
  explicit AvroSchema(TypeGraph graph) : graph_(std::move(graph)), root_(*graph_.root) {}

  static const AvroSchema& From(const Schema& schema) {
    CHECK(schema.format() == Format::kAvro);
    return static_cast<const AvroSchema&>(schema);
  }

  const TypeGraph& graph() const { return graph_; }

  Format format() const override { return Format::kAvro; }
  std::string Text() const override { return PrintSchema(graph_); }
  std::string NormalizedText() const override { return PrintNormalized(graph_); }
  std::string ResolvedText() const override { return PrintResolved(graph_, false); }
  bool StandsFor(const Schema& other) const override {
    return PrintResolved(graph_, true) == PrintResolved(From(other).graph_, true);
  }

  std::string RecordName(MessageIndexes) const override {
    return root_.kind == Kind::kRecord ? root_.full_name : "";
  }

  size_t memory_bytes() const override {
    // The factor covers the allocator's headers, and the control block of the shared pointer.
    size_t bytes = 2 * sizeof(*this) + graph_.references.capacity() * sizeof(SchemaPtr) +
                   (graph_.nodes.capacity() + graph_.definitions.capacity()) * sizeof(Node*);
    for (const auto& node : graph_.nodes) bytes += node->memory_bytes();
    return bytes;
  }

  Checked<void> CheckAsNew() const override {
    for (const Node* each : graph_.definitions) {
      if (auto valid = CheckFullName(each->full_name); !valid) return valid;
    }
    return CheckDefaults(graph_);
  }

  std::vector<Problem> Incompatibilities(const Schema& writer,
                                         CompatibilityOptions options) const override {
    return FindIncompatibilities(root_, From(writer).root_, options.is_forward);
  }

  Checked<void> Validate(std::string_view payload, MessageIndexes) const override {
    return ValidatePayload(root_, payload);
  }

  Checked<std::string> DecodeAs(JsonStyle style, std::string_view payload,
                                MessageIndexes) const override {
    return DecodePayload(root_, payload, style);
  }

  Checked<Encoded> Encode(std::string_view json, std::string_view) const override {
    Checked<std::string> payload = EncodePayload(root_, json);
    if (!payload) return std::unexpected(payload.error());
    return Encoded{*std::move(payload)};
  }

 private:
  const TypeGraph graph_;
  const Node& root_;
};

}  // namespace
}  // namespace avro

Checked<SchemaPtr> ParseAvro(std::string_view text, std::span<const Reference> references) {
  std::vector<std::shared_ptr<const avro::TypeGraph>> graphs;
  for (const auto& [name, schema] : references) {
    if (schema->format() != Format::kAvro) {
      return Reject("", "the reference " + avro::Quoted(name) + " is not an Avro schema",
                    "reference only schemas of the same format");
    }
    graphs.emplace_back(schema, &avro::AvroSchema::From(*schema).graph());
  }
  Checked<avro::TypeGraph> graph = avro::ParseTypeGraph(text, graphs);
  if (!graph) return std::unexpected(graph.error());
  return std::make_shared<const avro::AvroSchema>(*std::move(graph));
}

}  // namespace weir::schema
