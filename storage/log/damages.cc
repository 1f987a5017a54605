// SPDX-License-Identifier: Apache-2.0
#include "storage/log/damages.h"

#include <algorithm>
#include <cstdint>
#include <utility>
#include <vector>

#include "common/base/concat.h"
#include "common/base/error.h"
#include "common/base/ids.h"
#include "storage/log/damage.h"

namespace weir::log {

Error ErrorOf(const Damage& damage) {
  return {Error::Kind::kCorrupt,
          Concat(damage.file, " is damaged at position ", damage.position, ", offsets ",
                 damage.from, " to ", damage.to - int64_t{1}, ": ", damage.what)};
}

bool Damages::Add(Damage damage) {
  if (damage.from >= damage.to) return false;
  const auto first = std::ranges::lower_bound(all_, damage.from, {}, &Damage::to);
  const auto last = std::ranges::upper_bound(all_, damage.to, {}, &Damage::from);
  if (first == last) {
    all_.insert(first, std::move(damage));
    return true;
  }
  if (first->from <= damage.from && damage.to <= first->to) return false;
  const Offset to = std::max(damage.to, (last - 1)->to);
  if (damage.from < first->from) *first = std::move(damage);
  first->to = to;
  all_.erase(first + 1, last);
  return true;
}

void Damages::Remove(Offset from, Offset to) {
  if (Find(from, to) == nullptr) return;
  for (const Damage& damage : std::exchange(all_, {})) {
    if (damage.from < from) all_.emplace_back(damage).to = std::min(damage.to, from);
    if (damage.to > to) all_.emplace_back(damage).from = std::max(damage.from, to);
  }
}

const Damage* Damages::Find(Offset from, Offset to) const {
  const auto found = std::ranges::upper_bound(all_, from, {}, &Damage::to);
  return from < to && found != all_.end() && found->from < to ? &*found : nullptr;
}

}  // namespace weir::log
