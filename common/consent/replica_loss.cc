// SPDX-License-Identifier: Apache-2.0
#include "common/consent/replica_loss.h"

#include <algorithm>
#include <string>
#include <utility>

#include "common/base/concat.h"

namespace weir::consent {

void ReplicaLoss::Count(const metadata::Partition& partition, size_t wanted, bool is_corrupt) {
  // In the middle of a move, neither the joining nor the leaving replicas are settled ones.
  const size_t present =
      partition.replicas.size() - std::max(partition.adding.size(), partition.removing.size());
  if (wanted >= present) return;
  replicas_ += static_cast<int64_t>(present - wanted);
  ++partitions_;
  if (is_corrupt) ++corrupt_partitions_;
  left_min_ = std::min(left_min_, wanted);
}

void ReplicaLoss::AddTo(Plan& plan, const metadata::Topic& topic) const {
  if (replicas_ == 0) return;
  plan.BindAtMost("replicas " + topic.id.ToBytes(), replicas_);
  std::string description =
      Concat("deletes ", Counted(replicas_, "replica"), " of ", topic.name, " in ",
             Counted(partitions_, "partition"), ", and leaves a partition with ", left_min_);
  if (corrupt_partitions_ > 0) {
    plan.BindAtMost("corrupt " + topic.id.ToBytes(), corrupt_partitions_);
    description += Concat("; that may be the last intact copy of records that are corrupt in ",
                          Counted(corrupt_partitions_, "partition"));
  }
  plan.Add(Loss{.kind = kReplicas,
                .resource = "topics/" + topic.name,
                .count = replicas_,
                .description = std::move(description)});
}

}  // namespace weir::consent
