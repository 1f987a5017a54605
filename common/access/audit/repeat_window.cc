// SPDX-License-Identifier: Apache-2.0
#include "common/access/audit/repeat_window.h"

#include <algorithm>
#include <utility>

namespace weir::access {

RepeatWindow::Added RepeatWindow::Add(const AuditEntry& entry, WallTime at) {
  for (auto* entries : {&written_, &fresh_}) {
    const auto known = entries->find(entry);
    if (known == entries->end()) continue;
    ++known->second.count;
    known->second.last_at = at;
    return Added::kRepeat;
  }
  if (fresh_.size() >= kEntriesMax) return Added::kFull;
  fresh_.emplace(entry, Tally{.count = 1, .last_at = at});
  return Added::kNew;
}

std::vector<FoldedEntry> RepeatWindow::TakeDue(Instant now) {
  std::vector<FoldedEntry> due;
  std::erase_if(written_, [&](const auto& each) {
    const auto& [entry, tally] = each;
    if (tally.window_end > now) return false;
    if (tally.count > 0) due.push_back({entry, tally.count, tally.last_at});
    return true;
  });
  for (const auto& [entry, tally] : std::exchange(fresh_, {})) {
    due.push_back({entry, tally.count, tally.last_at});
    if (now != Instant::Never() && written_.size() < kEntriesMax) {
      written_.emplace(entry, Tally{.window_end = now + kLength});
    }
  }
  std::ranges::sort(due, {}, &FoldedEntry::last_at);
  return due;
}

}  // namespace weir::access
