// SPDX-License-Identifier: Apache-2.0
#include "storage/features/queues/queue_meter.h"

#include <optional>
#include <set>
#include <utility>

#include "common/edge/serve.h"
#include "common/host/sleep.h"
#include "common/metadata/internal_topics.h"
#include "storage/coordinator/lag_survey.h"
#include "storage/features/queues/calls.h"
#include "storage/internal_client/lookups.h"
#include "storage/partition/proto_ids.h"

namespace weir::queues {
namespace {

using Timestamps = std::map<storage::TimestampLookup::Position, WallTime>;

void PutMembers(const coordinator::share::GroupState& state, admin::v1::Queue& out) {
  for (const auto& [id, subscription] : state.members) {
    admin::v1::Queue::Member& member = *out.add_members();
    member.set_id(api::AsText(id));
    member.set_client_id(api::AsText(subscription.client.id));
    member.set_host(api::AsText(subscription.client.host));
    const auto& assigned = coordinator::group::At(state.assignments, id).partitions;
    member.set_partition_count(static_cast<int32_t>(assigned.size()));
  }
}

admin::v1::Queue QueueOf(const StoredQueue& queue, const LeaderReports& reports, WallTime now,
                         bool wants_details) {
  admin::v1::Queue out;
  out.set_name(std::string(kQueuePrefix) + api::AsText(queue.group));
  out.set_member_count(static_cast<int32_t>(queue.state.members.size()));
  for (const StoredPartition& each : queue.partitions) {
    if (each.id.index == PartitionIndex(0)) out.add_topics()->set_topic(each.topic);
    admin::v1::Backlog backlog = BacklogOf(queue, each, reports, now);
    AddBacklog(backlog, *out.mutable_topics()->rbegin()->mutable_backlog());
    if (!wants_details) continue;
    const auto range = reports.lags.ranges.find(each.id);
    admin::v1::Queue::Partition& partition = *out.add_partitions();
    partition.set_topic(each.topic);
    partition.set_partition(each.id.index.value());
    partition.set_start_offset(each.progress ? each.progress->start_offset.value() : kUnknown);
    partition.set_high_watermark(
        range == reports.lags.ranges.end() ? kUnknown : range->second.high_watermark.value());
    *partition.mutable_backlog() = std::move(backlog);
  }
  if (wants_details) PutMembers(queue.state, out);
  return out;
}

// host::All needs each of its tasks to suspend, which a lookup in the cache does not.
host::Task<Timestamps> FindTimestamps(host::Strand* strand, storage::TimestampLookup* lookup,
                                      std::vector<storage::TimestampLookup::Position> positions) {
  co_await host::Yield(*strand);
  co_return co_await lookup->Find(std::move(positions));
}

}  // namespace

host::Methods QueueMeter::Methods() {
  return {edge::Serve(node::v1::NodeQueues::kListShareGroups, this, &QueueMeter::ListShareGroups),
          edge::Serve(node::v1::NodeQueues::kMeasureQueues, this, &QueueMeter::MeasureQueues)};
}

host::Task<std::map<int32_t, coordinator::share::State>> QueueMeter::CopyStates() {
  using States = std::map<int32_t, coordinator::share::State>;
  // A copy of a state shares its contents, so a shard is held up only for a moment.
  auto copy = [partitions = storage::CoordinatorsIn(core_.image())](const storage::ShardCore& at) {
    States active;
    for (const auto& [id, leader] : partitions) {
      const auto* groups = at.coordinators->FindGroups(id);
      if (groups == nullptr || !groups->is_active()) continue;
      active[id.index.value()] = groups->committed().shares;
    }
    return active;
  };
  States states;
  for (auto awaited = co_await core_.ReadShards(copy); auto& some : awaited) states.merge(some);
  co_return states;
}

host::Task<Answer<node::v1::ListShareGroupsResponse>> QueueMeter::ListShareGroups(
    host::Caller /*caller*/, node::v1::ListShareGroupsRequest /*request*/) {
  const auto states = co_await CopyStates();
  node::v1::ListShareGroupsResponse response;
  for (const auto& [index, state] : states) {
    response.add_partitions(index);
    for (const auto& [id, group] : state) {
      if (group.exists()) response.add_group_ids(id);
    }
  }
  co_return response;
}

host::Task<Answer<node::v1::MeasureQueuesResponse>> QueueMeter::MeasureQueues(
    host::Caller /*caller*/, node::v1::MeasureQueuesRequest request) {
  const auto states = co_await CopyStates();
  Groups groups;
  for (const std::string& id : request.group_ids()) {
    const auto partition = metadata::HomeOf(core_.image(), metadata::kOffsetsTopic, id);
    const auto state = partition ? states.find(partition->index.value()) : states.end();
    if (state == states.end()) {
      co_return Refuse(ErrorCode::kNotCoordinator,
                       "the queue's coordinator is changing; try again");
    }
    if (const auto* group = coordinator::share::FindGroup(state->second, id)) groups[id] = *group;
  }
  auto queues = co_await Measure(std::move(groups), request.wants_details(),
                                 coordinator::Peers::kPollPatience);
  node::v1::MeasureQueuesResponse response;
  for (admin::v1::Queue& queue : queues) {
    queue.set_coordinator(core_.peers->self().value());
    *response.add_queues() = std::move(queue);
  }
  co_return response;
}

host::Task<std::vector<admin::v1::Queue>> QueueMeter::MeasureAll(Duration timeout) {
  Groups groups;
  for (const auto awaited = co_await CopyStates(); const auto& [index, state] : awaited) {
    for (const auto& [id, group] : state) {
      if (group.exists()) groups.emplace(id, group);
    }
  }
  co_return co_await Measure(std::move(groups), /*wants_details=*/false, timeout);
}

host::Task<std::vector<admin::v1::Queue>> QueueMeter::Measure(Groups groups, bool wants_details,
                                                              Duration timeout) {
  if (groups.empty()) co_return std::vector<admin::v1::Queue>();
  std::vector<StoredQueue> stored;
  auto read = [&, image = core_.image()] {
    std::set<metrics::Reader> all;
    for (const auto& [id, state] : groups) {
      stored.push_back(StoredQueueOf(image, id, state));
      for (const StoredPartition& each : stored.back().partitions)
        all.insert(ReaderOf(stored.back(), each));
    }
    return all;
  };
  std::set<metrics::Reader> readers = co_await host::Computed(core_.host.work, std::move(read));
  // The later steps leave out the leaders that did not respond to the first.
  LeaderReports reports;
  reports.lags = co_await coordinator::SurveyLag(core_.peers, std::move(readers), timeout);
  co_await AddViews(stored, timeout, reports);
  co_await AddTimestamps(stored, reports);
  const WallTime now = core_.host.clock.WallNow();
  co_return co_await host::Computed(core_.host.work, [&] {
    std::vector<admin::v1::Queue> queues;
    queues.reserve(stored.size());
    for (const StoredQueue& each : stored) {
      queues.push_back(QueueOf(each, reports, now, wants_details));
    }
    return queues;
  });
}

host::Task<void> QueueMeter::AddViews(const std::vector<StoredQueue>& queues, Duration timeout,
                                      LeaderReports& reports) {
  node::v1::GetLeaderViewsRequest request;
  for (const StoredQueue& queue : queues) request.add_group_ids(queue.group);
  std::map<NodeId, node::v1::GetLeaderViewsRequest> requests;
  std::map<NodeId, std::vector<PartitionId>> led;
  for (const auto& [id, range] : reports.lags.ranges) led[core_.peers->LeaderOf(id)].push_back(id);
  for (const auto& [leader, partitions] : led) requests[leader] = request;
  const auto responses =
      co_await core_.peers->AskEach(node::v1::NodeQueues::kGetLeaderViews, requests, timeout);
  for (const auto& [leader, response] : responses) {
    if (!response) continue;
    reports.viewed.insert(led[leader].begin(), led[leader].end());
    for (const auto& view : response->views()) {
      const PartitionId id = partition::IdOf(view).value_or(PartitionId());
      reports.views[{view.group_id(), id}] = view.backlog();
    }
  }
}

host::Task<void> QueueMeter::AddTimestamps(const std::vector<StoredQueue>& queues,
                                           LeaderReports& reports) {
  std::vector<std::vector<storage::TimestampLookup::Position>> requests;
  for (const StoredQueue& queue : queues) {
    for (const StoredPartition& each : queue.partitions) {
      const std::optional<Offset> oldest = OldestOffsetOf(queue, each, reports);
      if (!oldest) continue;
      if (requests.empty() ||
          std::ssize(requests.back()) == storage::TimestampLookup::kPositionsMax) {
        requests.emplace_back();
      }
      requests.back().push_back({each.id, *oldest});
    }
  }
  std::vector<host::Task<Timestamps>> lookups;
  lookups.reserve(requests.size());
  for (auto& positions : requests) {
    lookups.push_back(FindTimestamps(&core_.host.strand, &timestamps_, std::move(positions)));
  }
  for (const auto awaited = co_await host::All(std::move(lookups));
       const Timestamps& found : awaited) {
    for (const auto& [position, at] : found) {
      reports.timestamps[{position.partition, position.offset}] =
          at == storage::TimestampLookup::kNoRecord ? std::nullopt : std::optional(at);
    }
  }
}

}  // namespace weir::queues
