// SPDX-License-Identifier: Apache-2.0
#include "common/schema/avro/printer.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include "common/schema/avro/java_json.h"
#include "common/schema/avro/json_scalars.h"
#include "common/schema/json/document/printer.h"
#include "common/schema/limits.h"

namespace weir::schema::avro {
namespace {

enum class Style : uint8_t {
  kJava,
  kNormalized,
  // Normalized, and without what IsSameDefinition ignores.
  kComparable,
};

// `value` is a number, an array or an object.
bool MayHold(const Node& branch, const JsonValue& value) {
  using enum Kind;
  if (value.is_object()) return branch.kind == kRecord || branch.kind == kMap;
  if (value.is_array()) return branch.kind == kArray;
  return branch.kind == kInt || branch.kind == kLong || branch.kind == kFloat ||
         branch.kind == kDouble;
}

// 1 and 1.0 are the same default, unless they may choose different branches of a union.
class DefaultNormalizer {
 public:
  std::string Print(const JsonValue& value, const Node& declared) {
    normalized_.clear();
    Normalize(value, declared);
    const auto spell = [this](const JsonValue& number) {
      return normalized_.contains(&number) ? NormalNumberText(number) : JacksonNumberText(number);
    };
    return json::Print(value, {.is_sorted = true, .spell = spell});
  }

 private:
  void Normalize(const JsonValue& value, const Node& declared) {
    if (!value.is_number() && value.children().empty()) return;
    const Node* type = declared.kind == Kind::kUnion ? SoleBranchFor(value, declared) : &declared;
    if (type == nullptr) return;
    if (value.is_number()) normalized_.insert(&value);
    for (const JsonValue& child : value.children()) {
      if (type->element != nullptr) {
        Normalize(child, *type->element);
      } else if (const Field* field = type->FindField(child.name); field && field->type) {
        Normalize(child, *field->type);
      }
    }
  }

  const Node* SoleBranchFor(const JsonValue& value, const Node& type) {
    const auto [sole, is_new] = sole_branches_.try_emplace({&type, value.kind});
    const auto may_hold = [&](const Node* branch) { return MayHold(*branch, value); };
    if (is_new && std::ranges::count_if(type.branches, may_hold) == 1) {
      sole->second = *std::ranges::find_if(type.branches, may_hold);
    }
    return sole->second;
  }

  std::set<const JsonValue*> normalized_;
  // A long array of a wide union would take quadratic time without it.
  std::map<std::pair<const Node*, JsonValue::Kind>, const Node*> sole_branches_;
};

bool IsKindName(std::string_view name) {
  return FindPrimitive(name) != nullptr || name == "record" || name == "enum" || name == "fixed" ||
         name == "array" || name == "map" || name == "union";
}

class Printer {
 public:
  Printer(Style style, const std::vector<const Node*>& definitions) : style_(style) {
    for (const Node* each : definitions) undefined_.insert(each->full_name);
  }

  std::string Print(const Node& root) && {
    Type(root, "");
    return std::move(out_);
  }

 private:
  // `space` is the namespace of the enclosing record.
  void Type(const Node& node, std::string_view space) {
    // Only forward references nest this deeply. The parser reads such a text back, and rejects it.
    if (depth_ > kSchemaJsonDepthMax) return;
    ++depth_;
    if (node.kind == Kind::kUnion) {
      List(node.branches, [&](const Node* branch) { Type(*branch, space); });
    } else if (!node.is_named()) {
      UnnamedType(node, space);
    } else if (undefined_.erase(node.full_name) > 0) {
      Definition(node, space);
    } else {
      AppendJsonString(NameWithin(space, node.full_name), out_);
    }
    --depth_;
  }

  void UnnamedType(const Node& node, std::string_view space) {
    if (node.element == nullptr && node.properties.empty()) {
      return AppendJsonString(NameOf(node.kind), out_);
    }
    Open("type", NameOf(node.kind));
    if (node.element != nullptr) {
      Key(node.kind == Kind::kArray ? "items" : "values");
      Type(*node.element, space);
    }
    Properties(node.properties, node.is_decimal());
    out_ += '}';
  }

  void Definition(const Node& node, std::string_view enclosing_space) {
    const std::string_view space = NamespaceOf(node.full_name);
    Open("type", node.is_error ? "error" : NameOf(node.kind));
    Member("name", style_ == Style::kJava ? SimpleNameOf(node.full_name) : node.full_name);
    if (space != enclosing_space && (style_ == Style::kJava || space.empty())) {
      Member("namespace", space);
    }
    Doc(node.doc);
    Contents(node, space);
    Properties(node.properties, node.is_decimal());
    Aliases(node.aliases, space);
    out_ += '}';
  }

