// SPDX-License-Identifier: Apache-2.0
// The replicas of one topic that a change deletes without replacing them. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <limits>

#include "common/consent/plan.h"
#include "common/metadata/image.h"

namespace weir::consent {

class ReplicaLoss {
 public:
  // `partition` is to have `wanted` replicas. It `is_corrupt` if one of them awaits a repair.
  void Count(const metadata::Partition& partition, size_t wanted, bool is_corrupt);
  // It adds nothing if no partition gets fewer replicas.
  void AddTo(Plan& plan, const metadata::Topic& topic) const;

 private:
  int64_t replicas_ = 0;
  int64_t partitions_ = 0;
  int64_t corrupt_partitions_ = 0;
  size_t left_min_ = std::numeric_limits<size_t>::max();
};

}  // namespace weir::consent
