// SPDX-License-Identifier: Apache-2.0
#include "common/schema/avro/parser.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "common/base/excerpt.h"
#include "common/schema/avro/attributes.h"
#include "common/schema/avro/java_json.h"
#include "common/schema/avro/limits.h"
#include "common/schema/avro/names.h"
#include "common/schema/avro/printer.h"
#include "common/schema/avro/union_tags.h"

namespace weir::schema::avro {
namespace {

using References = std::vector<std::shared_ptr<const TypeGraph>>;

// The kind that a "type" such as "record" or "array" defines.
std::optional<Kind> ComplexKind(std::string_view type) {
  using enum Kind;
  for (const Kind kind : {kRecord, kEnum, kFixed, kArray, kMap}) {
    if (type == NameOf(kind)) return kind;
  }
  return type == "error" ? std::optional(kRecord) : std::nullopt;
}

std::optional<Kind> ComplexKind(const JsonValue& json) {
  return ComplexKind(json.FindString("type").value_or(""));
}

// A method that returns null or false has recorded a problem.
class Parser {
 public:
  Checked<TypeGraph> Parse(std::string_view text, const References& references) {
    const Checked<JsonDocument> json = ParseSchemaJson(text);
    if (!json) return std::unexpected(json.error());
    graph_.references = references;
    if (!Import(references)) return std::unexpected(problem_);
    graph_.root = ParseType(json->root, "");
    if (!graph_.root || !CheckAllAreDefined() || !CheckRepetitions()) {
      return std::unexpected(problem_);
    }
    for (const auto& node : graph_.nodes) ChooseTaggedBranches(*node);
    return std::move(graph_);
  }

  // Whether the printed text may define the types in another order than the parsed one.
  bool is_reordered() const { return has_forward_reference_ || !repetitions_.empty(); }

 private:
  // The innermost named type, and the field of it that is being parsed.
  struct Place {
    std::string_view type;
    std::string_view field;
  };

  struct ForwardReference {
    Node* node;
    Place first_use;
  };

  bool Import(const References& references) {
    for (const auto& reference : references) {
      if (!imported_.insert(reference.get()).second) continue;
      if (!Import(reference->references)) return false;
      for (const Node* definition : reference->definitions) {
        const auto [known, is_new] = defined_.emplace(definition->full_name, definition);
        if (is_new || IsSameDefinition(*known->second, *definition)) continue;
        return Fail("the references define " + Quoted(definition->full_name) + " in two ways",
                    "make them all use the same version of it");
      }
    }
    return true;
  }

  const Node* ParseType(const JsonValue& json, std::string_view space) {
    if (json.is_array()) return ParseUnion(json, space);
    const std::optional<Kind> kind = ComplexKind(json);
    if (!kind) return ParseSimpleType(json, space);
    const bool is_collection = *kind == Kind::kArray || *kind == Kind::kMap;
    return is_collection ? ParseCollection(json, *kind, space) : ParseNamed(json, *kind, space);
  }

  // A primitive or a name, by itself or as the "type" of an object.
  const Node* ParseSimpleType(const JsonValue& json, std::string_view space) {
    if (json.is_string()) return Resolve(json.text(), space);
    const std::optional<std::string_view> type = json.FindString("type");
    if (!type) return RejectType(json);
    const Node* primitive = FindPrimitive(*type);
    if (primitive == nullptr) return Resolve(*type, space);
    if (json.children().size() == 1) return primitive;
    Node& node = AddNode(primitive->kind);
    ReadProperties(json, node);
    return &node;
  }

  const Node* RejectType(const JsonValue& json) {
    if (json.is_null()) {
      Fail("null is not a type", R"(write "null" in quotes)");
    } else if (!json.is_object()) {
      Fail(Describe(json) + " is not a type", "write a name, an object, or an array for a union");
    } else if (const JsonValue* type = json.Find("type")) {
      Fail(R"(the "type" of an object must be a string, not )" + Describe(*type),
           "write a union or a nested type in place of the whole object");
    } else {
      Fail(R"(the object has no "type")", R"(add one, such as "type": "record")");
    }
    return nullptr;
  }

  const Node* ParseCollection(const JsonValue& json, Kind kind, std::string_view space) {
    const JsonValue* element = json.Find(kind == Kind::kArray ? "items" : "values");
    if (element == nullptr) {
      Fail(kind == Kind::kArray ? R"(an array needs "items", the type of its items)"
                                : R"(a map needs "values", the type of its values)");
      return nullptr;
    }
    Node& node = AddNode(kind);
    ReadProperties(json, node);
    node.element = ParseType(*element, space);
    return node.element ? &node : nullptr;
  }

