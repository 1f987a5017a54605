// SPDX-License-Identifier: Apache-2.0
// Where a search continues in each partition, and its form as a page token. A token grants nothing:
// every call is authorized by its topic's name.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "common/base/error_code.h"
#include "common/base/ids.h"

namespace weir::search {

struct Cursor {
  TopicId topic;
  bool is_newest_first = false;
  // Of the topic when the search began.
  int32_t partition_count = 0;
  // By partition: the next offset to read, or one above it if the newest come first. A partition
  // that has not responded yet has no entry.
  std::map<int32_t, Offset> positions;
  // By partition: where a search ends that runs oldest first and ignores new records.
  std::map<int32_t, Offset> ends = {};

  bool operator==(const Cursor&) const = default;
};

std::string PageTokenOf(const Cursor& cursor);
Answer<Cursor> ParsePageToken(std::string_view token);

}  // namespace weir::search
