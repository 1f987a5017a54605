// SPDX-License-Identifier: Apache-2.0
#include "storage/features/routes/progress.h"

#include <map>
#include <set>
#include <string>
#include <utility>

#include "storage/coordinator/lag_survey.h"
#include "storage/features/routes/methods.h"

namespace weir::route {
namespace {

using node::v1::RouteProgress;

host::Task<std::vector<RouteProgress>> AskLeader(coordinator::Peers* peers, NodeId leader,
                                                 node::v1::GetRouteProgressRequest request,
                                                 std::vector<int32_t> partitions) {
  const auto response = co_await peers->Ask(leader, node::v1::Routing::kGetRouteProgress, request);
  std::string reason = "the source partition has no leader";
  if (leader != kNoNode) {
    reason = "the source partition's leader, node " + std::to_string(leader.value()) +
             (response ? ", has not started the route yet"
                       : ", does not respond: " + response.error().message);
  }
  std::map<int32_t, const RouteProgress*> reported;
  if (response) {
    for (const RouteProgress& each : response->partitions()) reported[each.partition()] = &each;
  }
  std::vector<RouteProgress> progress;
  for (const int32_t partition : partitions) {
    if (const auto found = reported.find(partition); found != reported.end()) {
      progress.push_back(*found->second);
      continue;
    }
    RouteProgress& unknown = progress.emplace_back();
    unknown.set_partition(partition);
    unknown.set_position(-1);
    unknown.set_stuck_reason(reason);
  }
  co_return progress;
}

}  // namespace

host::Task<std::vector<RouteProgress>> CollectProgress(coordinator::Peers* peers,
                                                       metadata::Route route) {
  const metadata::Image image = peers->image();
  const metadata::Topic* source = image.TopicNamed(route.source);
  if (source == nullptr) co_return std::vector<RouteProgress>();
  std::map<NodeId, std::vector<int32_t>> by_leader;
  image.ForEachPartition(source->id, [&](const PartitionId& id, const metadata::Partition& each) {
    by_leader[each.leader].push_back(id.index.value());
  });
  node::v1::GetRouteProgressRequest request;
  request.set_route(route.name);
  request.set_route_created_in(route.created_in.value());
  std::vector<host::Task<std::vector<RouteProgress>>> calls;
  calls.reserve(by_leader.size());
  for (auto& [leader, partitions] : by_leader) {
    calls.push_back(AskLeader(peers, leader, request, std::move(partitions)));
  }
  std::vector<RouteProgress> all(static_cast<size_t>(image.PartitionCount(source->id)));
  auto responses = co_await host::All(std::move(calls));
  for (auto& of_leader : responses) {
    for (RouteProgress& each : of_leader) all.at(each.partition()) = std::move(each);
  }
  co_return all;
}

host::Task<std::vector<MeasuredProgress>> MeasureProgress(coordinator::Peers* peers,
                                                          metadata::Route route) {
  const metadata::Topic* source = peers->image().TopicNamed(route.source);
  const auto reader_of = [topic = source == nullptr ? TopicId()
                                                    : source->id](const RouteProgress& each) {
    return metrics::Reader{{topic, PartitionIndex(each.partition())}, Offset(each.position())};
  };
  const bool is_paused = route.is_paused;
  std::vector<RouteProgress> partitions = co_await CollectProgress(peers, std::move(route));
  std::set<metrics::Reader> readers;
  for (const RouteProgress& each : partitions) {
    if (each.position() >= 0) readers.insert(reader_of(each));
  }
  const metrics::LagSurvey survey = co_await coordinator::SurveyLag(peers, std::move(readers));
  std::vector<MeasuredProgress> measured;
  measured.reserve(partitions.size());
  for (RouteProgress& each : partitions) {
    const metrics::Reader reader = reader_of(each);
    const metrics::Lag lag = survey.LagOf(reader);
    // A paused route does not read, so it has not met the deletion yet.
    if (is_paused && lag.is_known()) {
      const int64_t deleted = survey.ranges.at(reader.partition).log_start - reader.next;
      each.mutable_counts()->set_expired(each.counts().expired() + std::max<int64_t>(deleted, 0));
    }
    measured.push_back({std::move(each), lag});
  }
  co_return measured;
}

}  // namespace weir::route
