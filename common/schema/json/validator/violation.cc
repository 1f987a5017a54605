// SPDX-License-Identifier: Apache-2.0
#include "common/schema/json/validator/violation.h"

#include <string>
#include <utility>

#include "common/schema/json/document/printer.h"
#include "common/schema/limits.h"

namespace weir::schema::json {
namespace {

std::string Subject(const Value& value) {
  return value.is_object() ? "the object" : value.is_array() ? "the array" : Shown(value);
}

std::string CountReason(const Violation& violation, CountRange range, const std::string& unit,
                        const std::string& keyword) {
  const bool is_short = violation.count < range.min;
  return Subject(*violation.value) + " has too " + (is_short ? "few " : "many ") + unit + " (" +
         std::to_string(violation.count) + ") for " + (is_short ? "min" : "max") + keyword + " " +
         std::to_string(is_short ? range.min : range.max);
}

std::string TypeReason(const Node& node, const Value& value) {
  if (node.types == 0) return "the schema allows no value here";
  return "expected " + DescribeTypes(node.types) + ", but found " +
         (value.is_container() ? "an " + DescribeTypes(TypeOf(value)) : Shown(value));
}

std::string ConstantsReason(const Value& keyword, const Value& value) {
  return Shown(value) + (keyword.name == "const" ? " is not the const " : " is not in the enum ") +
         Shown(keyword);
}

std::string ReasonOf(const Violation& violation) {
  using enum Violation::Rule;
  const Node& node = *violation.node;
  const Value& value = *violation.value;
  switch (violation.rule) {
    case kType:
      return TypeReason(node, value);
    case kConstants:
      return ConstantsReason(*node.constants_keyword, value);
    case kMinimum:
      return Shown(value) + " is too small for " + DescribeBound(*node.minimum, Side::kLower);
    case kMaximum:
      return Shown(value) + " is too large for " + DescribeBound(*node.maximum, Side::kUpper);
    case kMultipleOf:
      return Shown(value) + " is not a multiple of " + DescribeNumber(*node.multiple_of);
    case kLength:
      return CountReason(violation, node.length, "characters", "Length");
    case kPattern:
      return Shown(value) + " does not match the pattern " + Shown(node.pattern->source());
    case kItemCount:
      return CountReason(violation, node.item_count, "items", "Items");
    case kUniqueItems:
      return "this item equals an earlier one, but the schema has uniqueItems";
    case kContains:
      return CountReason(violation, node.contains_count, "items that match contains", "Contains");
    case kPropertyCount:
      return CountReason(violation, node.property_count, "properties", "Properties");
    case kRequired:
      return "the required property " + Shown(violation.name) + " is missing";
    case kUndeclaredProperty:
      return "the schema does not declare this property, and allows no others";
    case kPropertyName:
      return "the name of this property does not match propertyNames";
    case kNoAlternative:
      return Subject(value) + " matches no alternative of " + std::string(violation.name);
    case kSeveralAlternatives:
      return Subject(value) + " matches several alternatives of oneOf, and must match exactly one";
    case kNot:
      return Subject(value) + " matches the schema under \"not\"";
    case kStepLimit:
      if (violation.pattern != nullptr)
        return "the pattern " + Shown(violation.pattern->source()) +
               " takes too many steps or too much memory for this text";
      return "validating a payload may take at most " + std::to_string(kPayloadStepsBase) +
             " steps, and " + std::to_string(kPayloadStepsPerByte) + " more for each byte";
    case kDepthLimit:
      return "at most " + std::to_string(kEvaluationDepthMax) +
             " subschemas may be applied within each other";
    case kUnsupportedPattern:
      return "the pattern " + Shown(violation.pattern->source()) +
             " cannot be applied: " + violation.pattern->obstacle();
  }
  std::unreachable();
}

}  // namespace

Problem Describe(const Violation& violation, const Value& root) {
  using enum Violation::Rule;
  return {.path = PathTo(root, *violation.value),
          .reason = ReasonOf(violation),
          .cure = violation.pattern != nullptr ? "rewrite the pattern" : "",
          .is_over_limit = violation.is_undecided(),
          .is_undecidable = violation.rule == kUnsupportedPattern};
}

}  // namespace weir::schema::json
