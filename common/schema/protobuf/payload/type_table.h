// SPDX-License-Identifier: Apache-2.0
// The messages and enums of a schema, with those that it uses from its imports. It is much smaller
// than libprotobuf's descriptors, and is laid out for reading payloads. Pure.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "common/schema/protobuf/payload/wire.h"
#include "common/schema/schema.h"

namespace weir::schema::protobuf {

// Numbered as in descriptor.proto.
enum class FieldType : uint8_t {
  kDouble = 1,
  kFloat,
  kInt64,
  kUint64,
  kInt32,
  kFixed64,
  kFixed32,
  kBool,
  kString,
  kGroup,
  kMessage,
  kBytes,
  kUint32,
  kEnum,
  kSfixed32,
  kSfixed64,
  kSint32,
  kSint64,
};

// The messages that have a JSON form of their own. A wrapper, such as Int32Value, Struct or
// ListValue, is written as its only field.
enum class WellKnown : uint8_t { kNone, kWrapper, kValue, kAny, kTimestamp, kDuration, kFieldMask };

struct EnumType {
  struct Constant {
    int32_t number = 0;
    // An earlier constant has the same number.
    bool is_alias = false;
    std::string name;
  };

  // Sorts the constants and fills `by_name`.
  void Index();
  // Never an alias.
  const Constant* Find(int32_t number) const;
  const Constant* FindByName(std::string_view wanted) const;
  bool is_null() const { return name == "google.protobuf.NullValue"; }

  std::string_view name;
  std::vector<Constant> constants;
  std::vector<const Constant*> by_name;
};

struct MessageType;

struct Field {
  static constexpr int32_t kNoOneof = -1;

  bool is_numeric() const {
    return wire_type != WireType::kLength && wire_type != WireType::kStartGroup;
  }
  bool is_map() const;
  bool is_extension() const { return name.starts_with('['); }
  // A parser treats a number that a proto2 enum lacks as an unknown field.
  bool Admits(uint64_t bits) const {
    return !is_closed_enum || enumeration->Find(static_cast<int32_t>(bits)) != nullptr;
  }
  // As source text spells it, such as "sint32", "shop.Item" or "map<string, int32>".
  std::string TypeName() const;

  uint32_t number = 0;
  FieldType type = FieldType::kInt32;
  WireType wire_type = WireType::kVarint;
  // A bit for each wire type that a parser takes for this field.
  uint8_t wire_types = 0;
  bool is_utf8_checked = false;
  bool is_closed_enum = false;
  bool is_repeated = false;
  bool is_required = false;
  bool is_packed = false;
  bool has_presence = false;
  int32_t oneof = kNoOneof;
  uint64_t required_bit = 0;
  const MessageType* message = nullptr;
  const EnumType* enumeration = nullptr;
  // That of an extension is its full name in square brackets.
  std::string name;
  std::string json_name;
};

// The messages that a file or a message declares, in the two ways in which clients count them.
struct NestedMessages {
  std::vector<const MessageType*> all;
  std::vector<const MessageType*> without_map_entries;
};

struct MessageType {
  // Sorts the fields, and derives their wire types and the members below `fields`.
  void Index();
  const Field* Find(uint32_t number) const {
    return number < by_number.size() ? by_number[number] : FindSparse(number);
  }
  const Field* FindSparse(uint32_t number) const;
  // Null also if the wire type does not fit, which makes it an unknown field.
  const Field* FindByTag(uint32_t tag) const {
    const Field* field = Find(NumberOf(tag));
    return field != nullptr && (field->wire_types >> (tag & 7) & 1) != 0 ? field : nullptr;
  }
  // By its name or else its JSON name.
  const Field* FindByName(std::string_view wanted) const;
  std::string_view short_name() const { return name.substr(name.rfind('.') + 1); }

  std::string_view name;
  WellKnown well_known = WellKnown::kNone;
  std::string_view name_in_package;
  bool is_map_entry = false;
  // These two are empty if an imported file declares it.
  std::vector<int32_t> indexes;
  NestedMessages nested;
  std::vector<std::string> oneofs;
  std::vector<Field> fields;

  std::vector<const Field*> by_number;
  std::vector<const Field*> by_name;
  std::vector<const Field*> by_json_name;
  std::vector<const Field*> required;
  // The fields that have a value even if a payload lacks them.
  std::vector<const Field*> implicit;
  // The union of the required bits. If there are too many fields, it has a bit that none has.
  uint64_t required_mask = 0;
};

// Its types point at each other, so it can be moved but not copied.
struct TypeTable {
  TypeTable() = default;
  TypeTable(TypeTable&&) = default;
  TypeTable& operator=(TypeTable&&) = default;

  const MessageType* FindMessage(std::string_view full_name) const;
  // The message that an Any names.
  const MessageType* FindByUrl(std::string_view type_url) const;
  Checked<const MessageType*> Resolve(MessageIndexes indexes) const;
  size_t memory_bytes() const;

  std::string package;
  NestedMessages top_level;
  std::map<std::string, MessageType, std::less<>> messages;
  std::map<std::string, EnumType, std::less<>> enums;
};

}  // namespace weir::schema::protobuf
