// SPDX-License-Identifier: Apache-2.0
#include "storage/features/search/core/search_limits.h"

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>

namespace weir::search {
namespace {

template <class Number>
Number Limited(Number asked, Number by_default, Number limit) {
  return asked == 0 ? by_default : std::min(asked, limit);
}

}  // namespace

Answer<Search> WithinLimits(Search search) {
  const std::pair<const char*, int64_t> numbers[] = {{"offset", search.offset()},
                                                     {"timestamp_ms", search.timestamp_ms()},
                                                     {"page_size", search.page_size()},
                                                     {"max_field_bytes", search.max_field_bytes()},
                                                     {"max_scan_bytes", search.max_scan_bytes()},
                                                     {"max_scan_ms", search.max_scan_ms()},
                                                     {"wait_ms", search.wait_ms()}};
  for (const auto& [name, value] : numbers) {
    if (value < 0) {
      return Refuse(ErrorCode::kInvalidRequest, std::string(name) + " must not be negative");
    }
  }
  if (!Search::Start_IsValid(search.start())) {
    return Refuse(ErrorCode::kInvalidRequest, "this node does not know that value of start");
  }
  if (search.offset() != 0 && search.start() != Search::START_OFFSET) {
    return Refuse(ErrorCode::kInvalidRequest, "offset needs start=START_OFFSET");
  }
  if (search.timestamp_ms() != 0 && search.start() != Search::START_TIMESTAMP) {
    return Refuse(ErrorCode::kInvalidRequest, "timestamp_ms needs start=START_TIMESTAMP");
  }
  if (search.until_timestamp_ms() < 0 ||
      (search.has_until_timestamp_ms() && search.until_timestamp_ms() < search.timestamp_ms())) {
    return Refuse(ErrorCode::kInvalidRequest,
                  "until_timestamp_ms must not be negative, or before timestamp_ms");
  }
  search.set_page_size(Limited(search.page_size(), 100, 1000));
  search.set_max_field_bytes(Limited(search.max_field_bytes(), 4 << 10, 1 << 20));
  search.set_max_scan_bytes(Limited<int64_t>(search.max_scan_bytes(), 64 << 20, 1 << 30));
  search.set_max_scan_ms(Limited(search.max_scan_ms(), 2'000, 10'000));
  search.set_wait_ms(Limited(search.wait_ms(), 0, 20'000));
  return search;
}

}  // namespace weir::search
