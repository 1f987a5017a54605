// SPDX-License-Identifier: Apache-2.0
// What the driver of a share partition and its parts work with. One strand.
#pragma once

#include <compare>
#include <cstdint>
#include <functional>
#include <string>

#include "common/host/host.h"
#include "storage/broker/kept_records.h"
#include "storage/broker/replicas/partitions.h"
#include "storage/coordinator/internal_topics.h"
#include "storage/coordinator/peers.h"
#include "storage/features/queues/share/core/share_partition.h"
#include "storage/features/queues/share/queue_memory.h"
#include "storage/internal_client/internal_client.h"

namespace weir::share {

// Of one shard. All that it names outlives the share partitions.
struct Environment {
  host::Host host;
  broker::KeptRecords& records;
  coordinator::Peers& peers;
  // It acts as the node, because the protocol adapters authorize consumers.
  storage::InternalClient client;
  coordinator::InternalTopics& internal_topics;
  coordinator::InternalTopics::AskControllers ask_controllers;
  QueueMemory memory;
  // As ShareWriter.load_number. One count serves all share partitions.
  int64_t last_load_number = 0;

  const metadata::Image& image() const { return peers.image(); }
  Now now() const { return {host.clock.Now(), host.clock.WallNow()}; }
};

struct ShareKey {
  PartitionId partition;
  std::string group;
  auto operator<=>(const ShareKey&) const = default;
};

// One share partition in one leader epoch of its partition. The parts of its driver share it.
struct Tenure {
  Environment& environment;
  const ShareKey key;
  const LeaderEpoch epoch;
  const std::string topic_name;
  metadata::ShareGroupConfig config;
  // Has the driver look at all its parts in a later turn of the strand.
  const std::function<void()> wake;

  // Null once the epoch has ended.
  partition::Partition* FindPartition() const {
    partition::Partition* found = environment.records.partitions().Find(key.partition);
    return found != nullptr && found->leading() == epoch ? found : nullptr;
  }

  // For messages.
  std::string Name() const {
    return "share group " + key.group + " in " + topic_name + "-" +
           std::to_string(key.partition.index.value());
  }
};

}  // namespace weir::share
