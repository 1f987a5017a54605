// SPDX-License-Identifier: Apache-2.0
// Reads the objects that the metadata references, verifies their checksums, and records those that
// are missing, corrupt or unreadable in the status. It holds at most two objects. One strand.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>

#include "common/host/host.h"
#include "common/host/task.h"
#include "common/metadata/image.h"
#include "storage/features/tiering/maintenance/partition_sweep.h"
#include "storage/features/tiering/status/status.h"
#include "storage/features/tiering/tasks/task_scope.h"

namespace weir::tier {

// How the maintenance reads the cluster's metadata.
struct MetadataSource {
  std::function<const metadata::Image&()> image;
  // Completes when `image` has all that the controller had committed at the time of the call.
  std::function<void(Callback<void(Result<void>)>)> catch_up;
};

class RemoteScrubber {
 public:
  // Of a scrub on demand, unless the background rate is higher.
  static constexpr uint64_t kOnDemandBytesPerSecond = 64 << 20;

  // `status` has a MaintenanceStatus for as long as the scrubber exists.
  RemoteScrubber(host::Host host, MetadataSource metadata, Status& status,
                 std::function<void()> after_scrub_on_demand);

  // Starts a background scrub, unless a scrub is running or the last one of all topics began less
  // than `interval` ago.
  void StartIfDue(Duration interval);
  // Replaces a running scrub with one of `topic`, or of all topics.
  void StartOnDemand(std::optional<TopicId> topic);

  // Verifies a range soon, apart from a running scrub.
  void Inspect(const ScrubRange& range);
  // So that an object that was repaired or has expired leaves the status.
  void InspectDamaged();

 private:
  void Start(std::optional<TopicId> topic, bool is_on_demand);
  host::Task<void> ScrubAll(TaskScope& scope, std::optional<TopicId> topic, bool is_on_demand);
  host::Task<void> InspectAll();
  ScrubStatus& progress() { return status_.maintenance->scrub; }

  const host::Host host_;
  const MetadataSource metadata_;
  Status& status_;
  const std::function<void()> after_scrub_on_demand_;
  std::optional<Instant> started_at_;
  std::set<ScrubRange> suspects_;
  bool is_inspecting_ = false;
  std::unique_ptr<TaskScope> scrub_scope_;
  TaskScope inspection_scope_;
};

}  // namespace weir::tier
