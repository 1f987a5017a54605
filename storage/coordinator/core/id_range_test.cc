// SPDX-License-Identifier: Apache-2.0
#include "storage/coordinator/core/id_range.h"

#include <gtest/gtest.h>

#include <array>
#include <cstddef>
#include <map>
#include <set>
#include <string>

#include "common/api/responses.h"

namespace weir::coordinator {
namespace {

// Whether each id is listed.
using ListedIds = std::map<std::string, bool>;

std::set<std::string> Selected(const ListedIds& all, const IdRange& range) {
  std::set<std::string> ids;
  range.Select(all, [](bool is_listed) { return is_listed; }, ids);
  return ids;
}

// Every sequence of up to three characters, of which one is UTF-8 beyond ASCII and one is invalid.
ListedIds MixedIds() {
  constexpr std::array kCharacters = {"", "0", "a", "\xc3\xa9", "\xff"};
  ListedIds all;
  for (const std::string first : kCharacters) {
    for (const char* second : kCharacters) {
      for (const char* third : kCharacters) {
        all.emplace(std::string(first).append(second).append(third), all.size() % 7 != 3);
      }
    }
  }
  return all;
}

std::set<std::string> FirstNames(const std::set<std::string>& ids, const IdRange& range) {
  std::set<std::string> names;
  for (const std::string& id : ids) {
    if (api::AsText(id) > range.after) names.insert(api::AsText(id));
    if (names.size() > range.count) names.erase(*names.rbegin());
  }
  return names;
}

TEST(IdRange, SelectsTheIdsOfThePageWhereverTheirNamesSort) {
  const ListedIds all = MixedIds();
  const std::set<std::string> listed = Selected(all, {});
  for (const auto& [id, is_listed] : all) {
    EXPECT_EQ(listed.contains(id), is_listed) << id;
    for (const size_t count : {1U, 2U, 5U}) {
      const IdRange range{api::AsText(id), count};
      EXPECT_EQ(FirstNames(Selected(all, range), range), FirstNames(listed, range)) << id;
    }
  }
}

TEST(IdRange, SelectsNoMoreThanThePageAndItsPredecessor) {
  ListedIds all;
  for (int i = 1000; i < 2000; ++i) all["group-" + std::to_string(i)] = true;
  EXPECT_EQ(Selected(all, {"group-1500", 2}),
            (std::set<std::string>{"group-1500", "group-1501", "group-1502"}));
}

}  // namespace
}  // namespace weir::coordinator
