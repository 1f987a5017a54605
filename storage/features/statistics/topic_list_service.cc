// SPDX-License-Identifier: Apache-2.0
#include "storage/features/statistics/topic_list_service.h"

#include <utility>
#include <vector>

#include "proto/admin/statistics.pb.h"
#include "proto/node/load.pb.h"
#include "storage/internal_client/lookups.h"

namespace weir::statistics {

TopicListService::TopicListService(const storage::ShardCore& core)
    : core_(core), survey_(core.host.clock, [this] { return SurveyNodes(); }) {}

host::Task<TopicListService::Survey> TopicListService::SurveyNodes() {
  std::set<NodeId> nodes;
  std::vector<host::Task<Answer<Bytes>>> calls;
  for (const auto& [id, node] : core_.image().nodes) {
    nodes.insert(id);
    if (!core_.peers->IsReachable(id)) continue;
    calls.push_back(core_.peers->AskForBytes(id, node::v1::Load::kGetLoad,
                                             edge::Encode(node::v1::GetLoadRequest()),
                                             coordinator::Peers::kPollPatience));
  }
  auto results = co_await host::All(std::move(calls));
  auto merge = [unavailable = std::move(nodes), results = std::move(results)]() mutable {
    std::vector<node::v1::GetLoadResponse> reports;
    for (const Answer<Bytes>& result : results) {
      node::v1::GetLoadResponse report;
      if (!result || !edge::Decode(*result, &report)) continue;
      unavailable.erase(NodeId(report.node_id()));
      reports.push_back(std::move(report));
    }
    return Survey{PartitionLoads(reports), std::move(unavailable)};
  };
  co_return co_await host::Computed(core_.host.work, std::move(merge));
}

host::Task<Answer<admin::v1::ListTopicStatisticsResponse>> TopicListService::List(
    host::Caller caller, admin::v1::ListTopicStatisticsRequest request) {
  const auto paging = ParseTopicPaging(request);
  if (!paging) co_return std::unexpected(paging.error());
  CO_RETURN_IF_ERROR(storage::CheckHasMetadata(core_.image()));
  const auto survey = co_await survey_.Get();
  const metadata::Image image = core_.image();
  const bool names_topic = !request.topic().empty();
  if (const auto topic = storage::FindTopic(image, request.topic()); names_topic && !topic) {
    co_return std::unexpected(topic.error());
  }
  access::ListingFilter filter(*core_.access, caller, admin::v1::Statistics::kListTopicStatistics,
                               security::Operation::kDescribe, security::ResourceType::kTopic);
  ListingKey key = ListingKey::Of(caller, request, image.index, survey);
  auto listing = last_listing_.Find(key);
  if (!listing) {
    auto select = [image, survey, request] { return SelectTopics(image, survey->loads, request); };
    std::vector<TopicRow> rows = co_await host::Computed(core_.host.work, std::move(select));
    std::erase_if(rows, [&](const TopicRow& row) { return !filter.Shows(row.name); });
    auto sort = [image, rows = std::move(rows), order = *paging]() mutable {
      return Listing{image, {std::move(rows), order}};
    };
    Listing sorted = co_await host::Computed(core_.host.work, std::move(sort));
    listing = last_listing_.Store(std::move(key), std::move(sorted));
  }
  admin::v1::ListTopicStatisticsResponse response = TopicPage(listing->topics, *paging);
  if (names_topic && !response.topics().empty()) {
    AddPartitionLoads(image, survey->loads, *response.mutable_topics(0));
  }
  if (const auto why = filter.WhyPartial(); why && !names_topic) MarkTotalsPartial(response, *why);
  if (const auto since = core_.partitions->cut_off_since()) {
    MarkStatesStale(response, core_.host.clock.Now() - *since);
  }
  for (const NodeId node : survey->unavailable_nodes) response.add_unavailable_nodes(node.value());
  co_return response;
}

}  // namespace weir::statistics
