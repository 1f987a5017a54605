// SPDX-License-Identifier: Apache-2.0
#include "storage/coordinator/group/membership.h"

#include <algorithm>
#include <map>
#include <string_view>

namespace weir::coordinator::group {

std::optional<std::string> ElectProtocol(const std::vector<const std::vector<Protocol>*>& members) {
  std::map<std::string_view, size_t> known_to_first;
  for (size_t i = 0; i < members.size(); ++i) {
    for (const Protocol& protocol : *members[i]) {
      size_t& count = known_to_first[protocol.name];
      if (count == i) ++count;
    }
  }
  auto is_shared = [&](const Protocol& each) {
    return known_to_first[each.name] == members.size();
  };
  std::map<std::string, size_t> votes;
  for (const auto* protocols : members) {
    const auto first = std::ranges::find_if(*protocols, is_shared);
    if (first != protocols->end()) ++votes[first->name];
  }
  if (votes.empty()) return std::nullopt;
  return std::ranges::max_element(votes, {}, [](const auto& each) { return each.second; })->first;
}

}  // namespace weir::coordinator::group
