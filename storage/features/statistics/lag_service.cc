// SPDX-License-Identifier: Apache-2.0
#include "storage/features/statistics/lag_service.h"

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "common/access/grpc/rules/requirement.h"
#include "storage/features/statistics/describe_group.h"
#include "storage/internal_client/lookups.h"

namespace weir::statistics {
namespace {

static_assert(kLagPageSizeMax <= storage::TimestampLookup::kPositionsMax);

// The coordinator may have to wait for the leaders of the group's partitions.
constexpr Duration kCoordinatorTimeout = 3 * coordinator::Peers::kPatience;

}  // namespace

LagService::LagService(const storage::ShardCore& core, storage::TimestampLookup& timestamps)
    : core_(core), timestamps_(timestamps), timer_(core.host.strand, [this] { SampleAll(); }) {}

host::Task<Answer<admin::v1::GetGroupLagResponse>> LagService::GetGroupLag(
    host::Caller caller, admin::v1::GetGroupLagRequest request) {
  if (!request.name().starts_with(kGroupPrefix)) {
    co_return Refuse(ErrorCode::kInvalidRequest, "name must be groups/{group.id}");
  }
  const auto paging = ParseLagPaging(request);
  if (!paging) co_return std::unexpected(paging.error());
  CO_RETURN_IF_ERROR(storage::CheckHasMetadata(core_.image()));
  const std::string id = request.name().substr(kGroupPrefix.size());
  const auto group = co_await DescribeGroup(core_.peers, id, kCoordinatorTimeout);
  if (!group) co_return std::unexpected(group.error());
  Track(id, *group);

  const TopicFilter shows = [&](const std::string& topic) {
    return access::MayDescribe(*core_.access, caller, security::Resource::Topic(topic));
  };
  LagPage page = LagPageOf(*group, shows, *paging);
  co_await AddTimeLag(&page);
  AddHistory(id, shows, page.response);
  co_return std::move(page.response);
}

host::Task<void> LagService::AddTimeLag(LagPage* page) {
  std::vector<storage::TimestampLookup::Position> positions;
  std::map<storage::TimestampLookup::Position, admin::v1::GetGroupLagResponse::Partition*> lagging;
  size_t next = 0;
  for (auto& each : *page->response.mutable_partitions()) {
    const Offset offset = page->next_offsets[next++];
    const TopicId* topic = core_.image().topic_ids.Find(each.topic());
    if (each.lag() <= 0 || topic == nullptr) continue;
    positions.push_back({{*topic, PartitionIndex(each.partition())}, offset});
    lagging[positions.back()] = &each;
  }
  const auto found = co_await timestamps_.Find(std::move(positions));
  const WallTime now = core_.host.clock.WallNow();
  for (const auto& [position, at] : found) {
    const bool has_record = at.ms >= 0;
    lagging.at(position)->set_lag_ms(has_record ? std::max<int64_t>(0, now.ms - at.ms) : 0);
  }
}

void LagService::AddHistory(const std::string& id, const TopicFilter& shows,
                            admin::v1::GetGroupLagResponse& response) const {
  // A deleted topic has no name to authorize, so it is left out.
  auto shows_id = [&](const TopicId& topic_id) {
    const metadata::Topic* topic = core_.image().topics.Find(topic_id);
    return topic != nullptr && shows(topic->name);
  };
  for (const LagHistory::Point& point : history_.PointsOf(id, shows_id)) {
    admin::v1::GetGroupLagResponse::Point* out = response.add_history();
    out->set_time_ms(point.at.ms);
    out->set_lag(point.lag);
  }
  response.set_interval_ms(LagHistory::kInterval.count());
  response.set_now_ms(core_.host.clock.WallNow().ms);
}

void LagService::Track(const std::string& id, const admin::v1::Group& group) {
  if (history_.Track(id, core_.host.clock.Now())) Record(id, group);
  if (!std::exchange(is_sampling_, true)) SampleLater();
}

void LagService::Record(const std::string& id, const admin::v1::Group& group) {
  std::vector<LagHistory::TopicLag> lags;
  for (const auto& [name, lag] : LagByTopic(group)) {
    if (const TopicId* topic = core_.image().topic_ids.Find(name)) lags.push_back({*topic, lag});
  }
  history_.Record(id, core_.host.clock.WallNow(), lags);
}

void LagService::SampleLater() { timer_.Set(core_.host.clock.Now() + LagHistory::kInterval); }

void LagService::SampleAll() {
  const std::vector<std::string> ids = history_.GroupsToSample(core_.host.clock.Now());
  for (const std::string& id : ids) host::Spawn(Sample(id));
  is_sampling_ = !ids.empty();
  if (is_sampling_) SampleLater();
}

host::Task<void> LagService::Sample(std::string id) {
  const auto group = co_await DescribeGroup(core_.peers, id, kCoordinatorTimeout);
  if (group) {
    Record(id, *group);
  } else if (group.error().code == ErrorCode::kGroupIdNotFound) {
    history_.Forget(id);
  }
}

}  // namespace weir::statistics