  void Contents(const Node& node, std::string_view space) {
    if (node.kind == Kind::kRecord) {
      Key("fields");
      List(node.fields, [&](const Field& field) { RecordField(field, space); });
    } else if (node.kind == Kind::kEnum) {
      Key("symbols");
      List(node.fields, [&](const Field& symbol) { AppendJsonString(symbol.name, out_); });
      const bool has_default = !node.default_symbol.empty() && style_ != Style::kComparable;
      if (has_default) Member("default", node.default_symbol);
    } else {
      Key("size");
      out_ += std::to_string(node.size);
    }
  }

  void RecordField(const Field& field, std::string_view space) {
    Open("name", field.name);
    Key("type");
    Type(*field.type, space);
    Doc(field.doc);
    if (field.has_default()) Default(field);
    if (!field.order.empty()) Member("order", field.order);
    Aliases(field.aliases, "");
    Properties(field.properties, /*is_decimal=*/false);
    out_ += '}';
  }

  void Default(const Field& field) {
    Key("default");
    if (style_ == Style::kJava) {
      out_ += field.default_value;
      return;
    }
    out_ += defaults_.Print(ParsePrintedJson(field.default_value).root, *field.type);
  }

  void Doc(const std::optional<std::string>& doc) {
    if (!doc || style_ == Style::kComparable) return;
    if (style_ == Style::kJava || !doc->empty()) Member("doc", *doc);
  }

  void Aliases(std::vector<std::string> aliases, std::string_view space) {
    if (aliases.empty() || style_ == Style::kComparable) return;
    if (style_ == Style::kNormalized) std::ranges::sort(aliases);
    Key("aliases");
    List(aliases,
         [&](const std::string& alias) { AppendJsonString(NameWithin(space, alias), out_); });
  }

  void Properties(const std::string& properties, bool is_decimal) {
    if (properties.empty()) return;
    const std::string object =
        style_ == Style::kJava ? properties : NormalizedProperties(properties, is_decimal);
    out_.append(",").append(object, 1, object.size() - 2);
  }

  static std::string NormalizedProperties(const std::string& properties, bool is_decimal) {
    // Of two members with one name, the last counts.
    const std::string whole = is_decimal ? R"({"scale":0,)" + properties.substr(1) : properties;
    return json::Print(ParsePrintedJson(whole).root,
                       {.is_sorted = true, .spell = NormalNumberText});
  }

  std::string_view NameWithin(std::string_view space, std::string_view full_name) const {
    const std::string_view name = SimpleNameOf(full_name);
    const bool is_short = style_ == Style::kJava && !space.empty() &&
                          NamespaceOf(full_name) == space && !IsKindName(name);
    return is_short ? name : full_name;
  }

  void Open(std::string_view key, std::string_view value) {
    out_.append("{\"").append(key).append("\":");
    AppendJsonString(value, out_);
  }

  void Key(std::string_view key) { out_.append(",\"").append(key).append("\":"); }

  void Member(std::string_view key, std::string_view value) {
    Key(key);
    AppendJsonString(value, out_);
  }

  template <class T>
  void List(const std::vector<T>& items, const auto& print) {
    out_ += '[';
    for (const T& item : items) {
      if (&item != items.data()) out_ += ',';
      print(item);
    }
    out_ += ']';
  }

  const Style style_;
  std::set<std::string_view> undefined_;
  DefaultNormalizer defaults_;
  int depth_ = 0;
  std::string out_;
};

}  // namespace

std::string PrintSchema(const TypeGraph& graph) {
  return Printer(Style::kJava, graph.definitions).Print(*graph.root);
}

std::string PrintNormalized(const TypeGraph& graph) {
  return Printer(Style::kNormalized, graph.definitions).Print(*graph.root);
}

std::string PrintResolved(const TypeGraph& graph, bool is_normalized) {
  std::vector<const Node*> definitions;
  std::set<const TypeGraph*> seen;
  for (std::vector<const TypeGraph*> left = {&graph}; !left.empty();) {
    const TypeGraph& next = *left.back();
    left.pop_back();
    definitions.insert(definitions.end(), next.definitions.begin(), next.definitions.end());
    for (const auto& each : next.references) {
      if (seen.insert(each.get()).second) left.push_back(each.get());
    }
  }
  return Printer(is_normalized ? Style::kNormalized : Style::kJava, definitions).Print(*graph.root);
}

bool IsSameDefinition(const Node& a, const Node& b) {
  return Printer(Style::kComparable, {&a}).Print(a) == Printer(Style::kComparable, {&b}).Print(b);
}

}  // namespace weir::schema::avro
