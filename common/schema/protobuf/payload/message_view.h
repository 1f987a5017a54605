// SPDX-License-Identifier: Apache-2.0
// One level of a valid payload as a parser leaves it: fields in the order of their numbers, without
// unknown ones, and without the members of a oneof that a later one replaced. It borrows the
// payload. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "common/schema/protobuf/payload/type_table.h"

namespace weir::schema::protobuf {

// One appearance of a field on the wire.
struct Occurrence {
  static Occurrence OfBytes(std::string_view bytes) {
    return {nullptr, bytes.size(), bytes.data()};
  }
  std::string_view bytes() const { return {data, bits}; }

  const Field* field = nullptr;
  // A number, or the size of `data`.
  uint64_t bits = 0;
  const char* data = nullptr;
  // Among the fields of its message on the wire.
  size_t position = 0;
};

// Of one field. As a single value, the last of them counts, but those of a message are merged.
// None at all is the type's default value.
using Occurrences = std::span<const Occurrence>;

inline uint64_t BitsOf(Occurrences value) { return value.empty() ? 0 : value.back().bits; }
inline std::string_view BytesOf(Occurrences value) {
  return value.empty() ? std::string_view() : value.back().bytes();
}

class MessageView {
 public:
  MessageView(const MessageType& type, Occurrences parts);

  Occurrences Of(const Field& field) const;
  Occurrences all() const { return occurrences_; }
  // The number of a field that the view left out because the message does not declare it so.
  std::optional<uint32_t> unknown_number() const { return unknown_number_; }
  // Those fields as they are on the wire.
  const std::string& unknown_fields() const { return unknown_fields_; }

 private:
  void DropReplacedOneofMembers();

  std::vector<Occurrence> occurrences_;
  std::optional<uint32_t> unknown_number_;
  std::string unknown_fields_;
};

// Removes the occurrences of the first field from `rest`, which is not empty.
Occurrences TakeFirstField(Occurrences& rest);

// The values of a repeated field, packed or not.
class Elements {
 public:
  explicit Elements(Occurrences occurrences) : rest_(occurrences) {}

  // Empty after the last. It is valid until the next call.
  Occurrences Next();

 private:
  Occurrences rest_;
  std::string_view packed_;
  Occurrence current_;
};

}  // namespace weir::schema::protobuf
