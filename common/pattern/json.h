// SPDX-License-Identifier: Apache-2.0
// JSON as a flat list of values, in which each array or object is followed by its contents. Events
// and patterns both have this form, and it keeps simdjson's large header out of other files. Pure.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace weir::pattern {

// Of JsonParser::ParseCommon.
inline constexpr size_t kJsonBytesMax = 4 << 20;
inline constexpr size_t kJsonValuesMax = 250'000;
// Arrays and objects within each other.
inline constexpr int kJsonDepthMax = 64;

struct JsonValue {
  // kInvalid stands in for a record's value that is not JSON.
  enum class Kind : uint8_t { kNull, kFalse, kTrue, kNumber, kString, kArray, kObject, kInvalid };

  struct Iterator {
    const JsonValue* at;
    const JsonValue& operator*() const { return *at; }
    void operator++() { at += 1 + at->descendants; }
    bool operator==(const Iterator&) const = default;
  };

  // Over the elements of an array or the members of an object.
  Iterator begin() const { return {this + 1}; }
  Iterator end() const { return {this + 1 + descendants}; }
  bool empty() const { return descendants == 0; }

  Kind kind = Kind::kNull;
  // How many of the following values are inside this one.
  uint32_t descendants = 0;
  // Of a member of an object.
  std::string_view name = {};
  std::string_view text = {};
  // Wide enough to hold every 64-bit integer exactly.
  long double number = 0;
};

// Whether `predicate` holds for the value or, if it is an array, for an element at any depth.
template <class Predicate>
bool AnyElement(const JsonValue& value, const Predicate& predicate) {
  if (value.kind != JsonValue::Kind::kArray) return predicate(value);
  for (const JsonValue& element : value) {
    if (AnyElement(element, predicate)) return true;
  }
  return false;
}

// The member names that some patterns look at.
using Names = std::set<std::string, std::less<>>;

class JsonParser {
 public:
  enum class Outcome : uint8_t { kParsed, kNotJson, kTooLarge };

  JsonParser();
  ~JsonParser();

  // Appends the document to `values`, whose texts are valid until the next call. Appends nothing
  // and returns false if it is not JSON, exceeds a limit, or has a lone surrogate, an integer
  // beyond 64 bits or a number beyond a double. Skips a UTF-8 byte order mark.
  bool ParseCommon(std::string_view text, std::vector<JsonValue>& values);

  // The same for all JSON, and several times slower. The texts also borrow `text`. With `wanted`
  // it keeps only what patterns with those names can see, and the limits apply to that.
  Outcome ParseAny(std::string_view text, const Names* wanted, std::vector<JsonValue>& values);

 private:
  struct Buffers;
  std::unique_ptr<Buffers> buffers_;
};

// Why parsing failed, with the line and column of a syntax error.
std::string DescribeJsonError(std::string_view text);

}  // namespace weir::pattern
