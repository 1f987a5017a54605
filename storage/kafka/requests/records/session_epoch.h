// SPDX-License-Identifier: Apache-2.0
// How the epochs of fetch sessions and share sessions advance.
#pragma once

#include <cstdint>
#include <limits>

namespace weir::kafka {

// It wraps to 1, because 0 opens a session and -1 closes it.
inline int32_t SessionEpochAfter(int32_t epoch) {
  return epoch == std::numeric_limits<int32_t>::max() ? 1 : epoch + 1;
}

}  // namespace weir::kafka
