// SPDX-License-Identifier: Apache-2.0
// Samples this node's traffic, and serves the history of one node or of the cluster. One strand.
#pragma once

#include "common/host/deadline_timer.h"
#include "storage/features/statistics/core/traffic_history.h"
#include "storage/shard/shard_core.h"

namespace weir::statistics {

class HistoryService {
 public:
  // `core` outlives it.
  explicit HistoryService(const storage::ShardCore& core);

  // The first sample is taken some seconds later.
  void StartSampling();

  host::Task<Answer<admin::v1::GetHistoryResponse>> GetHistory(
      host::Caller caller, admin::v1::GetHistoryRequest request);
  host::Task<Answer<node::v1::GetSamplesResponse>> GetSamples(host::Caller caller,
                                                              node::v1::GetSamplesRequest request);

 private:
  host::Task<void> Sample();

  const storage::ShardCore& core_;
  TrafficHistory history_;
  host::DeadlineTimer timer_;
};

}  // namespace weir::statistics
