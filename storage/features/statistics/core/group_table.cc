// SPDX-License-Identifier: Apache-2.0
#include "storage/features/statistics/core/group_table.h"

#include <algorithm>
#include <array>
#include <set>
#include <utility>

#include "common/api/caveats.h"
#include "common/base/strings.h"
#include "storage/coordinator/group/consumer_protocol.h"

namespace weir::statistics {
namespace {

using Position = admin::v1::Group::Position;

constexpr std::array<std::string_view, 3> kGroupOrders = {"name", "state", "member_count"};
constexpr std::array<std::string_view, 2> kLagOrders = {"partition", "lag"};
constexpr std::array<std::string_view, 7> kStates = {
    "Empty",       "Stable",  "PreparingRebalance", "CompletingRebalance", "Assigning",
    "Reconciling", "NotReady"};
constexpr int32_t kLagPageSizeDefault = 50;
constexpr size_t kTopicsListedMax = 10;

int64_t AddLag(int64_t a, int64_t b) { return a < 0 || b < 0 ? kUnknownLag : a + b; }

int64_t TotalLag(const std::map<std::string, int64_t>& lags) {
  int64_t total = 0;
  for (const auto& [topic, lag] : lags) total = AddLag(total, lag);
  return total;
}

std::map<std::string, int64_t> ShownLags(const admin::v1::Group& group, const TopicFilter& shows) {
  std::map<std::string, int64_t> lags = LagByTopic(group);
  std::erase_if(lags, [&](const auto& each) { return !shows(each.first); });
  return lags;
}

// For a total over the topics in `shown`.
template <class Total>
void AddLagCaveats(const admin::v1::Group& group, const std::map<std::string, int64_t>& shown,
                   Total& total) {
  for (const Position& position : group.positions()) {
    if (shown.contains(position.topic())) {
      api::InheritCaveats(total, position, "lag");
    } else {
      api::AddCaveat(total, "lag", api::kPartial, api::kHiddenTopicsReason);
    }
  }
}

bool HasOffsetsIn(const coordinator::group::Offsets& offsets, const metadata::Topic& topic) {
  auto at = offsets.LowerBound({topic.name, coordinator::group::kSubscriptionIndex});
  for (; at != offsets.end() && at->first.topic == topic.name; ++at) {
    // An offset of a deleted topic does not count for a later one of the same name.
    if (at->second.topic.is_nil() || at->second.topic == topic.id) return true;
  }
  return false;
}

bool IsAssigned(const coordinator::group::Generation& generation, const metadata::Topic& topic) {
  if (generation.protocol_type != coordinator::group::kConsumerType) return false;
  return std::ranges::any_of(generation.members, [&](const auto& member) {
    const auto assignment = coordinator::group::ReadAssignment(member.second.assignment);
    if (!assignment) return false;
    const auto first = assignment->partitions.lower_bound({topic.name, 0});
    return first != assignment->partitions.end() && first->topic == topic.name;
  });
}

bool IsAssigned(const coordinator::group::Consumers& consumers, const metadata::Topic& topic) {
  const auto first = consumers.holders.LowerBound({topic.id, PartitionIndex(0)});
  return first != consumers.holders.end() && first->first.topic == topic.id;
}

bool IsRead(const coordinator::share::GroupState& shared, const metadata::Topic& topic) {
  const PartitionId first{topic.id, PartitionIndex(0)};
  auto at = shared.partitions.LowerBound(first);
  for (; at != shared.partitions.end() && at->first.topic == topic.id; ++at) {
    if (at->second.checkpoint && at->second.checkpoint->progress) return true;
  }
  return std::ranges::any_of(shared.assignments, [&](const auto& member) {
    const auto assigned = member.second.partitions.lower_bound(first);
    return assigned != member.second.partitions.end() && assigned->topic == topic.id;
  });
}

bool IsRead(const coordinator::streams::GroupState& application, const metadata::Topic& topic) {
  if (application.members.empty() || !application.topology.value) return false;
  return std::ranges::any_of(application.topology.value->subtopologies, [&](const auto& each) {
    return each.second.inputs().contains(topic.name);
  });
}

std::vector<const Position*> SortPositions(std::vector<const Position*> all, const Paging& paging) {
  auto name = [](const Position* each) {
    return std::pair(std::string_view(each->topic()), each->partition());
  };
  if (paging.field == "partition") return SortedPage(std::move(all), paging, name, name);
  return SortedPage(std::move(all), paging, [](const Position* each) { return each->lag(); }, name);
}

void PutPosition(const Position& position, admin::v1::GetGroupLagResponse::Partition* out) {
  out->set_topic(position.topic());
  out->set_partition(position.partition());
  out->set_committed(position.committed());
  out->set_high_watermark(position.high_watermark());
  out->set_lag(position.lag());
  out->set_lag_ms(position.lag() == 0 ? 0 : kUnknownLag);
  out->set_member_id(position.member_id());
  api::InheritCaveats(*out, position, "lag");
}

}  // namespace

GroupRow GroupRowOf(const admin::v1::Group& group) {
  std::string_view id = group.name();
  if (id.starts_with(kGroupPrefix)) id.remove_prefix(kGroupPrefix.size());
  return {std::string(id), group.protocol(), group.state(), group.member_count()};
}

Answer<Paging> ParseGroupPaging(const admin::v1::ListGroupStatisticsRequest& request) {
  auto is_requested = [&](std::string_view state) {
    return EqualsIgnoringCase(state, request.state());
  };
  if (!request.state().empty() && std::ranges::none_of(kStates, is_requested)) {
    std::string message = "state must be one of ";
    for (const std::string_view state : kStates) message += std::string(state) + ", ";
    return Refuse(ErrorCode::kInvalidRequest, message + "or left out");
  }
  return ParsePaging({kGroupOrders, kLagPageSizeDefault, kLagPageSizeMax}, request.order_by(),
                     request.skip(), request.page_size());
}

bool Matches(const GroupRow& row, const admin::v1::ListGroupStatisticsRequest& request) {
  return (request.state().empty() || EqualsIgnoringCase(row.state, request.state())) &&
         ContainsIgnoringCase(row.id, request.search());
}

std::vector<const GroupRow*> GroupPage(std::vector<const GroupRow*> rows, const Paging& paging) {
  auto name = [](const GroupRow* row) { return std::string_view(row->id); };
  auto by = [&](auto key) { return SortedPage(std::move(rows), paging, key, name); };
  if (paging.field == "name") return by(name);
  if (paging.field == "state") {
    return by([](const GroupRow* row) { return std::string_view(row->state); });
  }
  return by([](const GroupRow* row) { return row->member_count; });
}

std::vector<std::string> GroupsReading(const coordinator::group::State& state,
                                       const metadata::Topic& topic) {
  std::set<std::string> ids;
  for (const auto& [id, offsets] : state.offsets) {
    if (HasOffsetsIn(offsets, topic)) ids.insert(id);
  }
  for (const auto& [id, generation] : state.classic) {
    if (!ids.contains(id) && IsAssigned(generation, topic)) ids.insert(id);
  }
  for (const auto& [id, consumers] : state.consumers) {
    if (IsAssigned(consumers, topic)) ids.insert(id);
  }
  for (const auto& [id, shared] : state.shares) {
    if (shared.exists() && IsRead(shared, topic)) ids.insert(id);
  }
  for (const auto& [id, application] : state.streams) {
    if (IsRead(application, topic)) ids.insert(id);
  }
  return {ids.begin(), ids.end()};
}

std::map<std::string, int64_t> LagByTopic(const admin::v1::Group& group) {
  std::map<std::string, int64_t> lags;
  for (const Position& position : group.positions()) {
    int64_t& lag = lags[position.topic()];
    lag = AddLag(lag, position.lag());
  }
  return lags;
}

admin::v1::GroupStatistics WithUnknownLag(const GroupRow& row) {
  admin::v1::GroupStatistics out;
  out.set_group(row.id);
  out.set_protocol(row.protocol);
  out.set_state(row.state);
  out.set_member_count(row.member_count);
  out.set_lag(kUnknownLag);
  api::AddCaveat(out, "lag", api::kUnknown, "The group's coordinator did not respond.");
  return out;
}

admin::v1::GroupStatistics Summarize(const admin::v1::Group& group, const TopicFilter& shows) {
  admin::v1::GroupStatistics out = WithUnknownLag(GroupRowOf(group));
  const std::map<std::string, int64_t> lags = ShownLags(group, shows);
  for (const auto& [topic, lag] : lags) {
    if (std::cmp_less(out.topics_size(), kTopicsListedMax)) out.add_topics(topic);
  }
  out.set_topic_count(static_cast<int32_t>(lags.size()));
  out.set_lag(TotalLag(lags));
  out.clear_caveats();
  AddLagCaveats(group, lags, out);
  return out;
}

Answer<Paging> ParseLagPaging(const admin::v1::GetGroupLagRequest& request) {
  return ParsePaging({kLagOrders, kLagPageSizeDefault, kLagPageSizeMax}, request.order_by(),
                     request.skip(), request.page_size());
}

LagPage LagPageOf(const admin::v1::Group& group, const TopicFilter& shows, const Paging& paging) {
  const std::map<std::string, int64_t> lags = ShownLags(group, shows);
  std::vector<const Position*> shown;
  for (const Position& position : group.positions()) {
    if (lags.contains(position.topic())) shown.push_back(&position);
  }
  LagPage page;
  page.response.set_total_size(static_cast<int32_t>(shown.size()));
  page.response.set_lag(TotalLag(lags));
  AddLagCaveats(group, lags, page.response);
  for (const auto& [topic, lag] : lags) page.response.add_topics(topic);
  for (const Position* position : SortPositions(std::move(shown), paging)) {
    PutPosition(*position, page.response.add_partitions());
    page.next_offsets.emplace_back(std::max(position->committed(), position->log_start()));
  }
  return page;
}

}  // namespace weir::statistics
