// SPDX-License-Identifier: Apache-2.0
#include "common/schema/avro/node.h"

#include <algorithm>
#include <array>
#include <span>
#include <utility>

#include "common/base/excerpt.h"
#include "common/schema/avro/limits.h"

namespace weir::schema::avro {
namespace {

constexpr std::array<std::string_view, 14> kKindNames = {
    "null",   "boolean", "int",  "long",  "float", "double", "bytes",
    "string", "record",  "enum", "fixed", "array", "map",    "union",
};
constexpr size_t kAllocationOverheadBytes = 32;
constexpr size_t kPathStepsAtEachEnd = 8;

template <class Container>
size_t HeapBytes(const Container& container) {
  if (container.empty()) return 0;
  return std::span(container.data(), container.capacity()).size_bytes() + kAllocationOverheadBytes;
}

template <class FieldOrNode>
size_t AnnotationBytes(const FieldOrNode& owner) {
  size_t bytes = HeapBytes(owner.properties) + HeapBytes(owner.aliases);
  for (const std::string& alias : owner.aliases) bytes += HeapBytes(alias);
  return bytes + (owner.doc ? HeapBytes(*owner.doc) : 0);
}

}  // namespace

const Field* Node::FindField(std::string_view name) const {
  const auto name_at = [&](uint32_t index) -> std::string_view { return fields[index].name; };
  const auto found = std::ranges::lower_bound(fields_by_name, name, {}, name_at);
  return found != fields_by_name.end() && name_at(*found) == name ? &fields[*found] : nullptr;
}

size_t Node::memory_bytes() const {
  size_t bytes = sizeof(Node) + kAllocationOverheadBytes + AnnotationBytes(*this) +
                 HeapBytes(branches) + HeapBytes(tagged_branches) + HeapBytes(fields) +
                 HeapBytes(fields_by_name) + HeapBytes(full_name) + HeapBytes(default_symbol);
  for (const Field& field : fields) {
    bytes += AnnotationBytes(field) + HeapBytes(field.name) + HeapBytes(field.default_value);
  }
  return bytes;
}

std::string_view NameOf(Kind kind) { return kKindNames[std::to_underlying(kind)]; }

const Node* FindPrimitive(std::string_view name) {
  using enum Kind;
  static const std::array<Node, 8> kPrimitives = {
      {{kNull}, {kBoolean}, {kInt}, {kLong}, {kFloat}, {kDouble}, {kBytes}, {kString}}};
  for (const Node& primitive : kPrimitives) {
    if (NameOf(primitive.kind) == name) return &primitive;
  }
  return nullptr;
}

std::string_view BranchName(const Node& node) {
  return node.is_named() ? node.full_name : NameOf(node.kind);
}

std::string Describe(const Node& node) {
  if (node.kind != Kind::kUnion) {
    const std::string kind(NameOf(node.kind));
    return node.is_named() ? kind + " " + Excerpt(node.full_name, kExcerptBytes) : kind;
  }
  std::string names;
  for (const Node* branch : node.branches) {
    if (names.size() > kExcerptBytes) break;
    names.append(names.empty() ? "" : ", ").append(BranchName(*branch));
  }
  return "[" + Excerpt(names, kExcerptBytes) + "]";
}

std::string_view NamespaceOf(std::string_view full_name) {
  const size_t dot = full_name.rfind('.');
  return full_name.substr(0, dot == std::string_view::npos ? 0 : dot);
}

std::string_view SimpleNameOf(std::string_view full_name) {
  return full_name.substr(full_name.rfind('.') + 1);
}

std::string Quoted(std::string_view text) { return '"' + Excerpt(text, kExcerptBytes) + '"'; }

void ErrorPath::AddField(std::string_view name) {
  steps_.push_back("." + Excerpt(name, kExcerptBytes));
}

void ErrorPath::AddIndex(size_t index) { steps_.push_back("[" + std::to_string(index) + "]"); }

void ErrorPath::AddKey(std::string_view key) { steps_.push_back("[" + Quoted(key) + "]"); }

std::string ErrorPath::ToString(const Node& root) const {
  return JoinPath(root, {steps_.rbegin(), steps_.rend()});
}

std::string JoinPath(const Node& root, const std::vector<std::string>& steps) {
  std::string path = Excerpt(SimpleNameOf(root.full_name), kExcerptBytes);
  for (size_t i = 0; i < steps.size(); ++i) {
    if (i < kPathStepsAtEachEnd || i + kPathStepsAtEachEnd >= steps.size()) {
      path += steps[i];
    } else if (i == kPathStepsAtEachEnd) {
      path += "(...)";
    }
  }
  return path.starts_with('.') ? path.substr(1) : path;
}

}  // namespace weir::schema::avro
