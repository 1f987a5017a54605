// SPDX-License-Identifier: Apache-2.0
// weir.admin.v1.Queues and weir.node.v1.NodeQueues. Each shard has an instance, on its strand.
#pragma once

#include <vector>

#include "common/host/network.h"
#include "storage/features/queues/queue_admin.h"
#include "storage/features/queues/queue_leader.h"
#include "storage/features/queues/queue_meter.h"
#include "storage/features/queues/queue_waker.h"
#include "storage/features/queues/redriver.h"

namespace weir::queues {

class QueueService {
 public:
  // Both outlive it.
  QueueService(const storage::ShardCore& core, share::SharePartitions* share_partitions);

  host::Methods ClientMethods();
  // `shards` are the services of the whole node, in the same order for each of them.
  host::Methods InternalMethods(const std::vector<QueueService*>& shards);

  QueueMeter& meter() { return meter_; }
  QueueWaker& waker() { return waker_; }

 private:
  const storage::ShardCore& core_;
  const storage::InternalClient client_;
  QueueAdmin admin_{core_, client_};
  QueueMeter meter_{core_};
  QueueLeader leader_;
  QueueWaker waker_;
  Redriver redriver_;
  const host::UnaryMethod redrive_;
};

}  // namespace weir::queues
