// SPDX-License-Identifier: Apache-2.0
#include "storage/features/statistics/statistics_service.h"

#include <utility>
#include <variant>

#include "common/host/relay.h"

namespace weir::statistics {

StatisticsService::StatisticsService(Sources sources)
    : sources_(std::move(sources)),
      client_methods_{
          {"/weir.admin.v1.Statistics/GetHistory",
           MethodOf(&history_, &HistoryService::GetHistory)},
          {kListTopicsMethod, MethodOf(&topics_, &TopicListService::List)},
          {kListGroupsMethod, MethodOf(&groups_, &GroupListService::List)},
          {"/weir.admin.v1.Statistics/GetGroupLag", MethodOf(&lag_, &LagService::GetGroupLag)}},
      internal_methods_{
          {kGetSamplesMethod, MethodOf(&history_, &HistoryService::GetSamples)},
          {kFindConsumerGroupsMethod, MethodOf(&groups_, &GroupListService::FindConsumerGroups)},
          {kFindTimestampsMethod, MethodOf(&timestamps_, &TimestampLookup::FindTimestamps)}} {}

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
