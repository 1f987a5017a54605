// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/plan/object_names.h"

#include <glog/logging.h>

#include <algorithm>

#include "common/base/planted_bug.h"

namespace weir::tier {

ObjectId ObjectNames::Next(uint64_t nonce) { return {{epoch_, next_sequence_++}, nonce}; }

void ObjectNames::SkipTo(Serial committed_floor) {
  if (committed_floor.epoch != epoch_) return;
  next_sequence_ = std::max(next_sequence_, committed_floor.sequence);
}

Serial ObjectNames::Hold() { return *holds_.insert(next()); }

void ObjectNames::Release(Serial hold) {
  const auto found = holds_.find(hold);
  CHECK(found != holds_.end());
  holds_.erase(found);
}

Serial ObjectNames::Floor(const std::multiset<Serial>& committed) const {
  if (PLANTED_BUG("tier: the floor passes uploads in flight")) return next();
  const auto open = std::ranges::mismatch(holds_, committed).in1;
  return open == holds_.end() ? next() : *open;
}

void ObjectNames::AddGarbage() {
  garbage_end_ = next();
  ++garbage_count_;
}

int64_t ObjectNames::ReportOf(Serial floor) const {
  return floor >= garbage_end_ ? garbage_count_ : reported_count_;
}

void ObjectNames::Reported(int64_t report) { reported_count_ = std::max(reported_count_, report); }

}  // namespace weir::tier
