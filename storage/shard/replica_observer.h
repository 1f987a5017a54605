// SPDX-License-Identifier: Apache-2.0
// Hears what happens to the replicas of one shard, on its strand. The events are those of
// partition::PartitionHooks.
#pragma once

#include "common/base/ids.h"

namespace weir::storage {

class ReplicaObserver {
 public:
  virtual ~ReplicaObserver() = default;

  virtual void Opened(const PartitionId& /*id*/) {}
  // It comes for every committed append, so it must be cheap.
  virtual void HighWatermarkRaised(const PartitionId& /*id*/, Offset /*high_watermark*/) {}
  virtual void HighWatermarkFell(const PartitionId& /*id*/) {}
  virtual void LeadershipChanged(const PartitionId& /*id*/) {}
  virtual void Closing(const PartitionId& /*id*/) {}
};

}  // namespace weir::storage
