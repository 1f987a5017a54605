// SPDX-License-Identifier: Apache-2.0
// Asks the source's brokers in turn who leads the mirrored partitions. A leader that is cut off
// from its cluster does not learn that it was replaced, and goes on telling the mirror that there
// is nothing new. So only another broker can confirm it. One strand.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "common/base/callback.h"
#include "common/base/ids.h"
#include "common/base/time.h"
#include "common/host/deadline_timer.h"
#include "common/host/endpoint.h"
#include "storage/features/mirroring/copy/broker_fetcher.h"
#include "storage/features/mirroring/copy/copied_partition.h"
#include "storage/kafka/client/client.h"

namespace weir::mirror {

class LeaderCheck {
 public:
  using Partitions = std::map<PartitionId, std::shared_ptr<CopiedPartition>>;

  // The arguments outlive it.
  LeaderCheck(FetchParts* parts, const Partitions* partitions);

  // After that it runs by itself, for as long as a partition is being copied.
  void RunSoon() { timer_.Set(not_before_); }

 private:
  void Run();
  void Ask(NodeId broker, const host::Endpoint& address, std::vector<std::string> topics);
  void Hear(NodeId broker, const host::Endpoint& address, WallTime asked_at,
            const kafka::client::ClusterMetadata& heard);

  FetchParts* parts_;
  const Partitions* partitions_;
  NodeId last_asked_ = kNoNode;
  std::set<NodeId> awaited_;
  Instant not_before_;
  host::DeadlineTimer timer_;
  Lifetime lifetime_;
};

}  // namespace weir::mirror
