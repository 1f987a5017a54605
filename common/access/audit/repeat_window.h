// SPDX-License-Identifier: Apache-2.0
// Folds repeated audit entries. An entry's first occurrence is due at once; its repeats are due as
// one count when its window ends. Bounded. Pure.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <vector>

#include "common/access/audit/audit_entry.h"
#include "common/base/time.h"

namespace weir::access {

struct FoldedEntry {
  AuditEntry entry;
  int64_t count = 0;
  WallTime last_at;
};

class RepeatWindow {
 public:
  static constexpr Duration kLength = std::chrono::seconds(60);
  // Of new entries between two calls of TakeDue, and of entries whose repeats are folded.
  static constexpr size_t kEntriesMax = 2048;

  enum class Added : uint8_t { kNew, kRepeat, kFull };

  Added Add(const AuditEntry& entry, WallTime at);
  // With Instant::Never(), everything.
  std::vector<FoldedEntry> TakeDue(Instant now);
  bool empty() const { return fresh_.empty() && written_.empty(); }

 private:
  struct Tally {
    int64_t count = 0;
    WallTime last_at;
    Instant window_end;
  };

  std::map<AuditEntry, Tally> fresh_;
  std::map<AuditEntry, Tally> written_;
};

}  // namespace weir::access
