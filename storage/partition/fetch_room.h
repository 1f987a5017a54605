// SPDX-License-Identifier: Apache-2.0
// Where a fetch gets the memory that it reads into. Held for as long as the fetch waits or reads.
#pragma once

#include <cstddef>
#include <optional>

#include "common/base/callback.h"

namespace weir::partition {

class FetchRoom {
 public:
  virtual ~FetchRoom() = default;
  // How many bytes may be read now: `least` or more, in the place of what was granted before.
  // Nothing: there is no room, and `granted` hears later how many, unless this has gone by then.
  virtual std::optional<size_t> Ask(size_t least, Callback<void(size_t)> granted) = 0;
  // Returns what was granted, before a wait.
  virtual void Release() {}
};

}  // namespace weir::partition
