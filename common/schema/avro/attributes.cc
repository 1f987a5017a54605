// SPDX-License-Identifier: Apache-2.0
#include "common/schema/avro/attributes.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <numeric>
#include <optional>
#include <set>
#include <span>
#include <string_view>
#include <utility>

#include "common/base/strings.h"
#include "common/schema/avro/json_scalars.h"
#include "common/schema/avro/limits.h"
#include "common/schema/avro/names.h"

namespace weir::schema::avro {
namespace {

constexpr std::array<std::string_view, 6> kFieldKeys = {"aliases", "default", "doc",
                                                        "name",    "order",   "type"};
// Java drops these from every type that has no use for them. Only an enum reserves the last.
constexpr std::array<std::string_view, 11> kTypeKeys = {"aliases", "doc",       "fields", "items",
                                                        "name",    "namespace", "size",   "symbols",
                                                        "type",    "values",    "default"};

std::string CustomProperties(const JsonValue& json, std::span<const std::string_view> reserved) {
  std::vector<JsonValue> custom;
  for (const JsonValue& member : json.children()) {
    if (std::ranges::count(reserved, member.name) == 0) custom.push_back(member);
  }
  return custom.empty() ? "" : PrintJson(ObjectOf(custom));
}

// Java reads a string as a float's default, which is the only way to write NaN or an infinity.
std::optional<std::string> FloatingDefault(std::string_view text) {
  text = Trimmed(text, " ");
  if (text.starts_with('+')) text.remove_prefix(1);
  if (NonFiniteValue(text)) return Quoted(text);
  if (!text.empty() && std::string_view("dDfF").contains(text.back())) text.remove_suffix(1);
  const std::optional<double> value = ParseNumber<double>(text);
  if (!value || !std::isfinite(*value)) return std::nullopt;
  return JavaDoubleText(*value);
}

Checked<std::string> ReadDefault(const JsonValue& value, const Node& type) {
  const bool is_floating = type.kind == Kind::kFloat || type.kind == Kind::kDouble;
  if (!is_floating || !value.is_string()) return PrintJson(value);
  if (std::optional<std::string> number = FloatingDefault(value.text())) return *number;
  return Reject("", "the default " + Quoted(value.text()) + " is not a number",
                R"(write a number, "NaN", "Infinity" or "-Infinity")");
}

Checked<std::string_view> ReadOrder(const JsonValue& order) {
  const std::string word = LowerCase(order.is_string() ? order.text() : "");
  if (word == "ascending") return "";
  if (word == "descending") return "descending";
  if (word == "ignore") return "ignore";
  return Reject("", "the order is " + Describe(order),
                R"(use "ascending", "descending" or "ignore")");
}

// 4.0 counts as 4, as it does in the normalized text.
std::optional<int32_t> WholeNumber(const JsonValue* value) {
  if (value == nullptr || !value->is_number()) return std::nullopt;
  return ParseNumber<int32_t>(NormalNumberText(*value));
}

void ReadDecimal(const JsonValue& json, Node& node) {
  if (json.FindString("logicalType") != "decimal") return;
  if (node.kind != Kind::kBytes && node.kind != Kind::kFixed) return;
  const int32_t precision = WholeNumber(json.Find("precision")).value_or(0);
  const int32_t scale = json.Find("scale") ? WholeNumber(json.Find("scale")).value_or(-1) : 0;
  if (precision <= 0 || precision > kDecimalDigitsMax || scale < 0 || scale > precision) return;
  if (node.kind == Kind::kFixed && precision > std::log10(2) * (8.0 * node.size - 1)) return;
  node.precision = precision;
  node.scale = scale;
}

}  // namespace

Checked<void> ReadFieldAttributes(const JsonValue& json, Field& field) {
  field.doc = json.FindString("doc");
  field.properties = CustomProperties(json, kFieldKeys);
  if (const JsonValue* value = json.Find("default")) {
    Checked<std::string> text = ReadDefault(*value, *field.type);
    if (!text) return std::unexpected(text.error());
    field.default_value = *std::move(text);
  }
  if (const JsonValue* value = json.Find("order")) {
    const Checked<std::string_view> order = ReadOrder(*value);
    if (!order) return std::unexpected(order.error());
    field.order = *order;
  }
  Checked<std::vector<std::string>> aliases = ReadAliases(json);
  if (!aliases) return std::unexpected(aliases.error());
  field.aliases = *std::move(aliases);
  DropRepeatedNames(field.aliases);
  return {};
}

void ReadProperties(const JsonValue& json, Node& node) {
  const size_t reserved = kTypeKeys.size() - (node.kind == Kind::kEnum ? 0 : 1);
  node.properties = CustomProperties(json, std::span(kTypeKeys).first(reserved));
  ReadDecimal(json, node);
  if (node.kind == Kind::kInt || node.kind == Kind::kLong)
    node.time =
        FindLogicalTime(json.FindString("logicalType").value_or(""), node.kind == Kind::kLong);
}

Checked<void> ReadSymbols(const JsonValue& json, Node& node) {
  const JsonValue* symbols = json.Find("symbols");
  if (symbols == nullptr || !symbols->is_array()) {
    return Reject("", R"(an enum needs "symbols", an array of strings)");
  }
  node.fields.reserve(symbols->children().size());
  for (const JsonValue& symbol : symbols->children()) {
    if (!symbol.is_string())
      return Reject("", "a symbol must be a string, not " + Describe(symbol));
    if (auto valid = CheckName(symbol.text()); !valid) return valid;
    node.fields.push_back({.name = std::string(symbol.text())});
  }
  if (auto indexed = IndexFields(node); !indexed) return indexed;
  const std::optional<std::string_view> fallback = json.FindString("default");
  if (fallback && node.FindField(*fallback) == nullptr) {
    return Reject("", "the default " + Quoted(*fallback) + " is not a symbol of the enum",
                  SuggestField(*fallback, node));
  }
  node.default_symbol = fallback.value_or("");
  return {};
}

Checked<void> ReadSize(const JsonValue& json, Node& node) {
  const JsonValue* size = json.Find("size");
  node.size = size && size->is_number() ? ParseNumber<int32_t>(size->text()).value_or(-1) : -1;
  if (node.size >= 0) return {};
  return Reject("", R"(a fixed needs a "size", an integer from 0 to 2147483647)");
}

Checked<std::vector<std::string>> ReadAliases(const JsonValue& json) {
  std::vector<std::string> names;
  const JsonValue* aliases = json.Find("aliases");
  if (aliases == nullptr) return names;
  if (!aliases->is_array() || !std::ranges::all_of(aliases->children(), &JsonValue::is_string)) {
    return Reject("", R"("aliases" must be an array of strings)");
  }
  for (const JsonValue& alias : aliases->children()) names.emplace_back(alias.text());
  return names;
}

void DropRepeatedNames(std::vector<std::string>& names) {
  std::set<std::string> seen;
  std::vector<std::string> distinct;
  for (std::string& name : names) {
    if (seen.insert(name).second) distinct.push_back(std::move(name));
  }
  names = std::move(distinct);
}

Checked<void> IndexFields(Node& node) {
  const auto name_at = [&](uint32_t index) -> std::string_view { return node.fields[index].name; };
  std::vector<uint32_t>& index = node.fields_by_name;
  index.resize(node.fields.size());
  std::iota(index.begin(), index.end(), 0);
  std::ranges::sort(index, {}, name_at);
  node.required_fields =
      node.fields.size() - std::ranges::count_if(node.fields, &Field::has_default);
  const auto repeated = std::ranges::adjacent_find(index, {}, name_at);
  if (repeated == index.end()) return {};
  const std::string what = node.kind == Kind::kEnum ? "the symbol " : "the field ";
  return Reject("", what + Quoted(name_at(*repeated)) + " appears twice", "rename or remove one");
}

}  // namespace weir::schema::avro
