// SPDX-License-Identifier: Apache-2.0
// A path into a JSON document, such as `items[*].sku`. The document is streamed, not built, and
// numbers keep all their digits.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "common/base/error_code.h"

namespace weir::search {

struct JsonField {
  enum class Kind : uint8_t { kText, kNumber, kContainer };
  Kind kind = Kind::kText;
  // A string without its quotes, a number, true, false or null. Empty for a container.
  std::string_view text;
};

// Without a byte order mark, and without the five bytes that a schema registry's serializer puts
// before a document.
std::string_view JsonDocumentIn(std::string_view value);

// Whether a name or a string that is written with escapes passes `test` once they are replaced.
bool AnyEscapedString(std::string_view value, const std::function<bool(std::string_view)>& test);

class JsonPath {
 public:
  struct AnyElement {};
  using Step = std::variant<std::string, size_t, AnyElement>;
  using Test = std::function<bool(const JsonField&)>;

  // Member names joined by dots, `[3]`, `[*]` and `["any name"]`, after an optional `$`.
  static Answer<JsonPath> Parse(std::string_view text);

  // Whether a field at this path passes `test`. Reading stops there, or at a syntax error.
  bool AnyField(std::string_view document, const Test& test) const;

 private:
  std::vector<Step> steps_;
};

}  // namespace weir::search
