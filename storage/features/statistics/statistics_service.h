// SPDX-License-Identifier: Apache-2.0
// weir.admin.v1.Statistics and weir.node.v1.NodeStatistics, on the first shard's strand.
#pragma once

#include "common/host/network.h"
#include "storage/features/statistics/group_list_service.h"
#include "storage/features/statistics/history_service.h"
#include "storage/features/statistics/lag_service.h"
#include "storage/features/statistics/topic_list_service.h"
#include "storage/internal_client/timestamp_lookup.h"
#include "storage/shard/shard_core.h"

namespace weir::statistics {

class StatisticsService {
 public:
  explicit StatisticsService(const storage::ShardCore& core);

  void StartSampling() { history_.StartSampling(); }

  // For the network of the strand `here`; these two may be called there. The guard in front of the
  // methods checks the permissions for what a request names.
  host::Methods ClientMethods(host::Strand& here) const { return RelayedTo(here, client_methods_); }
  host::Methods InternalMethods(host::Strand& here) const {
    return RelayedTo(here, internal_methods_);
  }

 private:
  host::Methods RelayedTo(host::Strand& here, const host::Methods& methods) const;

  const storage::ShardCore& core_;
  HistoryService history_{core_};
  TopicListService topics_{core_};
  GroupListService groups_{core_};
  storage::TimestampLookup timestamps_{core_.peers};
  LagService lag_{core_, timestamps_};
  const host::Methods client_methods_;
  const host::Methods internal_methods_;
};

}  // namespace weir::statistics
