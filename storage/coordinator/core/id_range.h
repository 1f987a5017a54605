// SPDX-License-Identifier: Apache-2.0
// Selects the groups or transactional ids for one page of a listing, at a cost that does not depend
// on how many there are. Pure.
#pragma once

#include <algorithm>
#include <cstddef>
#include <limits>
#include <set>
#include <string>

#include "common/text/utf8.h"

namespace weir::coordinator {

// The first `count` ids whose names follow `after`. An id is its own name, except that one which is
// not UTF-8 is listed with '?' for each byte that is not ASCII.
struct IdRange {
  std::string after;
  size_t count = std::numeric_limits<size_t>::max();

  // Adds the keys of a sorted map that are in the range, and possibly a few others. An entry counts
  // only if `is_listed(value)`.
  template <class Map, class IsListed>
  void Select(const Map& map, IsListed is_listed, std::set<std::string>& ids) const {
    std::string last;
    auto at = Seek(map, after);
    for (size_t left = count; left > 0 && at != map.end(); ++at) {
      if (!is_listed(at->second)) continue;
      last = *ids.insert(at->first).first;
      if (last != after && IsUtf8(last)) --left;
    }
    // A later id can have an earlier name only if it leaves ASCII before it differs from `last`.
    while (at != map.end()) {
      const std::string& id = at->first;
      const std::string shared(id.begin(), std::ranges::mismatch(id, last).in1);
      if (IsAscii(id.substr(0, shared.size() + 1))) {
        at = Seek(map, shared + '\x80');
        continue;
      }
      if (!IsUtf8(id) && is_listed(at->second)) ids.insert(id);
      ++at;
    }
  }

  template <class Map>
  void Select(const Map& map, std::set<std::string>& ids) const {
    Select(map, [](const auto& /*value*/) { return true; }, ids);
  }

 private:
  template <class Map>
  static auto Seek(const Map& map, const std::string& id) {
    if constexpr (requires { map.lower_bound(id); }) {
      return map.lower_bound(id);
    } else {
      return map.LowerBound(id);
    }
  }
};

}  // namespace weir::coordinator
