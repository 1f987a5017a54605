// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "common/api/caveats.h"
#include "proto/admin/routes.pb.h"
#include "storage/features/routes/admin/methods.h"
#include "storage/features/routes/progress.h"

namespace weir::route_admin {
namespace {

constexpr size_t kPageBytes = 1 << 20;
// Bounds the progress reports that one call holds at a time.
constexpr int64_t kPagePartitionsMax = 20'000;

void AddCounts(const node::v1::RouteCounts& counts, v1::RouteCounts& sum) {
  sum.set_matched(sum.matched() + counts.matched());
  sum.set_unmatched(sum.unmatched() + counts.unmatched());
  sum.set_invalid(sum.invalid() + counts.invalid());
  sum.set_rejected(sum.rejected() + counts.rejected());
  sum.set_expired(sum.expired() + counts.expired());
}

v1::Route DefinitionOf(const metadata::Route& route) {
  v1::Route out;
  out.set_name(std::string(kRouteCollection) + route.name);
  out.set_source(route.source);
  for (const metadata::RouteRule& rule : route.rules) {
    v1::RouteRule& added = *out.add_rules();
    added.set_pattern(rule.pattern);
    added.set_target(rule.target);
  }
  out.set_invalid_target(route.invalid_target);
  out.set_pattern_version(route.pattern_version);
  out.set_owner(route.owner.principal);
  out.set_create_time_ms(route.created_at.ms);
  out.set_state(route.is_paused ? v1::Route::STATE_PAUSED : v1::Route::STATE_RUNNING);
  return out;
}

void MarkStuck(const std::string& reason, const std::string& next_step, v1::Route& route) {
  if (reason.empty() || route.state() != v1::Route::STATE_RUNNING) return;
  route.set_state(v1::Route::STATE_STUCK);
  route.set_stuck_reason(reason);
  route.set_next_step(next_step);
}

void AddProgress(const std::vector<route::MeasuredProgress>& partitions, v1::Route& route) {
  v1::RouteCounts& counts = *route.mutable_counts();
  if (partitions.empty()) {
    api::AddCaveat(route, "lag", api::kUnknown, "The source topic does not exist.");
    MarkStuck("topic " + route.source() + " does not exist", "Create it, or delete the route",
              route);
  }
  for (const auto& [each, lag] : partitions) {
    route.set_lag(route.lag() + std::max<int64_t>(lag.records, 0));
    metrics::AddCaveatOf(lag, "lag", route);
    AddCounts(each.counts(), counts);
    if (each.position() < 0) {
      api::AddCaveat(route, "counts", api::kPartial,
                     "It leaves out the partitions whose leader is unavailable.");
    }
    if (!lag.is_known()) route.set_unknown_partition_count(route.unknown_partition_count() + 1);
    MarkStuck(each.stuck_reason(), each.next_step(), route);
  }
}

v1::RoutePartition PartitionOf(const route::MeasuredProgress& measured, bool is_paused) {
  const auto& [progress, lag] = measured;
  v1::RoutePartition out;
  out.set_partition(progress.partition());
  out.set_position(progress.position());
  out.set_lag(std::max<int64_t>(lag.records, 0));
  metrics::AddCaveatOf(lag, "lag", out);
  out.set_last_stable_offset(progress.position() + progress.lag());
  AddCounts(progress.counts(), *out.mutable_counts());
  if (is_paused) return out;
  out.set_stuck_reason(progress.stuck_reason());
  out.set_stuck_for_ms(progress.stuck_for_ms());
  out.set_held(progress.is_held());
  out.set_next_step(progress.next_step());
  return out;
}

// The routes of one page, without their progress. A page token is the last name of its page.
v1::ListRoutesResponse SelectPage(const RouteDirectory& routes, const host::Caller& caller,
                                  const v1::ListRoutesRequest& request) {
  const metadata::Image& image = routes.image();
  const int size = request.page_size() == 0 ? 100 : std::min(request.page_size(), 1000);
  access::ListingFilter filter(routes.access(), caller, admin::v1::Routes::kListRoutes,
                               security::Operation::kDescribe, security::ResourceType::kTopic);
  v1::ListRoutesResponse page;
  page.set_metadata_index(image.index.value());
  if (const auto why = filter.WhyPartial()) api::AddCaveat(page, "routes", api::kPartial, *why);
  size_t bytes = 0;
  int64_t partitions = 0;
  std::string last = request.page_token();
  for (auto at = image.routes.LowerBound(last); at != image.routes.end(); ++at) {
    const metadata::Route& route = at->second;
    if (route.name == last || !(IsOwner(caller, route) || filter.Shows(route.source))) continue;
    if (page.routes_size() == size || bytes >= kPageBytes || partitions >= kPagePartitionsMax) {
      page.set_next_page_token(last);
      break;
    }
    bytes += (*page.add_routes() = DefinitionOf(route)).ByteSizeLong();
    const metadata::Topic* source = image.TopicNamed(route.source);
    if (source != nullptr) partitions += image.PartitionCount(source->id);
    last = route.name;
  }
  return page;
}

}  // namespace

Call<v1::GetRouteResponse> GetRoute(RouteDirectory routes, host::Caller caller,
                                    v1::GetRouteRequest request) {
  std::ignore = co_await routes.CatchUp();
  const auto found = routes.Find(caller, admin::v1::Routes::kGetRoute, request.name());
  if (!found) co_return std::unexpected(found.error());
  v1::GetRouteResponse response;
  response.set_metadata_index(routes.image().index.value());
  *response.mutable_route() = DefinitionOf(*found);
  const auto partitions = co_await route::MeasureProgress(routes.peers(), *found);
  AddProgress(partitions, *response.mutable_route());
  for (const auto& each : partitions) {
    *response.add_partitions() = PartitionOf(each, found->is_paused);
  }
  co_return response;
}

Call<v1::ListRoutesResponse> ListRoutes(RouteDirectory routes, host::Caller caller,
                                        v1::ListRoutesRequest request) {
  if (request.page_size() < 0) {
    co_return Refuse(ErrorCode::kInvalidRequest, "page_size must be 0 to 1000");
  }
  std::ignore = co_await routes.CatchUp();
  if (routes.image().index == LogIndex(0)) {
    co_return Refuse(ErrorCode::kBrokerNotAvailable, "this node has no cluster metadata yet");
  }
  v1::ListRoutesResponse page = SelectPage(routes, caller, request);
  std::vector<host::Task<std::vector<route::MeasuredProgress>>> calls;
  std::vector<v1::Route*> asked;
  for (v1::Route& each : *page.mutable_routes()) {
    // host::All takes only tasks that wait for something.
    if (routes.image().TopicNamed(each.source()) == nullptr) {
      AddProgress({}, each);
      continue;
    }
    asked.push_back(&each);
    const metadata::Route& listed = *routes.image().routes.Find(*RouteIn(each.name()));
    calls.push_back(route::MeasureProgress(routes.peers(), listed));
  }
  const auto progress = co_await host::All(std::move(calls));
  for (size_t i = 0; i < asked.size(); ++i) AddProgress(progress[i], *asked[i]);
  co_return page;
}

}  // namespace weir::route_admin
