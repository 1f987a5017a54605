// SPDX-License-Identifier: Apache-2.0
// The rules for objects. One is closed if it allows no undeclared property, open if it allows any,
// and partly open if patternProperties or a schema in additionalProperties say which.
#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/schema/json/compatibility/object_shape.h"
#include "common/schema/json/compatibility/rules.h"
#include "common/schema/json/document/printer.h"

namespace weir::schema::json {
namespace {

Nodes NodesWithConditionals(const Conjunction& conjunction) {
  Nodes nodes = conjunction.nodes();
  std::erase_if(nodes, [](const Node* node) { return ConditionalsOf(*node).empty(); });
  return nodes;
}

class ObjectRules {
 public:
  explicit ObjectRules(Attempt& attempt)
      : attempt_(attempt),
        reader_(attempt.reader()),
        writer_(attempt.writer()),
        budget_(attempt.budget()),
        shape_(writer_) {}

  void Apply() {
    CompareCount();
    for (const std::string_view name : reader_.required) {
      if (!attempt_.is_over()) CompareRequired(name);
    }
    for (const Property& property : reader_.properties) {
      if (!attempt_.is_over()) CompareDeclared(property);
    }
    for (const PatternProperty& each : reader_.pattern_properties) {
      if (!attempt_.is_over()) ComparePattern(each);
    }
    if (reader_.additional_properties != nullptr) {
      CompareRemainder({reader_.additional_properties, {&reader_}});
    } else if (reader_.unevaluated_properties != nullptr) {
      CompareUnevaluated();
    }
    if (reader_.property_names != nullptr) CompareNames();
    for (const Dependency& dependency : reader_.dependencies) {
      if (!attempt_.is_over() && !shape_.Forbids(dependency.name)) CompareDependency(dependency);
    }
  }

 private:
  bool IsWriterClosed() const {
    return std::ranges::none_of(shape_.Others(nullptr, {}),
                                [](const Conjunction& each) { return each.allows(kAnyType); });
  }

  void CompareCount() {
    if (reader_.property_count == CountRange()) return;
    CountRange count = writer_.Range(&Node::property_count);
    for (const Node* node : writer_.nodes()) {
      count.min = std::max<uint64_t>(count.min, node->required.size());
    }
    if (IsWriterClosed()) count.max = std::min<uint64_t>(count.max, shape_.names().size());
    CompareCounts(attempt_, count, reader_.property_count, "Properties");
  }

  void CompareRequired(std::string_view name) {
    if (writer_.Requires(name)) return;
    const bool has_default =
        Conjunction::Of(reader_.FindProperty(name), budget_).Any([](const Node& node) {
          return node.has_default;
        });
    if (has_default && attempt_.rigor() != Rigor::kExact) return;
    attempt_.Fail([&] { return attempt_.wording().Required(name); });
  }

  void CompareDeclared(const Property& property) {
    if (attempt_.rigor() == Rigor::kLenient && !shape_.names().contains(property.name)) return;
    Conjunction written = shape_.Named(property.name);
    if (shape_.names().contains(property.name) || !written.IsUnconstrained()) {
      return attempt_.Require(std::move(written), property.schema, PathSegment(property.name));
    }
    if (attempt_.prover().Holds({std::move(written), property.schema, attempt_.rigor()})) {
      return;
    }
    attempt_.Fail([&] { return attempt_.wording().AddedToOpenObject(property.name); });
  }

  void ComparePattern(const PatternProperty& each) {
    for (const std::string_view name : shape_.names()) {
      if (attempt_.is_over()) return;
      if (!each.pattern->Search(name, budget_).value_or(true)) continue;
      attempt_.Require(shape_.Named(name, each.pattern), each.schema, PathSegment(name));
    }
    for (Conjunction& written : shape_.Others(each.pattern, {})) {
      attempt_.Require(std::move(written), each.schema,
                       "[matching " + Shown(each.pattern->source()) + "]");
    }
  }

