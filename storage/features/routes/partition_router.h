// SPDX-License-Identifier: Apache-2.0
// Runs one route in one source partition for as long as this node leads it. It takes the checkpoint
// over from the previous leader, keeps it up to date, and lets the pipeline run only under a
// checkpoint that is stored. One strand.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "common/host/deadline_timer.h"
#include "storage/features/routes/checkpoint_client.h"
#include "storage/features/routes/pipeline.h"

namespace weir::route {

// What the partitions of a route on one shard have in common.
struct RouteStatus {
  // Null until it is compiled.
  std::shared_ptr<const Plan> plan;
  // Empty while one of them does not exist.
  std::vector<Target> targets;
  // They have other partition counts than the restored route's predecessor had.
  bool differs_from_predecessor = false;
  bool is_paused = false;
  // Its patterns have the first version.
  bool may_accept_all_json = false;
  // As metadata::SchemaContextOf.
  std::string schema_context;
  std::map<PartitionId, metadata::RouteSkip> skips;
  // A missing topic, or missing rights.
  std::optional<Obstacle> obstacle;
  // Of this shard, since the process started.
  Counts totals;
};

class PartitionRouter {
 public:
  // `status` outlives it. The route begins with `first` unless a checkpoint is stored.
  PartitionRouter(Assignment assignment, RouteStatus& status, Checkpoint first);

  // To be called when the status has changed.
  void Review();

  LeaderEpoch epoch() const { return assignment_.epoch; }
  node::v1::RouteProgress Progress() const;

 private:
  using Versioned = CheckpointClient::Versioned;
  // Of the checkpoint's leader epoch, producer and layouts.
  enum class Durability : uint8_t { kUnsent, kSent, kStored };

  // False if it must be called again, because the bucket has yet to send the end of an epoch.
  bool TakeOverFrom(const Versioned& loaded, partition::Partition& source);
  void UpdateSchemaView(Pipeline& pipeline, Offset unread);
  void StartOrStop(Pipeline& pipeline);
  void CreatePipeline(Offset earlier_end);
  void RestartAfterLoss(Offset position);
  void Save(Pipeline& pipeline);
  void Saved(const Versioned& proposed, Versioned stored);
  void Progressed(const Counts& counts);
  std::optional<Obstacle> FindObstacle() const;

  const Assignment assignment_;
  RouteStatus& status_;
  const Checkpoint first_;
  CheckpointClient client_;
  // Another leader's, until this node's metadata is as new as that leader's was.
  std::optional<Versioned> loaded_;
  Retries takeover_;
  // The one with which the pipeline runs.
  std::optional<metadata::RouteSkip> skip_;
  // Null until the checkpoint is taken over.
  std::unique_ptr<Pipeline> pipeline_;
  Checkpoint checkpoint_;
  int64_t version_ = 0;
  Durability durability_ = Durability::kUnsent;
  Counts counts_;
  Instant next_save_;
  host::DeadlineTimer timer_;
};

}  // namespace weir::route
