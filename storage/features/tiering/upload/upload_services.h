// SPDX-License-Identifier: Apache-2.0
// What the tiered partitions that one shard leads have in common. One strand.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <string>

#include "common/base/backoff.h"
#include "common/base/error.h"
#include "common/base/ids.h"
#include "common/host/agreed_clock.h"
#include "common/host/host.h"
#include "common/host/recent_causes.h"
#include "common/metadata/image.h"
#include "storage/features/tiering/config.h"
#include "storage/features/tiering/core/keys.h"
#include "storage/features/tiering/status/status.h"
#include "storage/features/tiering/tasks/task_scope.h"
#include "storage/features/tiering/upload/committer.h"
#include "storage/features/tiering/upload/upload_budget.h"
#include "storage/partition/partition.h"

namespace weir::tier {

// Whatever it refers to outlives the uploader.
struct UploadEnvironment {
  host::Host host;
  const host::AgreedClock& clock;
  NodeId self;
  size_t shard_count = 1;
  std::function<const metadata::Image&()> image;
  // Null if the shard has no replica of it.
  std::function<partition::Partition*(const PartitionId&)> find;
  CallController call_controller;
  Status& status;
  TierConfig config;
};

class UploadServices {
 public:
  explicit UploadServices(UploadEnvironment environment);

  Instant Now() const { return env.host.clock.Now(); }
  PartitionKeys KeysOf(const PartitionId& id) const { return {env.image().bucket.origin, id}; }
  // Null unless this node leads it in `epoch`, with an open log.
  partition::Partition* Leader(const PartitionId& id, LeaderEpoch epoch) const;
  // For messages, such as "orders-3".
  std::string NameOf(const PartitionId& id) const;

  // Records a failure in `backoff`, and logs it unless the shard has logged one recently.
  void Failed(const PartitionId& id, Backoff<Error>& backoff, Error error);
  // While every request fails, all partitions back off together. Otherwise thousands of them would
  // keep the disks busy with objects that go nowhere.
  void BucketAnswered(const Result<void>& outcome);
  const std::optional<Error>& bucket_error() const { return bucket_.error(); }

  const UploadEnvironment env;
  // Why nothing may be written to the bucket.
  std::optional<Error> ban;
  // For data objects.
  UploadBudget memory;
  // Limits how many partitions write a manifest or read a timestamp at once. It is apart from
  // `memory` so that commits do not wait behind uploads.
  UploadBudget slots;
  Committer committer;
  TaskScope scope;

 private:
  Backoff<Error> bucket_;
  host::RecentCauses logged_;
};

}  // namespace weir::tier