  const Node* ParseUnion(const JsonValue& json, std::string_view space) {
    Node& node = AddNode(Kind::kUnion);
    std::set<std::string_view> names;
    for (const JsonValue& child : json.children()) {
      const Node* branch = ParseType(child, space);
      if (!branch || !CheckBranch(*branch, names)) return nullptr;
      node.branches.push_back(branch);
    }
    return &node;
  }

  bool CheckBranch(const Node& branch, std::set<std::string_view>& names) {
    if (branch.kind == Kind::kUnion) {
      return Fail("a union cannot directly contain a union", "list all branches in one array");
    }
    return names.insert(BranchName(branch)).second ||
           Fail("the union has " + Quoted(BranchName(branch)) + " twice",
                "remove one, or wrap each in a record of its own");
  }

  const Node* ParseNamed(const JsonValue& json, Kind kind, std::string_view space) {
    std::string full_name;
    if (!ReadFullName(json, kind, space, full_name)) return nullptr;
    Node& node = Define(std::move(full_name));
    node.kind = kind;
    node.is_error = json.FindString("type") == "error";
    node.doc = json.FindString("doc");
    const Place outer = std::exchange(place_, {SimpleNameOf(node.full_name)});
    const bool is_complete = kind == Kind::kRecord ? ParseFields(json, node)
                             : kind == Kind::kEnum ? Accept(ReadSymbols(json, node))
                                                   : Accept(ReadSize(json, node));
    if (!is_complete || !ParseAliases(json, node)) return nullptr;
    ReadProperties(json, node);
    place_ = outer;
    return defined_.at(node.full_name);
  }

  bool ReadFullName(const JsonValue& json, Kind kind, std::string_view space, std::string& result) {
    const std::optional<std::string_view> name = json.FindString("name");
    if (!name) return Fail("the " + std::string(NameOf(kind)) + R"( needs a "name", a string)");
    result = Qualify(*name, json.FindString("namespace").value_or(space));
    // Older releases of Avro do not check namespaces, and Debezium's can have hyphens and numbers.
    std::string checked = result;
    const auto is_tolerated = [](char c) { return c == '-' || c == '$' || (c >= '0' && c <= '9'); };
    std::replace_if(checked.begin(), checked.begin() + std::ssize(NamespaceOf(result)),
                    is_tolerated, '_');
    if ((!CheckFullName(checked) && !Accept(CheckFullName(result))) || !CountName(result))
      return false;
    return FindPrimitive(result) == nullptr ||
           Fail(Quoted(result) + " is the name of a primitive type", "choose another name");
  }

  bool ParseAliases(const JsonValue& json, Node& node) {
    const Checked<std::vector<std::string>> aliases = ReadAliases(json);
    if (!aliases) return Fail(aliases.error());
    const std::string_view space = NamespaceOf(node.full_name);
    for (const std::string& written : *aliases) {
      const std::string alias = Qualify(written, space);
      if (!Accept(CheckName(SimpleNameOf(alias))) || !CountName(alias)) return false;
      node.aliases.push_back(space.empty() || alias.contains('.') ? alias : "." + alias);
    }
    DropRepeatedNames(node.aliases);
    return true;
  }

  bool ParseFields(const JsonValue& json, Node& record) {
    const JsonValue* fields = json.Find("fields");
    if (!fields || !fields->is_array()) return Fail(R"(a record needs "fields", an array)");
    record.fields.reserve(fields->children().size());
    for (const JsonValue& field : fields->children()) {
      if (!ParseField(field, NamespaceOf(record.full_name), record.fields.emplace_back())) {
        return false;
      }
      place_.field = {};
    }
    return Accept(IndexFields(record));
  }

  bool ParseField(const JsonValue& json, std::string_view space, Field& field) {
    const std::optional<std::string_view> name = json.FindString("name");
    if (!name) return Fail(R"(each field must be an object with a "name" and a "type")");
    if (!Accept(CheckName(*name))) return false;
    field.name = place_.field = *name;
    const JsonValue* type = json.Find("type");
    if (type == nullptr) return Fail(R"(the field needs a "type")");
    field.type = ParseType(*type, space);
    return field.type != nullptr && Accept(ReadFieldAttributes(json, field));
  }

  // Returns the node to fill in. That of a repeated definition is only compared with the first.
  Node& Define(std::string full_name) {
    auto forward = undefined_.extract(full_name);
    Node& node = forward ? *forward.mapped().node : AddNamedNode(std::move(full_name));
    const bool is_first = defined_.emplace(node.full_name, &node).second;
    (is_first ? graph_.definitions : repetitions_).push_back(&node);
    return node;
  }

