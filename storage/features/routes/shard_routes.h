// SPDX-License-Identifier: Apache-2.0
// The routes of one shard: each runs in the source partitions that the shard leads, while its
// topics exist and its owner has the rights. One strand.
#pragma once

#include <cstddef>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/metadata/image.h"
#include "common/metadata/route.h"
#include "proto/node/health.pb.h"
#include "storage/features/routes/assignment.h"
#include "storage/features/routes/match_budget.h"
#include "storage/features/routes/retries.h"
#include "storage/features/routes/route_reading.h"

namespace weir::route {

class ShardRoutes {
 public:
  // Records on their way to targets take about `memory_bytes` at most.
  ShardRoutes(ShardParts shard, storage::InternalClient client, size_t memory_bytes);
  ~ShardRoutes();

  // From any strand.
  host::Strand& strand() const { return shard_.host.strand; }

  // After the catalog and the access control have `after`.
  void Publish(const metadata::Image& before, const metadata::Image& after);
  // As in partition::PartitionHooks.
  void Opened(const PartitionId& id);
  void LeadershipChanged(const PartitionId& id);
  void Closing(const PartitionId& id);

  std::vector<node::v1::RouteProgress> ProgressOf(LogIndex route_created_in) const;
  std::vector<RouteReading> Readings() const;
  // Adds the routes that have been stuck for longer than a failover takes.
  void ReportStuck(node::v1::HealthReport& report) const;

 private:
  struct Entry;

  const metadata::Image& image() const { return shard_.peers->image(); }
  void Remove(const metadata::Route& route);
  void Refresh(Entry& entry);
  std::optional<Obstacle> WhyBlocked(const metadata::Route& route, const Entry& entry) const;
  // Starts or ends its router there.
  void Assign(Entry& entry, const PartitionId& source);
  void Compile(Entry& entry);
  void ForgetDeletedRoutes(const PartitionId& id);

  const ShardParts shard_;
  const storage::InternalClient client_;
  MatchBudget budget_;
  // By the metadata index at which each was created.
  std::map<LogIndex, std::unique_ptr<Entry>> routes_;
  Lifetime lifetime_;
};

}  // namespace weir::route
