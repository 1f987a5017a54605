// SPDX-License-Identifier: Apache-2.0
#include "storage/features/search/core/cursor.h"

#include <gtest/gtest.h>

namespace weir::search {
namespace {

TEST(Cursor, SurvivesAsATokenButNotAsPartOfOne) {
  const TopicId topic = *TopicId::FromBytes("0123456789abcdef");
  for (const Cursor& cursor : {Cursor{topic, true, 9, {{0, Offset(0)}, {8, Offset::Max()}}},
                               Cursor{topic, false, 9, {{3, Offset(5)}}, {{3, Offset(70)}}}}) {
    const std::string token = PageTokenOf(cursor);
    EXPECT_TRUE(ParsePageToken(token) == cursor);
    for (size_t size = 0; size < token.size(); ++size) {
      EXPECT_FALSE(ParsePageToken(token.substr(0, size))) << size;
    }
    EXPECT_FALSE(ParsePageToken(token + "AAAA"));
  }
}

}  // namespace
}  // namespace weir::search
