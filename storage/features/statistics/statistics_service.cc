// SPDX-License-Identifier: Apache-2.0
#include "storage/features/statistics/statistics_service.h"

#include <utility>
#include <variant>

#include "common/host/relay.h"
#include "proto/admin/statistics.pb.h"
#include "proto/node/statistics.pb.h"

namespace weir::statistics {

StatisticsService::StatisticsService(Sources sources)
    : sources_(std::move(sources)),
      client_methods_{
          {admin::v1::Statistics::kGetHistory, MethodOf(&history_, &HistoryService::GetHistory)},
          {admin::v1::Statistics::kListTopicStatistics,
           MethodOf(&topics_, &TopicListService::List)},
          {admin::v1::Statistics::kListGroupStatistics,
           MethodOf(&groups_, &GroupListService::List)},
          {admin::v1::Statistics::kGetGroupLag, MethodOf(&lag_, &LagService::GetGroupLag)}},
      internal_methods_{
          {node::v1::NodeStatistics::kGetSamples, MethodOf(&history_, &HistoryService::GetSamples)},
          {node::v1::NodeStatistics::kFindConsumerGroups,
           MethodOf(&groups_, &GroupListService::FindConsumerGroups)},
          {node::v1::NodeStatistics::kFindTimestamps,
           MethodOf(&timestamps_, &TimestampLookup::FindTimestamps)}} {}

host::Methods StatisticsService::RelayedTo(host::Strand& here, const host::Methods& methods) const {
  if (&here == &sources_.host.strand) return methods;
  host::Methods relayed;
  for (const auto& [name, method] : methods) {
    relayed[name] =
        host::ServedOn(sources_.host.strand, here, &std::get<host::UnaryMethod>(method));
  }
  return relayed;
}

}  // namespace weir::statistics
