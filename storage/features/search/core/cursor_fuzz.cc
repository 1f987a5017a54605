// SPDX-License-Identifier: Apache-2.0
#include <glog/logging.h>

#include "storage/features/search/core/cursor.h"
#include "tests/fuzz/target.h"

namespace weir::fuzz {

Target MakeTarget() {
  const TopicId topic = *TopicId::FromBytes("0123456789abcdef");
  return {
      .seeds = {search::PageTokenOf({topic, false, 1, {}}),
                search::PageTokenOf({topic, false, 2, {{1, Offset(7)}}, {{1, Offset(9)}}}),
                search::PageTokenOf({topic, true, 300, {{0, Offset(7)}, {299, Offset::Max()}}})},
      .feed = [](std::string_view token) {
        const auto cursor = search::ParsePageToken(token);
        if (cursor) CHECK(search::ParsePageToken(search::PageTokenOf(*cursor)) == cursor);
      }};
}

}  // namespace weir::fuzz
