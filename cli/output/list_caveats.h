// SPDX-License-Identifier: Apache-2.0
// Says why a whole list may be incomplete. It writes to standard error, because programs read the
// list as an array, which has no place for caveats.
#pragma once

#include <iostream>
#include <set>
#include <string>

namespace weir::cli {

template <class Response>
void NoteCaveatsOf(const Response& list) {
  std::set<std::string> reasons;
  for (const auto& caveat : list.caveats()) reasons.insert(caveat.reason());
  for (const std::string& reason : reasons) std::cerr << "weir: note: " << reason << '\n';
}

}  // namespace weir::cli
