// SPDX-License-Identifier: Apache-2.0
#include "storage/features/statistics/core/listing.h"

#include <sstream>
#include <string>

#include "common/base/excerpt.h"
#include "common/base/strings.h"

namespace weir::statistics {
namespace {

constexpr size_t kQuotedBytesMax = 64;

char Lower(char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c; }

std::unexpected<Refusal> BadOrder(const ListRules& rules, std::string_view order_by) {
  std::string message = "cannot sort by '" + Excerpt(order_by, kQuotedBytesMax) + "': use one of ";
  for (const std::string_view field : rules.fields) message += std::string(field) + ", ";
  return Refuse(ErrorCode::kInvalidRequest, message + "optionally followed by ' desc'");
}

}  // namespace

bool ContainsIgnoringCase(std::string_view text, std::string_view part) {
  return part.empty() || !std::ranges::search(text, part, {}, Lower, Lower).empty();
}

Answer<Paging> ParsePaging(const ListRules& rules, std::string_view order_by, int32_t skip,
                           int32_t page_size) {
  if (skip < 0 || page_size < 0) {
    return Refuse(ErrorCode::kInvalidRequest, "skip and page_size must be 0 or more");
  }
  std::string field;
  std::string direction;
  std::string rest;
  std::istringstream{std::string(order_by)} >> field >> direction >> rest;
  const auto known = field.empty() ? rules.fields.begin() : std::ranges::find(rules.fields, field);
  const bool is_descending = EqualsIgnoringCase(direction, "desc");
  const bool is_ascending = direction.empty() || EqualsIgnoringCase(direction, "asc");
  if (known == rules.fields.end() || !(is_descending || is_ascending) || !rest.empty()) {
    return BadOrder(rules, order_by);
  }
  const int32_t size = page_size == 0 ? rules.page_size_default : page_size;
  return Paging{.field = *known,
                .is_descending = is_descending,
                .skip = static_cast<size_t>(skip),
                .size = static_cast<size_t>(std::min(size, rules.page_size_max))};
}

}  // namespace weir::statistics
