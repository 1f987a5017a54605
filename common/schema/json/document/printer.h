// SPDX-License-Identifier: Apache-2.0
// Prints values as compact JSON in valid UTF-8, and names their places for messages. Pure.
#pragma once

#include <functional>
#include <set>
#include <string>
#include <string_view>

#include "common/schema/json/document/value.h"

namespace weir::schema::json {

struct PrintStyle {
  // Members are printed in the order of the tree, and not as they were written.
  bool is_sorted = false;
  std::function<std::string(const Value& number)> spell = nullptr;
  const std::set<const Value*>* string_sets = nullptr;
};

// By default, members keep their order and numbers their spelling. Strings have only the escapes
// they need.
std::string Print(const Value& value, const PrintStyle& style = {});
// Members are sorted, and equal numbers are spelled alike. `string_sets` are arrays of strings
// within `value`, which are sorted and lose their duplicates.
std::string PrintNormalized(const Value& value, const std::set<const Value*>& string_sets);

// The beginning of the JSON, for a message.
std::string Shown(const Value& value);
std::string Shown(std::string_view text);

// What a member adds to a path: .name, or ["first name"].
std::string PathSegment(std::string_view name);
// Such as $.items[2].price, for a payload. `target` is `root` or within it.
std::string PathTo(const Value& root, const Value& target);
// Such as #/properties/price/type, for a schema.
std::string PointerTo(const Value& root, const Value& target);

}  // namespace weir::schema::json
