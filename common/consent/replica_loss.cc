// SPDX-License-Identifier: Apache-2.0
#include "common/consent/replica_loss.h"

#include <algorithm>

#include "common/base/concat.h"

namespace weir::consent {

void ReplicaLoss::Count(const metadata::Partition& partition, size_t wanted) {
  // In the middle of a move, neither the joining nor the leaving replicas are settled ones.
  const size_t present =
      partition.replicas.size() - std::max(partition.adding.size(), partition.removing.size());
  if (wanted >= present) return;
  replicas_ += static_cast<int64_t>(present - wanted);
  ++partitions_;
  left_min_ = std::min(left_min_, wanted);
}

void ReplicaLoss::AddTo(Plan& plan, const metadata::Topic& topic) const {
  if (replicas_ == 0) return;
  plan.BindAtMost("replicas " + topic.id.ToBytes(), replicas_);
  plan.Add(Loss{.kind = kReplicas,
                .resource = "topics/" + topic.name,
                .count = replicas_,
                .description = Concat("deletes ", Counted(replicas_, "replica"), " of ", topic.name,
                                      " in ", Counted(partitions_, "partition"),
                                      ", and leaves a partition with ", left_min_)});
}

}  // namespace weir::consent
