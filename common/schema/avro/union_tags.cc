// SPDX-License-Identifier: Apache-2.0
#include "common/schema/avro/union_tags.h"

#include <algorithm>
#include <vector>

#include "common/schema/avro/json_scalars.h"

namespace weir::schema::avro {
namespace {

enum JsonShape : uint8_t { kObjectShape = 1, kTextShape = 2, kWholeShape = 4, kFractionShape = 8 };

int ShapesOf(const Node& type) {
  using enum Kind;
  if (type.is_decimal()) return type.scale == 0 ? kWholeShape : kFractionShape;
  switch (type.kind) {
    case kRecord:
    case kMap:
      return kObjectShape;
    case kString:
    case kEnum:
    case kBytes:
    case kFixed:
      return kTextShape;
    case kInt:
    case kLong:
      return kWholeShape;
    case kFloat:
    case kDouble:
      return kFractionShape;
    default:
      return 0;
  }
}

bool IsSometimesText(const Node* type) {
  return type->time != nullptr || type->kind == Kind::kFloat || type->kind == Kind::kDouble;
}

}  // namespace

void ChooseTaggedBranches(Node& node) {
  const auto objects = std::ranges::count(node.branches, int{kObjectShape},
                                          [](const Node* each) { return ShapesOf(*each); });
  // The name of a record is the kind of event, so even the first of several has its tag.
  int taken = objects > 1 ? kObjectShape : 0;
  std::vector<uint8_t> tagged;
  for (const Node* branch : node.branches) {
    tagged.push_back(taken & ShapesOf(*branch));
    taken |= ShapesOf(*branch);
  }
  const bool shares_text =
      (taken & kTextShape) != 0 && std::ranges::any_of(node.branches, IsSometimesText);
  if (shares_text || std::ranges::any_of(tagged, std::identity())) node.tagged_branches = tagged;
}

bool NeedsTag(const Node& node, size_t branch, std::string_view json) {
  if (node.tagged_branches[branch] != 0) return true;
  if (json.starts_with('"'))
    return node.branches[branch]->time != nullptr ||
           NonFiniteValue(json.substr(1, json.size() - 2));
  if (!json.starts_with("{\"")) return false;
  const std::string_view first_name = json.substr(2, json.find('"', 2) - 2);
  return std::ranges::any_of(node.branches,
                             [&](const Node* each) { return BranchName(*each) == first_name; });
}

}  // namespace weir::schema::avro
