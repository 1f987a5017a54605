// SPDX-License-Identifier: Apache-2.0
#include "storage/features/statistics/group_list_service.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <utility>

#include "common/access/grpc/rules/requirement.h"
#include "common/api/caveats.h"
#include "common/metadata/internal_topics.h"
#include "proto/admin/coordinators.pb.h"
#include "proto/admin/statistics.pb.h"
#include "storage/coordinator/redrive_group.h"
#include "storage/features/statistics/describe_group.h"
#include "storage/internal_client/lookups.h"
#include "storage/internal_client/topic_readers.h"

namespace weir::statistics {
namespace {

using admin::v1::ListGroupStatisticsResponse;
using node::v1::FindConsumerGroupsResponse;

host::Task<Answer<std::vector<GroupRow>>> ListPartition(coordinator::Peers* peers, NodeId leader,
                                                        int32_t partition) {
  constexpr int kPageSize = 1000;
  admin::v1::ListGroupsRequest request;
  request.set_partition(partition);
  request.set_page_size(kPageSize);
  std::vector<GroupRow> rows;
  while (true) {
    const auto page = co_await peers->Ask(leader, admin::v1::Groups::kListGroups, request,
                                          coordinator::Peers::kPollPatience);
    if (!page) co_return std::unexpected(page.error());
    std::ranges::transform(page->groups(), std::back_inserter(rows), GroupRowOf);
    if (page->groups_size() < kPageSize) co_return rows;
    request.set_page_token(page->groups().rbegin()->name());
  }
}

// Coordinators list an id that is not UTF-8 with '?' for some bytes, and do not find it by that.
bool WasDeleted(const GroupRow& row, const Refusal& refusal) {
  return refusal.code == ErrorCode::kGroupIdNotFound && !row.id.contains('?');
}

}  // namespace

GroupListService::GroupListService(const storage::ShardCore& core)
    : core_(core), all_groups_(core.host.clock, [this] { return ListAllGroups(); }) {}

host::Task<GroupListService::AllGroups> GroupListService::ListAllGroups() {
  std::vector<host::Task<Answer<std::vector<GroupRow>>>> calls;
  for (const auto& [partition, leader] : storage::CoordinatorsIn(core_.image())) {
    calls.push_back(ListPartition(core_.peers, leader, partition.index.value()));
  }
  auto results = co_await host::All(std::move(calls));
  auto merge = [results = std::move(results)]() mutable {
    AllGroups all;
    for (size_t partition = 0; partition < results.size(); ++partition) {
      if (results[partition]) {
        std::ranges::move(*results[partition], std::back_inserter(all.rows));
      } else {
        all.unavailable_partitions.insert(static_cast<int32_t>(partition));
      }
    }
    std::erase_if(all.rows, [](const GroupRow& row) {
      return row.id.starts_with(coordinator::kRedriveGroupPrefix);
    });
    return all;
  };
  co_return co_await host::Computed(core_.host.work, std::move(merge));
}

host::Task<Answer<FindConsumerGroupsResponse>> GroupListService::FindConsumerGroups(
    host::Caller /*caller*/, node::v1::FindConsumerGroupsRequest request) {
  using States = std::map<int32_t, coordinator::group::State>;
  const auto topic = storage::FindTopic(core_.image(), request.topic());
  if (!topic) co_return std::unexpected(topic.error());
  // A copy of a state shares its contents, so a shard is held up only for a moment.
  auto copy_states = [partitions =
                          storage::CoordinatorsIn(core_.image())](const storage::ShardCore& shard) {
    States active;
    for (const auto& [id, leader] : partitions) {
      const auto* groups = shard.coordinators->FindGroups(id);
      if (groups != nullptr && groups->is_active()) active[id.index.value()] = groups->committed();
    }
    return active;
  };
  States states;
  for (auto awaited = co_await core_.ReadShards(copy_states); auto& some : awaited)
    states.merge(some);
  auto search = [states = std::move(states), wanted = *topic] {
    FindConsumerGroupsResponse response;
    for (const auto& [partition, state] : states) {
      response.add_partitions(partition);
      for (const std::string& id : GroupsReading(state, wanted)) response.add_group_ids(id);
    }
    return response;
  };
  co_return co_await host::Computed(core_.host.work, std::move(search));
}

host::Task<void> GroupListService::DescribePage(std::vector<const GroupRow*> page,
                                                std::string topic, TopicFilter shows,
                                                ListGroupStatisticsResponse* response) {
  std::vector<host::Task<Answer<admin::v1::Group>>> calls;
  calls.reserve(page.size());
  for (const GroupRow* row : page) {
    calls.push_back(DescribeGroup(core_.peers, row->id, coordinator::Peers::kPollPatience));
  }
  auto groups = co_await host::All(std::move(calls));
  const auto is_other = [&](const auto& each) { return !topic.empty() && each.topic() != topic; };
  for (size_t i = 0; i < page.size(); ++i) {
    if (groups[i]) {
      auto& positions = *groups[i]->mutable_positions();
      positions.erase(std::remove_if(positions.begin(), positions.end(), is_other),
                      positions.end());
      *response->add_groups() = Summarize(*groups[i], shows);
    } else if (WasDeleted(*page[i], groups[i].error())) {
      response->set_total_size(response->total_size() - 1);
    } else {
      *response->add_groups() = WithUnknownLag(*page[i]);
    }
  }
}

host::Task<Answer<ListGroupStatisticsResponse>> GroupListService::List(
    host::Caller caller, admin::v1::ListGroupStatisticsRequest request) {
  const auto paging = ParseGroupPaging(request);
  if (!paging) co_return std::unexpected(paging.error());
  CO_RETURN_IF_ERROR(storage::CheckHasMetadata(core_.image()));
  const bool names_topic = !request.topic().empty();
  storage::TopicReaders readers;
  if (names_topic) {
    const auto topic = storage::FindTopic(core_.image(), request.topic());
    if (!topic) co_return std::unexpected(topic.error());
    readers = co_await storage::FindReaders(core_.peers, request.topic());
  }
  const auto all = co_await all_groups_.Get();

  ListGroupStatisticsResponse response;
  access::ListingFilter filter(*core_.access, caller, admin::v1::Statistics::kListGroupStatistics,
                               security::Operation::kDescribe, security::ResourceType::kGroup);
  ListingKey key = ListingKey::Of(caller, request, core_.image().index, all);
  // A topic's readers are not part of the snapshot.
  auto rows = names_topic ? nullptr : last_listing_.Find(key);
  if (!rows) {
    std::vector<const GroupRow*> selected;
    for (const GroupRow& row : all->rows) {
      if (names_topic && !readers.ids.contains(row.id)) continue;
      if (Matches(row, request) && filter.Shows(row.id)) selected.push_back(&row);
    }
    auto sort = [all, selected = std::move(selected), whole = paging->Whole()]() mutable {
      return GroupPage(std::move(selected), whole);
    };
    auto sorted = co_await host::Computed(core_.host.work, std::move(sort));
    rows = last_listing_.Store(std::move(key), std::move(sorted));
  }
  if (const auto why = filter.WhyPartial()) {
    api::AddCaveat(response, "total_size", api::kPartial, *why);
  }
  std::set<int32_t> unavailable = all->unavailable_partitions;
  unavailable.merge(readers.unavailable_partitions);
  response.set_total_size(static_cast<int32_t>(rows->size()));
  response.set_unavailable_coordinator_count(static_cast<int32_t>(unavailable.size()));
  if (!unavailable.empty()) {
    api::AddCaveat(response, "total_size", api::kPartial, "A group coordinator did not respond.");
  }
  const TopicFilter shows = [&](const std::string& topic) {
    return access::MayDescribe(*core_.access, caller, security::Resource::Topic(topic));
  };
  co_await DescribePage(paging->PageOf(*rows), request.topic(), shows, &response);
  co_return response;
}

}  // namespace weir::statistics
