// SPDX-License-Identifier: Apache-2.0
// A feature's memory budget, which a flag sets and which shrinks with the others to fit
// --memory_mib.
#pragma once

#include <cstdint>

namespace weir::storage {

struct MemoryFlag {
  // Without dashes. Null for an overhead of background work, which only --memory_mib changes.
  const char* name = nullptr;
  int64_t mib = 0;
  // A feature that is off takes nothing from the others.
  bool is_used = true;
  // Receives the budget that it gets, if it is used.
  int64_t* bytes = nullptr;
};

}  // namespace weir::storage
