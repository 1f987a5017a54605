// SPDX-License-Identifier: Apache-2.0
// Copies the partitions of one mirror that one shard leads. It keeps the source's metadata, and
// gives each partition to the fetcher of its leader there. One strand.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "common/host/deadline_timer.h"
#include "storage/features/mirroring/copy/broker_fetcher.h"
#include "storage/features/mirroring/copy/copied_partition.h"
#include "storage/features/mirroring/copy/finding_queue.h"
#include "storage/features/mirroring/copy/leader_check.h"

namespace weir::mirror {

class Copier {
 public:
  Copier(const storage::ShardCore& core, const metadata::Mirror& mirror,
         std::shared_ptr<FetchMemory> memory);
  ~Copier();
  Copier(const Copier&) = delete;
  Copier& operator=(const Copier&) = delete;

  const Link& link() const { return link_; }

  // Adds the partition, or tells it that its leadership or metadata has changed.
  void Lead(const PartitionId& id);
  void Drop(const PartitionId& id);
  // The same mirror has changed.
  void Redefine(const metadata::Mirror& before, const metadata::Mirror& after);
  void HighWatermarkRaised(const PartitionId& id, Offset high_watermark);
  void Tick();

  // This shard's part of the node's throttle. 0: no limit.
  void SetThrottle(int64_t bytes_per_second);
  int64_t fetched_bytes() const { return parts_.fetched_bytes; }
  // Those that have got batches in the last seconds, or lack some.
  int64_t BusyPartitionCount() const;
  std::vector<admin::v1::MirrorProblem> Problems() const;
  // Without `topics`, of all.
  void AddStatus(const std::set<TopicId>& topics, node::v1::ReadCopiesResponse& response) const;

 private:
  host::Task<void> FollowMetadata();
  void Refresh();
  void RouteSoon();
  void Route();

  Link link_;
  FindingQueue findings_;
  FetchParts parts_;
  std::map<PartitionId, std::shared_ptr<CopiedPartition>> partitions_;
  std::map<host::Endpoint, std::unique_ptr<BrokerFetcher>> fetchers_;
  LeaderCheck leader_check_{&parts_, &partitions_};
  // The copies, each with its source's topic id, for which that metadata was requested. For a later
  // copy of the same name it is too old, and would say that the topic is gone.
  std::set<std::pair<TopicId, Uuid>> described_;
  // Why the source's metadata could not be read last time.
  std::optional<Refusal> metadata_error_;
  bool wants_metadata_ = true;
  bool is_route_due_ = false;
  host::DeadlineTimer route_timer_;
  Alarm alarm_;
  Lifetime lifetime_;
};

}  // namespace weir::mirror