  void CompareRemainder(const Remainder& remainder) {
    if (attempt_.rigor() == Rigor::kLenient) return;
    const bool is_closed = remainder.schema->types == 0;
    for (const std::string_view name : shape_.names()) {
      if (attempt_.is_over()) return;
      if (remainder.Excludes(name, /*if_unknown=*/false, budget_)) continue;
      if (!is_closed) {
        attempt_.Require(shape_.Named(name), remainder.schema, PathSegment(name));
      } else if (!shape_.Forbids(name)) {
        attempt_.Fail([&] { return attempt_.wording().MissingFromClosedObject(name); });
      }
    }
    for (Conjunction& written : shape_.Others(nullptr, remainder.Patterns())) {
      if (!is_closed) {
        attempt_.Require(std::move(written), remainder.schema, ".*");
      } else if (written.allows(kAnyType)) {
        attempt_.Fail([&] { return attempt_.wording().ClosedObject(); });
      }
    }
  }

  // Only $ref and allOf are sure to evaluate their properties.
  void CompareUnevaluated() {
    const Conjunction certain = Conjunction::Of(&reader_, budget_);
    const std::optional<Remainder> remainder = UnevaluatedRemainder(reader_, certain.nodes());
    if (!remainder || attempt_.is_over()) return;
    const bool is_implied = writer_.Any([&](const Node& node) {
      return node.unevaluated_properties != nullptr && EvaluatesNoMore(node, certain, *remainder) &&
             attempt_.prover().Holds({Conjunction::Of(node.unevaluated_properties, budget_),
                                      remainder->schema, attempt_.rigor()});
    });
    if (!is_implied) CompareRemainder(*remainder);
  }

  // Whether the reader evaluates each property that `node` evaluates, also within its unions.
  bool EvaluatesNoMore(const Node& node, const Conjunction& of_reader, const Remainder& remainder) {
    const Conjunction certain = Conjunction::Of(&node, budget_);
    const std::optional<Remainder> own = UnevaluatedRemainder(node, certain.nodes());
    if (!own || !HaveSameConditionals(certain, of_reader)) return false;
    const std::vector<const Regex*> patterns = remainder.Patterns();
    for (const Regex* pattern : own->Patterns()) {
      if (!HasPattern(patterns, *pattern, budget_)) return false;
    }
    return !certain.Any([&](const Node& declarer) {
      return std::ranges::any_of(declarer.properties, [&](const Property& property) {
        return !remainder.Excludes(property.name, /*if_unknown=*/false, budget_);
      });
    });
  }

  bool HaveSameConditionals(const Conjunction& a, const Conjunction& b) {
    Equivalence& equivalence = attempt_.prover().equivalence();
    return std::ranges::equal(
        NodesWithConditionals(a), NodesWithConditionals(b),
        [&](const Node* x, const Node* y) { return equivalence.HaveSameConditionals(*x, *y); });
  }

  void CompareNames() {
    const auto is_accepted = [&](std::string_view name) {
      return shape_.Forbids(name) ||
             !ViolationOf(*reader_.property_names, Value::String(name), budget_);
    };
    if (attempt_.is_over()) return;
    if (IsWriterClosed() && std::ranges::all_of(shape_.names(), is_accepted)) return;
    Conjunction names = Conjunction(budget_).Only(kStringType);
    for (const Node* node : writer_.nodes()) names.Add(node->property_names);
    attempt_.Require(std::move(names), reader_.property_names, "[propertyNames]");
  }

  void CompareDependency(const Dependency& dependency) {
    Conjunction with_property = writer_.Only(kObjectType);
    std::set<std::string_view> present = {dependency.name};
    for (const Node* node : writer_.nodes()) {
      for (const Dependency& each : node->dependencies) {
        if (!budget_.SpendOnBytes(each.name.size()) || each.name != dependency.name) continue;
        budget_.Spend(each.required.size());
        with_property.Add(each.schema);
        present.insert(each.required.begin(), each.required.end());
      }
    }
    for (const std::string_view name : dependency.required) {
      if (attempt_.is_over()) return;
      if (present.contains(name) || with_property.Requires(name)) continue;
      attempt_.Fail([&] {
        return attempt_.wording().Tighter("a dependency of " + Shown(dependency.name) + " on " +
                                          Shown(name));
      });
    }
    attempt_.Require(std::move(with_property), dependency.schema);
  }

  Attempt& attempt_;
  const Node& reader_;
  const Conjunction& writer_;
  StepBudget& budget_;
  const ObjectShape shape_;
};

}  // namespace

void ApplyObjectRules(Attempt& attempt) { ObjectRules(attempt).Apply(); }

}  // namespace weir::schema::json
