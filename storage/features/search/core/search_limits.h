// SPDX-License-Identifier: Apache-2.0
// The defaults and limits of a search, as proto/admin/records.proto states them.
#pragma once

#include <cstddef>

#include "common/base/error_code.h"
#include "proto/admin/records.pb.h"

namespace weir::search {

using Search = admin::v1::SearchRecordsRequest;

// A page ends before the record that would take it above this, unless that is its first.
inline constexpr size_t kPageBytesMax = 2 << 20;

// Fills in the defaults, and lowers what is above its limit. Negative numbers are rejected.
Answer<Search> WithinLimits(Search search);

inline bool IsNewestFirst(const Search& search) {
  return search.start() == Search::START_UNSPECIFIED;
}

// Whether the search wants nothing of that time, or of an earlier one.
inline bool IsBeforeTimeRange(const Search& search, int64_t timestamp_ms) {
  return search.start() == Search::START_TIMESTAMP && timestamp_ms < search.timestamp_ms();
}

inline bool IsInTimeRange(const Search& search, int64_t timestamp_ms) {
  return !IsBeforeTimeRange(search, timestamp_ms) &&
         (!search.has_until_timestamp_ms() || timestamp_ms < search.until_timestamp_ms());
}

}  // namespace weir::search