  const Node* Resolve(std::string_view name, std::string_view space) {
    if (const Node* primitive = FindPrimitive(name)) return primitive;
    std::string full_name = name.contains('.') ? std::string(name) : Qualify(name, space);
    if (!CountName(full_name)) return nullptr;
    if (const auto found = defined_.find(full_name); found != defined_.end()) return found->second;
    // Avro has no syntax for a name without a namespace, so Java falls back to one.
    if (const auto found = defined_.find(name); found != defined_.end()) return found->second;
    if (const auto found = undefined_.find(full_name); found != undefined_.end()) {
      return found->second.node;
    }
    has_forward_reference_ = true;
    Node& node = AddNamedNode(std::move(full_name));
    undefined_.emplace(node.full_name, ForwardReference{&node, place_});
    return &node;
  }

  bool CheckAllAreDefined() {
    if (undefined_.empty()) return true;
    const auto& [name, reference] = *undefined_.begin();
    place_ = reference.first_use;
    return Fail("the type " + Quoted(name) + " is not defined", CureForUndefined(name));
  }

  std::string CureForUndefined(std::string_view full_name) const {
    const std::string_view name = SimpleNameOf(full_name);
    if (ComplexKind(name)) {
      return R"(write it as an object of its own, as in "type": {"type": )" + Quoted(name) +
             ", ...}";
    }
    std::vector<std::string_view> names = {"null",  "boolean", "int",   "long",
                                           "float", "double",  "bytes", "string"};
    for (const auto& [known, node] : defined_) {
      if (SimpleNameOf(known) == name) return "did you mean " + Quoted(known) + "?";
      if (NamespaceOf(known) == NamespaceOf(full_name)) names.push_back(SimpleNameOf(known));
    }
    return Suggest(name, names, "define it, or add a reference to the schema that defines it");
  }

  bool CheckRepetitions() {
    for (const Node* repetition : repetitions_) {
      if (IsSameDefinition(*repetition, *defined_.at(repetition->full_name))) continue;
      place_ = {SimpleNameOf(repetition->full_name)};
      return Fail("the type " + Quoted(repetition->full_name) + " is defined in two ways",
                  "rename one, or define it once and use its name elsewhere");
    }
    return true;
  }

  Node& AddNode(Kind kind) { return *graph_.nodes.emplace_back(new Node{.kind = kind}); }

  Node& AddNamedNode(std::string full_name) {
    Node& node = AddNode(Kind::kRecord);
    node.full_name = std::move(full_name);
    return node;
  }

  bool CountName(std::string_view full_name) {
    name_bytes_ += full_name.size();
    return name_bytes_ <= kAllNamesBytesMax ||
           Accept(OverLimit("", "the full names of a schema may take at most " +
                                    std::to_string(kAllNamesBytesMax) + " bytes together"));
  }

  bool Accept(const Checked<void>& checked) { return checked || Fail(checked.error()); }

  bool Fail(const char* reason) { return Fail(Problem{"", reason}); }

  bool Fail(std::string reason, std::string cure = {}) {
    return Fail(Problem{"", std::move(reason), std::move(cure)});
  }

  bool Fail(Problem problem) {
    problem_ = std::move(problem);
    problem_.path = Excerpt(place_.type, kExcerptBytes);
    if (!place_.field.empty()) problem_.path += "." + Excerpt(place_.field, kExcerptBytes);
    return false;
  }

  TypeGraph graph_;
  std::set<const TypeGraph*> imported_;
  // The keys of these two point into their nodes.
  std::map<std::string_view, const Node*> defined_;
  std::map<std::string_view, ForwardReference> undefined_;
  std::vector<const Node*> repetitions_;
  bool has_forward_reference_ = false;
  size_t name_bytes_ = 0;
  Place place_;
  Problem problem_;
};

// The registry stores the printed text, which defines each type where it is first used. That can
// nest types more deeply, or put a name behind a definition that hides it.
Checked<void> CheckPrintedText(const TypeGraph& graph) {
  const Checked<TypeGraph> again = Parser().Parse(PrintSchema(graph), graph.references);
  if (again && PrintNormalized(*again) == PrintNormalized(graph)) return {};
  if (!again && again.error().is_over_limit) {
    return OverLimit("", "with each type defined where it is first used, " + again.error().reason);
  }
  return Reject("", "a type without a namespace is hidden by another of the same name",
                "give it a namespace");
}

}  // namespace

Checked<TypeGraph> ParseTypeGraph(std::string_view text, const References& references) {
  Parser parser;
  Checked<TypeGraph> graph = parser.Parse(text, references);
  if (!graph || !parser.is_reordered()) return graph;
  if (auto stable = CheckPrintedText(*graph); !stable) return std::unexpected(stable.error());
  return graph;
}

}  // namespace weir::schema::avro
