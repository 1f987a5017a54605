// SPDX-License-Identifier: Apache-2.0
// Tells the active controller what only this shard can see of the cluster's health. It sends
// nothing while there is nothing to report. One strand.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "common/host/deadline_timer.h"
#include "common/host/host.h"
#include "proto/node/health.pb.h"
#include "storage/broker/catalog.h"
#include "storage/broker/replicas/partitions.h"
#include "storage/coordinator/stable_offset_monitor.h"
#include "storage/kafka/connection/clients.h"
#include "storage/kafka/requests/topics/missing_topics.h"
#include "storage/partition/healer.h"
#include "storage/shard/feature_list.h"
#include "storage/shard/shard_directories.h"
#include "storage/shard/stall_detector.h"

namespace weir::storage {

class HealthReporter {
 public:
  // All that is named outlives the reporter.
  struct Sources {
    NodeId node;
    size_t shard;
    const broker::Catalog& catalog;
    const broker::Partitions& partitions;
    const partition::Healer& healer;
    const ShardDirectories& directories;
    const coordinator::StableOffsetMonitor& stable_offsets;
    kafka::MissingTopics& missing_topics;
    const FeatureList& features;
    // Null until the shard accepts clients.
    const std::shared_ptr<kafka::Clients>& clients;
  };
  using AskControllers = std::function<void(std::string method, Bytes request, host::Reply reply)>;

  HealthReporter(host::Host host, Sources sources, AskControllers ask);

  // The controller may be another one, which has no report yet.
  void SessionRenewed();
  using DescriptorShortage = node::v1::HealthReport::DescriptorShortage;
  void SetDescriptorShortage(std::optional<DescriptorShortage> shortage) {
    descriptor_shortage_ = std::move(shortage);
  }
  using UnreachedListener = node::v1::HealthReport::UnreachedListener;
  // Nothing withdraws the report about that listener.
  void SetUnreached(const std::string& listener, std::optional<UnreachedListener> unreached);

 private:
  void AddStalledPartitions(node::v1::HealthReport& report);
  void Tick();
  void TickLater();
  // The entries, without who reports them.
  node::v1::HealthReport Collect();

  host::Host host_;
  const Sources sources_;
  const AskControllers ask_;
  std::optional<DescriptorShortage> descriptor_shortage_;
  std::map<std::string, UnreachedListener> unreached_listeners_;
  StallDetector stalls_;
  // The replica after which the next look for new stalls begins.
  std::optional<PartitionId> last_sampled_;
  // The entries of the last report, serialized.
  std::string sent_;
  Instant repeat_at_;
  host::DeadlineTimer timer_;
  Lifetime lifetime_;
};

}  // namespace weir::storage
