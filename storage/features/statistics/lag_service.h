// SPDX-License-Identifier: Apache-2.0
// Serves a group's lag, and goes on sampling the groups that were requested. While there are none
// it does nothing. One strand.
#pragma once

#include <string>

#include "common/host/deadline_timer.h"
#include "storage/features/statistics/core/group_table.h"
#include "storage/features/statistics/core/lag_history.h"
#include "storage/internal_client/timestamp_lookup.h"
#include "storage/shard/shard_core.h"

namespace weir::statistics {

class LagService {
 public:
  // Both outlive it.
  LagService(const storage::ShardCore& core, storage::TimestampLookup& timestamps);

  host::Task<Answer<admin::v1::GetGroupLagResponse>> GetGroupLag(
      host::Caller caller, admin::v1::GetGroupLagRequest request);

 private:
  void Track(const std::string& id, const admin::v1::Group& group);
  void Record(const std::string& id, const admin::v1::Group& group);
  void SampleLater();
  void SampleAll();
  host::Task<void> Sample(std::string id);
  host::Task<void> AddTimeLag(LagPage* page);
  void AddHistory(const std::string& id, const TopicFilter& shows,
                  admin::v1::GetGroupLagResponse& response) const;

  const storage::ShardCore& core_;
  storage::TimestampLookup& timestamps_;
  LagHistory history_;
  bool is_sampling_ = false;
  host::DeadlineTimer timer_;
};

}  // namespace weir::statistics
