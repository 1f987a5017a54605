// SPDX-License-Identifier: Apache-2.0
// A JSON value of a schema or a payload. It borrows the document's text and the arena that it was
// parsed into. Numbers stay text, and an object's members are sorted by name. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

#include "common/schema/json/document/decimal.h"
#include "common/schema/json/limits.h"

namespace weir::schema::json {

struct Value {
  enum class Kind : uint8_t { kNull, kFalse, kTrue, kNumber, kString, kArray, kObject };

  static Value String(std::string_view text) {
    return {.data = text.data(), .size = static_cast<uint32_t>(text.size()), .kind = Kind::kString};
  }

  bool is_null() const { return kind == Kind::kNull; }
  bool is_boolean() const { return kind == Kind::kFalse || kind == Kind::kTrue; }
  bool is_true() const { return kind == Kind::kTrue; }
  bool is_number() const { return kind == Kind::kNumber; }
  bool is_string() const { return kind == Kind::kString; }
  bool is_array() const { return kind == Kind::kArray; }
  bool is_object() const { return kind == Kind::kObject; }
  bool is_container() const { return is_array() || is_object(); }
  // Whether it is a number that is written without a fraction or an exponent.
  bool is_plain_integer() const {
    return is_number() && text().find_first_of(".eE") == std::string_view::npos;
  }

  // Of a string, without its escapes, or of a number.
  std::string_view text() const { return {static_cast<const char*>(data), size}; }
  Decimal number() const { return Decimal(text()); }
  // The items or the members. Other values have none.
  std::span<const Value> children() const {
    if (!is_container()) return {};
    return {static_cast<const Value*>(data), size};
  }
  // Null if this is not an object, or lacks the member.
  const Value* Find(std::string_view member_name) const;
  std::optional<std::string_view> FindString(std::string_view member_name) const;

  // Of a member of an object.
  std::string_view name = {};
  const void* data = nullptr;
  uint32_t size = 0;
  // It ascends in the order in which the values were written.
  uint32_t position : 24 = 0;
  Kind kind : 8 = Kind::kNull;
};

// Equality as JSON Schema defines it: 1 equals 1.0, and the order of members does not matter. Both
// functions read their values to the end, also if that exhausts the budget.
bool AreEqual(const Value& a, const Value& b, StepBudget& budget);
// It is the same for equal values, and on every machine.
uint64_t HashOf(const Value& value, StepBudget& budget);

struct HashedValue {
  uint64_t hash = 0;
  const Value* value = nullptr;
};

// By hash, and then as they were written.
void SortByHash(std::span<HashedValue> values);
// Null if none of `sorted` equals `wanted`, or if the budget is exhausted first.
const Value* FindEqual(std::span<const HashedValue> sorted, HashedValue wanted, StepBudget& budget);

}  // namespace weir::schema::json
