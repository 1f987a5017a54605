// SPDX-License-Identifier: Apache-2.0
// Searching, sorting and paging for the lists of the Statistics service. Pure.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/error_code.h"

namespace weir::statistics {

// Only ASCII letters match in either case.
bool ContainsIgnoringCase(std::string_view text, std::string_view part);

// The `order_by`, `skip` and `page_size` of a request, validated.
struct Paging {
  // One of the list's fields.
  std::string_view field;
  bool is_descending = false;
  size_t skip = 0;
  size_t size = 0;

  // One page with all rows, in the same order.
  Paging Whole() const { return {field, is_descending, 0, std::numeric_limits<int32_t>::max()}; }

  template <class Row>
  std::vector<Row> PageOf(const std::vector<Row>& sorted) const {
    const auto at = [&](size_t index) {
      return sorted.begin() + static_cast<ptrdiff_t>(std::min(index, sorted.size()));
    };
    return {at(skip), at(skip + size)};
  }
};

struct ListRules {
  // The fields that the list can be sorted by. The first is the default.
  std::span<const std::string_view> fields;
  int32_t page_size_default = 0;
  int32_t page_size_max = 0;
};

// A page size above the maximum is lowered to it, as in the other lists of the admin API.
Answer<Paging> ParsePaging(const ListRules& rules, std::string_view order_by, int32_t skip,
                           int32_t page_size);

// Sorts by `key`, breaks ties by ascending `name`, and returns the requested page.
template <class Row, class Key, class Name>
std::vector<Row> SortedPage(std::vector<Row> rows, const Paging& paging, Key key, Name name) {
  if (paging.skip >= rows.size()) return {};
  auto comes_first = [&](const Row& a, const Row& b) {
    const auto order = key(a) <=> key(b);
    if (order == 0) return name(a) < name(b);
    return paging.is_descending ? order > 0 : order < 0;
  };
  const auto at = [&](size_t index) { return rows.begin() + static_cast<ptrdiff_t>(index); };
  const auto first = at(paging.skip);
  const auto last = at(std::min(rows.size(), paging.skip + paging.size));
  // Linear in the length of the list, whichever page it is.
  std::nth_element(rows.begin(), first, rows.end(), comes_first);
  std::partial_sort(first, last, rows.end(), comes_first);
  return {first, last};
}

}  // namespace weir::statistics
