// SPDX-License-Identifier: Apache-2.0
// The ranges of one log that are known to be corrupt. A value.
#pragma once

#include <vector>

#include "common/base/error.h"
#include "common/base/ids.h"
#include "storage/log/damage.h"

namespace weir::log {

Error ErrorOf(const Damage& damage);

class Damages {
 public:
  // Invariant: they are in the order of offsets, and do not overlap.
  const std::vector<Damage>& all() const { return all_; }
  bool empty() const { return all_.empty(); }

  // Joins it with those that it touches. Returns false if all its offsets were known.
  bool Add(Damage damage);
  // The offsets in [from, to) are intact, or no longer in the log.
  void Remove(Offset from, Offset to);
  // The first one with any offset in [from, to), or null.
  const Damage* Find(Offset from, Offset to) const;

 private:
  std::vector<Damage> all_;
};

}  // namespace weir::log
