// SPDX-License-Identifier: Apache-2.0
#include "common/schema/json/validator/validator.h"

#include <algorithm>
#include <bit>

#include "common/schema/json/document/parser.h"
#include "common/schema/limits.h"

namespace weir::schema::json {
namespace {

// A payload of several hundred values fits, and then needs no heap for them.
constexpr size_t kStackArenaBytes = 32 << 10;

size_t CodePointCount(std::string_view text) {
  return std::ranges::count_if(text, [](char byte) { return (byte & 0xC0) != 0x80; });
}

const Node* UnevaluatedSchema(const Node& node, const Value& value) {
  if (value.is_object()) return node.unevaluated_properties;
  return value.is_array() ? node.unevaluated_items : nullptr;
}

}  // namespace

Checked<void> ValidatePayload(const Node& schema, std::string_view payload) {
  alignas(Value) std::byte buffer[kStackArenaBytes];
  std::pmr::monotonic_buffer_resource arena(buffer, sizeof buffer);
  const Checked<Value> root = ParseDocument(payload, {.depth_max = kPayloadDepthMax}, arena, arena);
  if (!root) return std::unexpected(root.error());
  StepBudget budget(kPayloadStepsBase + kPayloadStepsPerByte * std::ssize(payload));
  const std::optional<Violation> violation =
      Validator(budget, arena, Validator::Spelling::kAsWritten).Validate(schema, *root);
  if (violation) return std::unexpected(Describe(*violation, *root));
  return {};
}

Validator::Validator(StepBudget& budget, std::pmr::memory_resource& scratch, Spelling spelling)
    : budget_(budget),
      spelling_(spelling),
      evaluated_(&scratch),
      dynamic_scope_(&scratch),
      hashed_items_(&scratch) {}

std::optional<Violation> Validator::Validate(const Node& schema, const Value& value) && {
  const bool is_valid = Evaluate(schema, value);
  if (budget_.is_exhausted()) Stop(Rule::kStepLimit, schema, value);
  if (is_valid && !is_stopped_) return skipped_;
  return violation_;
}

bool Validator::Evaluate(const Node& node, const Value& value, Marks outer) {
  if (is_stopped_ || !budget_.Spend()) return Stop(Rule::kStepLimit, node, value);
  if (depth_ == kEvaluationDepthMax) return Stop(Rule::kDepthLimit, node, value);
  if (!CheckType(node, value) || !CheckConstants(node, value)) return false;
  if (value.is_number() && !CheckNumber(node, value)) return false;
  if (value.is_string() && !CheckString(node, value)) return false;

  const Node* unevaluated = UnevaluatedSchema(node, value);
  const Marks marks = outer != kNoMarks || unevaluated != nullptr ? OpenMarks(value) : kNoMarks;
  const bool enters_scope =
      !node.dynamic_anchors->empty() &&
      (dynamic_scope_.empty() || dynamic_scope_.back() != node.dynamic_anchors);
  if (enters_scope) dynamic_scope_.push_back(node.dynamic_anchors);
  ++depth_;
  const bool is_valid = (!value.is_array() || CheckArray(node, value, marks)) &&
                        (!value.is_object() || CheckObject(node, value, marks)) &&
                        CheckApplicators(node, value, marks) &&
                        (unevaluated == nullptr || CheckUnevaluated(*unevaluated, value, marks));
  --depth_;
  if (enters_scope) dynamic_scope_.pop_back();
  if (marks != kNoMarks) CloseMarks(marks, is_valid ? outer : kNoMarks);
  return is_valid;
}

bool Validator::EvaluateCondition(const Node& node, const Value& value, Marks outer) {
  ++conditions_;
  const bool holds = Evaluate(node, value, outer);
  --conditions_;
  return holds;
}

bool Validator::CheckType(const Node& node, const Value& value) {
  bool is_allowed = false;
  if (!value.is_number()) {
    is_allowed = (node.types & TypeOf(value)) != 0;
  } else if ((node.types & kNumberType) != kIntegerType) {
    is_allowed = (node.types & kNumberType) != 0;
  } else {
    budget_.SpendOnBytes(value.size);
    is_allowed = node.needs_plain_integers && spelling_ == Spelling::kAsWritten
                     ? value.is_plain_integer()
                     : value.number().is_integer();
  }
  return is_allowed || Fail(Rule::kType, node, value);
}

bool Validator::CheckConstants(const Node& node, const Value& value) {
  if (!node.constants) return true;
  return FindEqual(*node.constants, {HashOf(value, budget_), &value}, budget_) != nullptr ||
         Fail(Rule::kConstants, node, value);
}

bool Validator::CheckNumber(const Node& node, const Value& value) {
  if (!node.minimum && !node.maximum && !node.multiple_of) return true;
  budget_.SpendOnBytes(value.size);
  const Bound point = {value.number()};
  if (node.minimum && !Implies(point, *node.minimum, Side::kLower)) {
    return Fail(Rule::kMinimum, node, value);
  }
  if (node.maximum && !Implies(point, *node.maximum, Side::kUpper)) {
    return Fail(Rule::kMaximum, node, value);
  }
  if (!node.multiple_of) return true;
  budget_.Spend(value.size + node.multiple_of->digit_count());
  return point.limit.IsMultipleOf(*node.multiple_of) || Fail(Rule::kMultipleOf, node, value);
}

bool Validator::CheckString(const Node& node, const Value& value) {
  if (node.length != CountRange()) {
    budget_.SpendOnBytes(value.size);
    const size_t length = CodePointCount(value.text());
    if (!CheckCount(Rule::kLength, node, value, node.length, length)) return false;
  }
  if (node.pattern != nullptr && !node.pattern->obstacle().empty() && conditions_ == 0) {
    ++skip_count_;
    skipped_ = {
        .rule = Rule::kUnsupportedPattern, .node = &node, .value = &value, .pattern = node.pattern};
    return true;
  }
  return node.pattern == nullptr || Matches(*node.pattern, value.text(), node, value) ||
         Fail(Rule::kPattern, node, value);
}

bool Validator::CheckCount(Rule rule, const Node& node, const Value& value, CountRange range,
                           size_t count) {
  if (count >= range.min && count <= range.max) return true;
  Fail(rule, node, value);
  violation_.count = count;
  return false;
}

bool Validator::CheckArray(const Node& node, const Value& array, Marks marks) {
  if (!CheckCount(Rule::kItemCount, node, array, node.item_count, array.size)) return false;
  for (size_t index = 0; index < array.size; ++index) {
    const Node* schema = index < node.prefix_items.size() ? node.prefix_items[index] : node.items;
    if (schema == nullptr) break;
    if (!Evaluate(*schema, array.children()[index])) return false;
    Mark(marks, index);
  }
  return (node.contains == nullptr || CheckContains(node, array, marks)) &&
         (!node.has_unique_items || CheckUnique(node, array));
}

bool Validator::CheckContains(const Node& node, const Value& array, Marks marks) {
  if (!node.contains_evaluates) marks = kNoMarks;
  const bool needs_all = marks != kNoMarks || node.contains_count.max != CountRange::kUnbounded;
  size_t count = 0;
  for (size_t index = 0; index < array.size && !is_stopped_; ++index) {
    if (!needs_all && count >= node.contains_count.min) break;
    if (!EvaluateCondition(*node.contains, array.children()[index])) continue;
    ++count;
    Mark(marks, index);
  }
  return CheckCount(Rule::kContains, node, array, node.contains_count, count);
}

bool Validator::CheckUnique(const Node& node, const Value& array) {
  hashed_items_.clear();
  hashed_items_.reserve(std::bit_ceil(array.size));
  for (const Value& item : array.children()) {
    hashed_items_.push_back({HashOf(item, budget_), &item});
  }
  SortByHash(hashed_items_);
  for (size_t index = 1; index < hashed_items_.size(); ++index) {
    const HashedValue item = hashed_items_[index];
    if (item.hash == hashed_items_[index - 1].hash &&
        FindEqual(std::span(hashed_items_).first(index), item, budget_) != nullptr) {
      return Fail(Rule::kUniqueItems, node, *item.value);
    }
  }
  return true;
}

bool Validator::CheckObject(const Node& node, const Value& object, Marks marks) {
  if (!CheckCount(Rule::kPropertyCount, node, object, node.property_count, object.size) ||
      !CheckRequired(node, object, node.required)) {
    return false;
  }
  const bool reads_members = !node.properties.empty() || !node.pattern_properties.empty() ||
                             node.additional_properties != nullptr ||
                             node.property_names != nullptr;
  for (size_t index = 0; reads_members && index < object.size; ++index) {
    if (!CheckMember(node, object, index, marks)) return false;
  }
  for (const Dependency& dependency : node.dependencies) {
    budget_.SpendOnBytes(dependency.name.size());
    if (object.Find(dependency.name) == nullptr) continue;
    if (!CheckRequired(node, object, dependency.required)) return false;
    if (dependency.schema != nullptr && !Evaluate(*dependency.schema, object, marks)) return false;
  }
  return true;
}

bool Validator::CheckRequired(const Node& node, const Value& object,
                              const std::vector<std::string_view>& names) {
  for (const std::string_view name : names) {
    budget_.SpendOnBytes(name.size());
    if (object.Find(name) != nullptr) continue;
    Fail(Rule::kRequired, node, object);
    violation_.name = name;
    return false;
  }
  return true;
}

bool Validator::CheckMember(const Node& node, const Value& object, size_t index, Marks marks) {
  const Value& member = object.children()[index];
  budget_.SpendOnBytes(member.name.size());
  if (node.property_names != nullptr && !CheckName(node, member)) return false;
  const Node* declared = node.FindProperty(member.name);
  if (declared != nullptr && !Evaluate(*declared, member)) return false;
  bool is_declared = declared != nullptr;
  for (const PatternProperty& each : node.pattern_properties) {
    if (Matches(*each.pattern, member.name, node, member)) {
      if (!Evaluate(*each.schema, member)) return false;
      is_declared = true;
    }
    if (is_stopped_) return false;
  }
  if (!is_declared && node.additional_properties == nullptr) return true;
  Mark(marks, index);
  return is_declared || CheckUndeclared(*node.additional_properties, member);
}

bool Validator::CheckUndeclared(const Node& schema, const Value& member) {
  if (schema.types == 0) return Fail(Rule::kUndeclaredProperty, schema, member);
  return Evaluate(schema, member);
}

bool Validator::CheckName(const Node& node, const Value& member) {
  const Value name = Value::String(member.name);
  const bool is_valid = Evaluate(*node.property_names, name);
  if (skipped_ && skipped_->value == &name) skipped_->value = &member;
  if (violation_.value == &name) violation_.value = &member;
  return is_valid || Fail(Rule::kPropertyName, node, member);
}

bool Validator::CheckApplicators(const Node& node, const Value& value, Marks marks) {
  for (const Node* conjunct : node.all_of) {
    if (!Evaluate(*conjunct, value, marks)) return false;
  }
  if (node.dynamic_ref != nullptr && !Evaluate(DynamicTarget(node), value, marks)) return false;
  if (!node.any_of.empty() && !CheckUnion(node, node.any_of, value, marks)) return false;
  if (!node.one_of.empty() && !CheckUnion(node, node.one_of, value, marks)) return false;
  if (node.negated != nullptr && EvaluateCondition(*node.negated, value)) {
    return Fail(Rule::kNot, node, value);
  }
  if (node.condition == nullptr) return true;
  const Node* consequence =
      EvaluateCondition(*node.condition, value, marks) ? node.then : node.otherwise;
  return consequence == nullptr || Evaluate(*consequence, value, marks);
}

// If only one alternative has the value's type, as in a nullable union, its violation is reported.
bool Validator::CheckUnion(const Node& node, const Nodes& alternatives, const Value& value,
                           Marks marks) {
  const bool is_one_of = &alternatives == &node.one_of;
  bool has_match = false;
  const size_t skips_before = skip_count_;
  size_t candidates = 0;
  Violation of_candidate;
  for (const Node* alternative : alternatives) {
    if (Evaluate(*alternative, value, marks)) {
      // A skipped pattern may be what tells the alternatives apart.
      if (is_one_of && has_match && skip_count_ == skips_before)
        return Fail(Rule::kSeveralAlternatives, node, value);
      if (!is_one_of && marks == kNoMarks) return true;
      has_match = true;
    } else if (is_stopped_) {
      return false;
    } else if (violation_.rule != Rule::kType || violation_.value != &value) {
      ++candidates;
      of_candidate = violation_;
    }
  }
  if (has_match) return true;
  Fail(Rule::kNoAlternative, node, value);
  violation_.name = is_one_of ? "oneOf" : "anyOf";
  if (candidates == 1 && !is_stopped_) violation_ = of_candidate;
  return false;
}

bool Validator::CheckUnevaluated(const Node& schema, const Value& value, Marks marks) {
  budget_.Spend(value.size);
  for (size_t index = 0; index < value.size; ++index) {
    if ((evaluated_[marks + index / 64] >> (index % 64) & 1) != 0) continue;
    const Value& child = value.children()[index];
    if (!(value.is_object() ? CheckUndeclared(schema, child) : Evaluate(schema, child))) {
      return false;
    }
    Mark(marks, index);
  }
  return true;
}

const Node& Validator::DynamicTarget(const Node& node) {
  for (const DynamicAnchors* anchors : dynamic_scope_) {
    budget_.SpendOnBytes(node.dynamic_name.size());
    const auto found = anchors->find(node.dynamic_name);
    if (found != anchors->end()) return *found->second;
  }
  return *node.dynamic_ref;
}

Validator::Marks Validator::OpenMarks(const Value& value) {
  const size_t start = evaluated_.size();
  const size_t words = (value.size + 63) / 64;
  budget_.Spend(words);
  evaluated_.resize(start + words);
  return start;
}

void Validator::CloseMarks(Marks own, Marks merged_into) {
  for (size_t word = 0; merged_into != kNoMarks && own + word < evaluated_.size(); ++word) {
    evaluated_[merged_into + word] |= evaluated_[own + word];
  }
  evaluated_.resize(own);
}

void Validator::Mark(Marks marks, size_t index) {
  if (marks != kNoMarks) evaluated_[marks + index / 64] |= uint64_t{1} << (index % 64);
}

bool Validator::Matches(const Regex& pattern, std::string_view text, const Node& node,
                        const Value& value) {
  if (const std::optional<bool> matches = pattern.Search(text, budget_)) return *matches;
  if (is_stopped_) return false;
  Stop(pattern.obstacle().empty() ? Rule::kStepLimit : Rule::kUnsupportedPattern, node, value);
  violation_.pattern = &pattern;
  return false;
}

bool Validator::Fail(Rule rule, const Node& node, const Value& value) {
  if (!is_stopped_) violation_ = {rule, &node, &value};
  return false;
}

bool Validator::Stop(Rule rule, const Node& node, const Value& value) {
  Fail(rule, node, value);
  is_stopped_ = true;
  return false;
}

}  // namespace weir::schema::json
