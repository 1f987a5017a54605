// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "common/base/concat.h"
#include "common/base/planted_bug.h"
#include "common/codec/crc32c.h"
#include "common/consent/plan.h"
#include "common/host/sleep.h"
#include "common/metadata/route_records.h"
#include "common/security/sasl/principal.h"
#include "proto/admin/routes.pb.h"
#include "storage/features/routes/admin/methods.h"
#include "storage/features/routes/core/plan.h"
#include "storage/features/routes/progress.h"

namespace weir::route_admin {
namespace {

using node::v1::ChangeRouteRequest;

// For the leaders of a topic that was just created, or during a failover.
constexpr Duration kLeaderWait = std::chrono::seconds(2);
constexpr Duration kLeaderRetryDelay = std::chrono::milliseconds(50);

template <class Response, class Request>
Call<Response> Submit(const RouteDirectory& routes, const Request& request,
                      ChangeRouteRequest change, Response response = {}) {
  change.set_request_id(request.request_id());
  change.set_validate_only(request.validate_only());
  change.set_request_fingerprint(
      codec::Crc32c(request.SerializeAsString(), codec::Crc32c(request.GetTypeName())));
  const auto index = co_await routes.Change(std::move(change));
  if (!index) co_return std::unexpected(index.error());
  response.set_metadata_index(index->value());
  co_return response;
}

// The last stable offset of each partition, so that an open transaction is copied whole.
Call<std::vector<Offset>> FindEnds(const storage::InternalClient& client,
                                   storage::Selection source) {
  const Instant deadline = client.host().clock.Now() + kLeaderWait;
  auto found = co_await client.AskOffsets(source, std::nullopt);
  while (!found.unavailable().empty() && client.host().clock.Now() < deadline) {
    co_await host::Sleep(client.host(), kLeaderRetryDelay);
    found = co_await client.AskOffsets(source, std::nullopt);
  }
  if (!found.unavailable().empty()) {
    co_return Refuse(ErrorCode::kLeaderNotAvailable,
                     "the route cannot start at the end of partition " +
                         std::to_string(found.unavailable(0).partition()) +
                         " of its source: " + found.unavailable(0).message());
  }
  std::vector<Offset> ends;
  for (const auto& each : found.partitions()) {
    ends.emplace_back(each.offsets().last_stable_offset());
  }
  co_return ends;
}

std::vector<LeaderEpoch> LeaderEpochsOf(const metadata::Image& image, const TopicId& topic) {
  std::vector<LeaderEpoch> epochs;
  image.ForEachPartition(topic, [&](const PartitionId&, const metadata::Partition& partition) {
    epochs.push_back(partition.leader_epoch);
  });
  return epochs;
}

// The log start offset of each partition, so that what was deleted earlier does not count as
// expired. 0 for one without a leader.
host::Task<std::vector<Offset>> FindStarts(const storage::InternalClient& client,
                                           storage::Selection source) {
  const auto found = co_await client.AskOffsets(source, std::nullopt);
  std::vector<Offset> starts;
  for (const auto& each : found.partitions()) {
    const auto index = static_cast<size_t>(each.offsets().partition());
    starts.resize(std::max(starts.size(), index + 1));
    starts[index] = Offset(each.offsets().log_start_offset());
  }
  co_return starts;
}

Answer<metadata::RouteOwner> OwnerOf(const host::Caller& caller) {
  const security::Identity& identity = access::IdentityOf(caller);
  if (identity.method == security::LoginMethod::kDelegationToken) {
    return Refuse(ErrorCode::kPolicyViolation,
                  "a route would outlive the delegation token; log in as its owner instead");
  }
  return metadata::RouteOwner{.principal = identity.principal,
                              .groups = identity.groups,
                              .host = std::string(access::HostOf(caller)),
                              .user_created_at = identity.user_created_at};
}

metadata::Route RouteOf(std::string name, metadata::RouteOwner owner,
                        const v1::CreateRouteRequest& request) {
  metadata::Route route{.name = std::move(name),
                        .source = request.source(),
                        .invalid_target = request.invalid_target(),
                        .owner = std::move(owner)};
  for (const auto& rule : request.rules()) route.rules.push_back({rule.pattern(), rule.target()});
  return route;
}

Answer<void> AuthorizeChange(const RouteDirectory& routes, const host::Caller& caller,
                             rpc::MethodName method, const metadata::Route& route) {
  if (IsOwner(caller, route)) return {};
  return routes.access().Authorize(caller, method, security::Operation::kAlter,
                                   security::Resource::Topic(route.source));
}

Answer<metadata::RouteOwner> CallerAsOwner(const RouteDirectory& routes, const host::Caller& caller,
                                           const metadata::Route& route) {
  const auto needs = [&](security::Operation operation, const std::string& topic) {
    return routes.access().Authorize(caller, v1::Routes::kSetRouteOwner, operation,
                                     security::Resource::Topic(topic));
  };
  Answer<void> allowed = AuthorizeChange(routes, caller, v1::Routes::kSetRouteOwner, route);
  if (allowed) allowed = needs(security::Operation::kRead, route.source);
  for (const std::string& target : route::TargetNames(route)) {
    if (allowed) allowed = needs(security::Operation::kWrite, target);
  }
  if (!allowed) return std::unexpected(allowed.error());
  return OwnerOf(caller);
}

// Whoever may alter the cluster can give itself every right, so it gains nothing by this.
Answer<metadata::RouteOwner> UserAsOwner(const RouteDirectory& routes, const host::Caller& caller,
                                         const std::string& user) {
  const auto allowed =
      routes.access().Authorize(caller, v1::Routes::kSetRouteOwner, security::Operation::kAlter,
                                security::Resource::Cluster());
  if (!allowed) return std::unexpected(allowed.error());
  const auto principal = security::UserPrincipal(user);
  if (!principal) return Refuse(ErrorCode::kInvalidRequest, principal.error().message);
  const security::User* known = routes.image().security.users.Find(user);
  return metadata::RouteOwner{
      .principal = *principal,
      .host = std::string(access::HostOf(caller)),
      .user_created_at = known != nullptr ? known->created_at : LogIndex(0)};
}

// The range must be what its caller has seen, so that nobody skips records unawares.
Answer<metadata::RouteSkip> SkipOf(const v1::SkipRouteRecordsRequest::Range& range,
                                   const metadata::Route& route, const TopicId& source,
                                   const std::vector<node::v1::RouteProgress>& partitions) {
  const std::string partition = "partition " + std::to_string(range.partition());
  if (range.partition() < 0 || range.partition() >= std::ssize(partitions)) {
    return Refuse(ErrorCode::kInvalidRequest, "topic " + route.source + " has no " + partition);
  }
  const node::v1::RouteProgress& progress = partitions[range.partition()];
  const metadata::RouteSkip skip{.source = {source, PartitionIndex(range.partition())},
                                 .end = Offset(range.end_offset()),
                                 .leader_epoch = LeaderEpoch(progress.leader_epoch())};
  if (!progress.is_held() || progress.position() != range.start_offset()) {
    // The request is repeated, and the route has gone on meanwhile.
    for (const metadata::RouteSkip& stored : route.skips) {
      if (stored.source == skip.source && stored.end == skip.end) return stored;
    }
    return Refuse(ErrorCode::kInvalidRequest,
                  "the route is not held at offset " + std::to_string(range.start_offset()) +
                      " of " + partition + "; see weir route describe " + route.name);
  }
  const int64_t last = progress.position() + progress.lag();
  if (range.end_offset() > range.start_offset() && range.end_offset() <= last) return skip;
  return Refuse(ErrorCode::kInvalidRequest, "the end offset in " + partition + " must be " +
                                                std::to_string(range.start_offset() + 1) + " to " +
                                                std::to_string(last));
}

// The controller responds to a repeated request as it did to the first.
Answer<v1::Effect> Settle(const RouteDirectory& routes, const std::string& request_id,
                          const consent::Plan& plan) {
  const auto id = RequestId::FromBytes(request_id);
  const bool is_repeated = id && routes.image().requests.Find(*id) != nullptr;
  return is_repeated && !plan.is_preview() ? v1::Effect() : plan.Settle();
}

Call<v1::Effect> PlanDeletion(const RouteDirectory& routes, v1::DeleteRouteRequest request,
                              metadata::Route route) {
  auto plan = consent::Plan::For(request, consent::Destroys::kByName);
  if (!plan) co_return std::unexpected(plan.error());
  int64_t lag = 0;
  bool is_lag_known = true;
  if (plan->is_preview()) {
    for (const auto awaited = co_await route::MeasureProgress(routes.peers(), route);
         const auto& each : awaited) {
      lag += std::max<int64_t>(each.lag.records, 0);
      is_lag_known = is_lag_known && each.lag.is_known();
    }
  }
  lag = plan->Pin("lag", lag);
  plan->Bind("route", route.created_in.value());
  plan->Add(consent::Loss{
      .kind = consent::kOffsets,
      .resource = request.name(),
      .description = Concat("deletes route ", route.name, " with its position in ", route.source)});
  if (plan->Pin("lag is known", is_lag_known ? 1 : 0) == 0) {
    plan->Add(consent::Loss{.kind = consent::kSkippedRecords,
                            .resource = request.name(),
                            .description = Concat("leaves an unknown number of records of ",
                                                  route.source, " unrouted")});
  } else if (lag > 0) {
    plan->Add(consent::Loss{.kind = consent::kSkippedRecords,
                            .resource = request.name(),
                            .count = lag,
                            .description = Concat("leaves up to ", consent::Counted(lag, "record"),
                                                  " of ", route.source, " unrouted")});
  }
  co_return Settle(routes, request.request_id(), *plan);
}

Answer<v1::Effect> PlanSkip(const RouteDirectory& routes,
                            const v1::SkipRouteRecordsRequest& request,
                            const metadata::Route& route, const TopicId& source) {
  auto plan = consent::Plan::For(request, consent::Destroys::kByName);
  if (!plan) return std::unexpected(plan.error());
  int64_t count = 0;
  for (const auto& range : request.ranges()) count += range.end_offset() - range.start_offset();
  plan->Bind("route", route.created_in.value());
  plan->Bind("source", source.ToBytes());
  // Only the first record of each range is known to hold the route.
  plan->Add(consent::Loss{
      .kind = consent::kSkippedRecords,
      .resource = request.name(),
      .count = count,
      .description = Concat("makes route ", route.name, " never copy ",
                            count > request.ranges_size() ? "up to " : "",
                            consent::Counted(count, "record"), " of ", route.source)});
  return Settle(routes, request.request_id(), *plan);
}

using ChangeField = ChangeRouteRequest::Existing* (ChangeRouteRequest::*)();

template <class Response, class Request>
Call<Response> ChangeExisting(RouteDirectory routes, host::Caller caller, Request request,
                              rpc::MethodName method, ChangeField field) {
  const auto name = RouteIn(request.name());
  if (!name) co_return std::unexpected(name.error());
  const auto caught_up = co_await routes.CatchUp();
  if (!caught_up) co_return std::unexpected(caught_up.error());
  const auto route = routes.Find(caller, method, request.name());
  if (!route && route.error().code != ErrorCode::kResourceNotFound) {
    co_return std::unexpected(route.error());
  }
  if (route) {
    const auto allowed = AuthorizeChange(routes, caller, method, *route);
    if (!allowed) co_return std::unexpected(allowed.error());
  }
  // Without created_in the controller changes nothing, but it recognizes a repeated deletion.
  ChangeRouteRequest change;
  ChangeRouteRequest::Existing& existing = *(change.*field)();
  existing.set_name(*name);
  if (route) existing.set_created_in(route->created_in.value());
  Response response;
  if constexpr (requires { response.effect(); }) {
    Answer<v1::Effect> effect;
    if (route) effect = co_await PlanDeletion(routes, request, *route);
    if (!effect) co_return std::unexpected(effect.error());
    *response.mutable_effect() = *effect;
  }
  co_return co_await Submit(routes, request, std::move(change), std::move(response));
}

}  // namespace

Call<v1::CreateRouteResponse> CreateRoute(RouteDirectory routes, host::Caller caller,
                                          v1::CreateRouteRequest request) {
  const auto name = RouteIn(request.name());
  if (!name) co_return std::unexpected(name.error());
  const auto caught_up = co_await routes.CatchUp();
  if (!caught_up) co_return std::unexpected(caught_up.error());
  const auto owner = request.owner_user().empty()
                         ? OwnerOf(caller)
                         : UserAsOwner(routes, caller, request.owner_user());
  if (!owner) co_return std::unexpected(owner.error());
  metadata::Route route = RouteOf(*name, *owner, request);
  // The controller explains a source that does not exist.
  const auto source = routes.client().Select("topics/" + request.source(), {});
  if (source) route.source_id = source->topic;
  if (source && !request.from_beginning()) {
    // Taken first, they are no later than the epochs of the leaders that respond.
    route.start_epochs = LeaderEpochsOf(routes.client().image(), source->topic);
    auto ends = co_await FindEnds(routes.client(), *source);
    if (!ends) co_return std::unexpected(ends.error());
    route.start_offsets = *std::move(ends);
  } else if (source && !PLANTED_BUG("route: what expired before it existed is counted")) {
    route.start_offsets = co_await FindStarts(routes.client(), *source);
  }
  ChangeRouteRequest change;
  *change.mutable_create() = metadata::ToRecord(route).route();
  co_return co_await Submit<v1::CreateRouteResponse>(routes, request, std::move(change));
}

Call<v1::PauseRouteResponse> PauseRoute(RouteDirectory routes, host::Caller caller,
                                        v1::PauseRouteRequest request) {
  return ChangeExisting<v1::PauseRouteResponse>(std::move(routes), std::move(caller),
                                                std::move(request), admin::v1::Routes::kPauseRoute,
                                                &ChangeRouteRequest::mutable_pause);
}

Call<v1::ResumeRouteResponse> ResumeRoute(RouteDirectory routes, host::Caller caller,
                                          v1::ResumeRouteRequest request) {
  return ChangeExisting<v1::ResumeRouteResponse>(
      std::move(routes), std::move(caller), std::move(request), admin::v1::Routes::kResumeRoute,
      &ChangeRouteRequest::mutable_resume);
}

Call<v1::SkipRouteRecordsResponse> SkipRouteRecords(RouteDirectory routes, host::Caller caller,
                                                    v1::SkipRouteRecordsRequest request) {
  const auto caught_up = co_await routes.CatchUp();
  if (!caught_up) co_return std::unexpected(caught_up.error());
  const auto found = routes.Find(caller, admin::v1::Routes::kSkipRouteRecords, request.name());
  if (!found) co_return std::unexpected(found.error());
  const auto allowed =
      AuthorizeChange(routes, caller, admin::v1::Routes::kSkipRouteRecords, *found);
  if (!allowed) co_return std::unexpected(allowed.error());
  std::set<int32_t> named;
  for (const auto& range : request.ranges()) named.insert(range.partition());
  if (named.empty() || std::cmp_less(named.size(), request.ranges_size())) {
    co_return Refuse(ErrorCode::kInvalidRequest,
                     "give at least one range, and at most one for each partition");
  }
  const metadata::Topic* topic = routes.image().TopicNamed(found->source);
  const TopicId source = topic == nullptr ? TopicId() : topic->id;
  const auto partitions = co_await route::CollectProgress(routes.peers(), *found);
  ChangeRouteRequest change;
  change.mutable_skip()->set_name(found->name);
  change.mutable_skip()->set_created_in(found->created_in.value());
  for (const auto& range : request.ranges()) {
    const auto skip = SkipOf(range, *found, source, partitions);
    if (!skip) co_return std::unexpected(skip.error());
    *change.add_skips() = metadata::ToRecord(*skip);
  }
  const auto effect = PlanSkip(routes, request, *found, source);
  if (!effect) co_return std::unexpected(effect.error());
  v1::SkipRouteRecordsResponse response;
  *response.mutable_effect() = *effect;
  co_return co_await Submit(routes, request, std::move(change), std::move(response));
}

Call<v1::SetRouteOwnerResponse> SetRouteOwner(RouteDirectory routes, host::Caller caller,
                                              v1::SetRouteOwnerRequest request) {
  const auto caught_up = co_await routes.CatchUp();
  if (!caught_up) co_return std::unexpected(caught_up.error());
  const auto found = routes.Find(caller, v1::Routes::kSetRouteOwner, request.name());
  if (!found) co_return std::unexpected(found.error());
  const auto owner = request.user().empty() ? CallerAsOwner(routes, caller, *found)
                                            : UserAsOwner(routes, caller, request.user());
  if (!owner) co_return std::unexpected(owner.error());
  const metadata::Route changed{
      .name = found->name, .created_in = found->created_in, .owner = *owner};
  ChangeRouteRequest change;
  *change.mutable_set_owner() = metadata::ToRecord(changed).route();
  co_return co_await Submit<v1::SetRouteOwnerResponse>(routes, request, std::move(change));
}

Call<v1::DeleteRouteResponse> DeleteRoute(RouteDirectory routes, host::Caller caller,
                                          v1::DeleteRouteRequest request) {
  return ChangeExisting<v1::DeleteRouteResponse>(
      std::move(routes), std::move(caller), std::move(request), admin::v1::Routes::kDeleteRoute,
      &ChangeRouteRequest::mutable_remove);
}

}  // namespace weir::route_admin
