// SPDX-License-Identifier: Apache-2.0
#include "storage/features/statistics/statistics_service.h"

#include <utility>
#include <variant>

#include "common/edge/serve.h"
#include "common/host/relay.h"
#include "proto/admin/statistics.pb.h"
#include "proto/node/statistics.pb.h"

namespace weir::statistics {

StatisticsService::StatisticsService(const storage::ShardCore& core)
    : core_(core),
      client_methods_{
          edge::Serve(admin::v1::Statistics::kGetHistory, &history_, &HistoryService::GetHistory),
          edge::Serve(admin::v1::Statistics::kListTopicStatistics, &topics_,
                      &TopicListService::List),
          edge::Serve(admin::v1::Statistics::kListGroupStatistics, &groups_,
                      &GroupListService::List),
          edge::Serve(admin::v1::Statistics::kGetGroupLag, &lag_, &LagService::GetGroupLag)},
      internal_methods_{edge::Serve(node::v1::NodeStatistics::kGetSamples, &history_,
                                    &HistoryService::GetSamples),
                        edge::Serve(node::v1::NodeStatistics::kFindConsumerGroups, &groups_,
                                    &GroupListService::FindConsumerGroups)} {}

host::Methods StatisticsService::RelayedTo(host::Strand& here, const host::Methods& methods) const {
  if (&here == &core_.host.strand) return methods;
  host::Methods relayed;
  for (const auto& [name, method] : methods) {
    relayed[name] = host::ServedOn(core_.host.strand, here, &std::get<host::UnaryMethod>(method));
  }
  return relayed;
}

}  // namespace weir::statistics
