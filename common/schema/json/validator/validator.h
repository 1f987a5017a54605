// SPDX-License-Identifier: Apache-2.0
// Applies a compiled schema to a value, and stops at the first violation. One thread uses a
// validator, which borrows its budget and its memory. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory_resource>
#include <optional>
#include <string_view>
#include <vector>

#include "common/schema/json/validator/node.h"
#include "common/schema/json/validator/violation.h"
#include "common/schema/problem.h"

namespace weir::schema::json {

Checked<void> ValidatePayload(const Node& schema, std::string_view payload);

class Validator {
 public:
  // A value of a schema's `enum` stands for all its spellings, so that 1.0 is also 1.
  enum class Spelling : uint8_t { kAsWritten, kAny };

  Validator(StepBudget& budget, std::pmr::memory_resource& scratch, Spelling spelling);

  // Nothing if the value is valid.
  std::optional<Violation> Validate(const Node& schema, const Value& value) &&;

 private:
  using Rule = Violation::Rule;
  // Where `evaluated_` has a bit for each child of the value. There is none unless an enclosing
  // unevaluatedItems or unevaluatedProperties will read them. An optional would double the frames
  // of an unoptimized build.
  using Marks = size_t;
  static constexpr Marks kNoMarks = SIZE_MAX;

  bool Evaluate(const Node& node, const Value& value, Marks outer = kNoMarks);
  bool EvaluateCondition(const Node& node, const Value& value, Marks outer = kNoMarks);
  bool CheckType(const Node& node, const Value& value);
  bool CheckConstants(const Node& node, const Value& value);
  bool CheckNumber(const Node& node, const Value& value);
  bool CheckString(const Node& node, const Value& value);
  bool CheckCount(Rule rule, const Node& node, const Value& value, CountRange range, size_t count);

  bool CheckArray(const Node& node, const Value& array, Marks marks);
  bool CheckContains(const Node& node, const Value& array, Marks marks);
  bool CheckUnique(const Node& node, const Value& array);

  bool CheckObject(const Node& node, const Value& object, Marks marks);
  bool CheckRequired(const Node& node, const Value& object,
                     const std::vector<std::string_view>& names);
  bool CheckMember(const Node& node, const Value& object, size_t index, Marks marks);
  bool CheckUndeclared(const Node& schema, const Value& member);
  bool CheckName(const Node& node, const Value& member);

  bool CheckApplicators(const Node& node, const Value& value, Marks marks);
  bool CheckUnion(const Node& node, const Nodes& alternatives, const Value& value, Marks marks);
  bool CheckUnevaluated(const Node& schema, const Value& value, Marks marks);
  const Node& DynamicTarget(const Node& node);

  Marks OpenMarks(const Value& value);
  void CloseMarks(Marks own, Marks merged_into);
  void Mark(Marks marks, size_t index);

  bool Matches(const Regex& pattern, std::string_view text, const Node& node, const Value& value);
  // These two return false. After Stop, every evaluation fails and the violation stays.
  bool Fail(Rule rule, const Node& node, const Value& value);
  bool Stop(Rule rule, const Node& node, const Value& value);

  StepBudget& budget_;
  const Spelling spelling_;
  std::pmr::vector<uint64_t> evaluated_;
  // The resources with dynamic anchors that evaluation has passed through, the outermost first.
  std::pmr::vector<const DynamicAnchors*> dynamic_scope_;
  std::pmr::vector<HashedValue> hashed_items_;
  Violation violation_;
  // How many enclosing keywords could fail because a subschema passes.
  int conditions_ = 0;
  // A pattern that cannot be applied, and has counted as a match.
  std::optional<Violation> skipped_;
  size_t skip_count_ = 0;
  int depth_ = 0;
  bool is_stopped_ = false;
};

}  // namespace weir::schema::json
