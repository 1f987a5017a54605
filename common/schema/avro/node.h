// SPDX-License-Identifier: Apache-2.0
// A parsed Avro schema is a graph with one node for each type. A node may point to itself, to a
// shared primitive, or into a referenced schema, which must outlive it. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/schema/avro/logical_time.h"

namespace weir::schema::avro {

enum class Kind : uint8_t {
  kNull,
  kBoolean,
  kInt,
  kLong,
  kFloat,
  kDouble,
  kBytes,
  kString,
  kRecord,
  kEnum,
  kFixed,
  kArray,
  kMap,
  kUnion,
};

struct Node;

// A record's field. An enum's symbol is a field that has only a name.
struct Field {
  const Node* type = nullptr;
  std::string name;
  std::optional<std::string> doc;
  // As JSON. It is empty if the field has no default.
  std::string default_value;
  // "descending", "ignore", or empty for ascending.
  std::string_view order;
  std::vector<std::string> aliases;
  // The custom properties as a JSON object. It is empty if there are none.
  std::string properties;

  bool has_default() const { return !default_value.empty(); }
};

struct Node {
  Kind kind = Kind::kNull;
  // Of a record that is declared as "error".
  bool is_error = false;
  // Of a fixed.
  int32_t size = 0;
  // The precision is 0 unless this is a valid decimal.
  int32_t precision = 0;
  int32_t scale = 0;
  // The type of an array's items or a map's values.
  const Node* element = nullptr;
  std::vector<const Node*> branches;
  // Whether JSON always names each branch. It is empty unless the union is ambiguous.
  std::vector<uint8_t> tagged_branches;
  const LogicalTime* time = nullptr;
  // A record's fields, or an enum's symbols.
  std::vector<Field> fields;
  // Invariant: the indexes of `fields`, ordered by name.
  std::vector<uint32_t> fields_by_name;
  // How many fields of a record have no default.
  size_t required_fields = 0;

  // It is empty unless this is a record, an enum or a fixed.
  std::string full_name;
  std::optional<std::string> doc;
  // Full names. One without a namespace starts with a dot if this type has a namespace.
  std::vector<std::string> aliases;
  // It is empty if the enum has no default.
  std::string default_symbol;
  // The custom properties as a JSON object, including the logical type. It may be empty.
  std::string properties;

  bool is_named() const { return !full_name.empty(); }
  bool is_decimal() const { return precision > 0; }
  const Field* FindField(std::string_view name) const;
  size_t memory_bytes() const;
};

std::string_view NameOf(Kind kind);
// The shared node of a primitive type without properties, or null if `name` is not a primitive.
const Node* FindPrimitive(std::string_view name);
// What tells the branches of a union apart: a full name, or the name of a kind.
std::string_view BranchName(const Node& node);
// For messages, such as "long", "record com.shop.Order" or "[null, string]".
std::string Describe(const Node& node);

// The parts of a full name before and after its last dot.
std::string_view NamespaceOf(std::string_view full_name);
std::string_view SimpleNameOf(std::string_view full_name);

// An excerpt of a user's text in double quotes.
std::string Quoted(std::string_view text);

// A location such as "Order.items[2].price", built from the inside out while an error unwinds.
class ErrorPath {
 public:
  void AddField(std::string_view name);
  void AddIndex(size_t index);
  void AddKey(std::string_view key);
  // It leaves out the middle of a long path.
  std::string ToString(const Node& root) const;

 private:
  std::vector<std::string> steps_;
};

// The same for steps that are already in order.
std::string JoinPath(const Node& root, const std::vector<std::string>& steps);

}  // namespace weir::schema::avro
