// SPDX-License-Identifier: Apache-2.0
// weir.admin.v1.Queues and weir.node.v1.NodeQueues. Each shard has an instance, on its strand.
#pragma once

#include <vector>

#include "common/access/quota/client_quotas.h"
#include "common/host/network.h"
#include "storage/features/queues/queue_admin.h"
#include "storage/features/queues/queue_leader.h"
#include "storage/features/queues/queue_meter.h"
#include "storage/features/queues/queue_waker.h"
#include "storage/features/queues/redriver.h"

namespace weir::queues {

class QueueService {
 public:
  // Of this shard. They outlive the service.
  struct Parts {
    broker::Records* records = nullptr;
    share::SharePartitions* share_partitions = nullptr;
    coordinator::Coordinators* coordinators = nullptr;
    const storage::InternalClient* client = nullptr;
  };

  QueueService(statistics::Sources sources, const Parts& parts);

  host::Methods ClientMethods();
  // `shards` are the services of the whole node, in the same order for each of them.
  host::Methods InternalMethods(const std::vector<QueueService*>& shards);

  QueueMeter& meter() { return meter_; }
  QueueWaker& waker() { return waker_; }

 private:
  const statistics::Sources sources_;
  const storage::InternalClient client_;
  QueueAdmin admin_{sources_, client_};
  QueueMeter meter_{sources_};
  QueueLeader leader_;
  QueueWaker waker_;
  Redriver redriver_;
  const host::UnaryMethod redrive_;
};

}  // namespace weir::queues
